package io.tenure.storage.disk;

import java.io.Closeable;
import java.io.FileNotFoundException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A disk in memory, without faults. Confined to one thread. */
public final class MemoryDisk implements Disk {
    private static final long USABLE_BYTES = 1L << 40;

    /** A directory has no content. */
    private final SortedMap<String, Content> entries = new TreeMap<>();

    /** The bytes of a file, which remain after the file is closed. */
    private static final class Content implements DiskFile {
        private byte[] bytes = {};
        private int size;

        @Override
        public long size() {
            return size;
        }

        @Override
        public int read(long position, ByteBuffer target) {
            if (position >= size) {
                return -1;
            }
            int length = (int) Math.min(target.remaining(), size - position);
            target.put(bytes, (int) position, length);
            return length;
        }

        @Override
        public void write(long position, ByteBuffer source) {
            int end = Math.addExact(Math.toIntExact(position), source.remaining());
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
            }
            source.get(bytes, (int) position, source.remaining());
            size = Math.max(size, end);
        }

        @Override
        public void truncate(long to) {
            if (to < size) {
                Arrays.fill(bytes, (int) to, size, (byte) 0);
                size = (int) to;
            }
        }

        @Override
        public void sync() {
            // An in-memory file has nothing to sync.
        }

        @Override
        public void close() {
            // The content stays available for the next open.
        }
    }

    @Override
    public void createDirectory(String path) {
        entries.putIfAbsent(path, new Content());
    }

    @Override
    public boolean exists(String path) {
        return entries.containsKey(path);
    }

    @Override
    public List<String> list(String folder) {
        String start = folder + '/';
        return entries.keySet().stream()
                .filter(path -> path.startsWith(start) && path.indexOf('/', start.length()) < 0)
                .map(path -> path.substring(start.length()))
                .toList();
    }

    @Override
    public DiskFile open(String path) {
        return entries.computeIfAbsent(path, made -> new Content());
    }

    @Override
    public void rename(String from, String to) throws FileNotFoundException {
        entries.put(to, remove(from));
    }

    @Override
    public void delete(String path) throws FileNotFoundException {
        remove(path);
    }

    private Content remove(String path) throws FileNotFoundException {
        Content content = entries.remove(path);
        if (content == null) {
            throw new FileNotFoundException(path);
        }
        return content;
    }

    @Override
    public void link(String existing, String added) throws FileNotFoundException {
        if (!exists(existing)) {
            throw new FileNotFoundException(existing);
        }
        entries.put(added, entries.get(existing));
    }

    @Override
    public void syncDirectory(String path) {
        // An in-memory directory has nothing to sync.
    }

    @Override
    public long usableBytes(String folder) {
        return USABLE_BYTES;
    }

    @Override
    public Closeable lock(String folder) {
        return () -> {};
    }
}
