package io.tenure.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An in-memory disk that crashes before a chosen call. Each unsynced sector, file size and name may then survive or
 * not.
 */
public final class CrashDisk implements Disk {
    /** What happens to unsynced changes in a crash. */
    public enum Unsynced {
        VANISHES,
        SURVIVES,
        SURVIVES_IN_PART
    }

    private static final int PAGE = 64;

    /** Thrown by every call once the disk has crashed. */
    public static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final class Inode {
        byte[] synced = {};
        byte[] bytes = {};
        final BitSet dirty = new BitSet();
    }

    private record NameChange(String gone, String name, Inode inode) {}

    private final Map<String, Inode> names = new TreeMap<>();
    private final Map<String, Inode> syncedNames = new HashMap<>();
    private final Map<String, List<NameChange>> unsyncedNames = new HashMap<>();
    private final TreeSet<String> directories = new TreeSet<>(List.of(".", "/"));
    private boolean locked;
    private boolean crashed;
    private String failing = "";
    private long capacityBytes = Long.MAX_VALUE;
    private boolean newFilesRefused;

    public int calls;

    /** The name of each call so far. */
    public final List<String> kinds = new ArrayList<>();

    /** The number of the call before which the disk crashes. */
    public int crashAt = Integer.MAX_VALUE;

    /** From now on, calls of this kind fail. */
    public void fail(String kind) {
        failing = kind;
    }

    /** Sets the remaining free space. */
    public void limitTo(long bytes) {
        capacityBytes = bytes == Long.MAX_VALUE ? bytes : usedBytes() + bytes;
    }

    /** Simulates running out of inodes: files can grow, but none can be created. */
    public void refuseNewFiles(boolean refuse) {
        newFilesRefused = refuse;
    }

    private long usedBytes() {
        return names.values().stream().mapToLong(inode -> inode.bytes.length).sum();
    }

    /** Simulates a killed process rather than a power failure: nothing is lost, but unsynced changes stay unsynced. */
    public void afterKill() {
        crashed = false;
        locked = false;
        calls = 0;
        crashAt = Integer.MAX_VALUE;
    }

    /** Returns a new disk with the state that survives a power failure. */
    public CrashDisk afterCrash(Unsynced unsynced, Random random) {
        CrashDisk next = new CrashDisk();
        next.directories.addAll(directories);
        Map<String, Inode> left = new TreeMap<>(syncedNames);
        for (List<NameChange> changes : unsyncedNames.values()) {
            for (NameChange change : changes) {
                if (unsynced == Unsynced.SURVIVES || (unsynced == Unsynced.SURVIVES_IN_PART && random.nextBoolean())) {
                    apply(left, change);
                }
            }
        }
        int sector = random.nextBoolean() ? 64 : 512;
        Map<Inode, Inode> copies = new HashMap<>();
        left.forEach((name, inode) -> {
            Inode copy = copies.computeIfAbsent(inode, lost -> remains(lost, unsynced, random, sector));
            next.names.put(name, copy);
            next.syncedNames.put(name, copy);
        });
        return next;
    }

    private static Inode remains(Inode inode, Unsynced unsynced, Random random, int sector) {
        Inode left = new Inode();
        left.bytes = switch (unsynced) {
            case VANISHES -> inode.synced.clone();
            case SURVIVES -> inode.bytes.clone();
            case SURVIVES_IN_PART -> mixed(inode, random, sector);
        };
        left.synced = left.bytes.clone();
        return left;
    }

    private static byte[] mixed(Inode inode, Random random, int sector) {
        int small = Math.min(inode.synced.length, inode.bytes.length);
        int large = Math.max(inode.synced.length, inode.bytes.length);
        boolean grown = inode.bytes.length > inode.synced.length;
        int size = switch (random.nextInt(grown ? 3 : 2)) {
            case 0 -> small;
            case 1 -> large;
            default -> small + random.nextInt(large - small + 1);
        };
        byte[] mixed = new byte[size];
        int kept = random.nextInt(4);
        for (int at = 0; at < size; at += sector) {
            byte[] source = random.nextInt(4) <= kept ? inode.bytes : inode.synced;
            int end = Math.min(Math.min(at + sector, size), source.length);
            if (end > at) {
                System.arraycopy(source, at, mixed, at, end - at);
            }
        }
        return mixed;
    }

    public byte[] content(String path) {
        return names.get(path).bytes.clone();
    }

    /** Replaces a file's contents durably, without counting as a call. */
    public void setContent(String path, byte[] bytes) {
        Inode inode = names.computeIfAbsent(path, p -> new Inode());
        syncedNames.put(path, inode);
        inode.bytes = bytes.clone();
        inode.synced = bytes.clone();
    }

    public void remove(String path) {
        names.remove(path);
        syncedNames.remove(path);
    }

    public Map<String, String> contents() {
        Map<String, String> contents = new TreeMap<>();
        names.forEach((name, inode) -> contents.put(name, Arrays.toString(inode.bytes)));
        return contents;
    }

    private static void apply(Map<String, Inode> names, NameChange change) {
        if (change.gone() != null) {
            names.remove(change.gone());
        }
        if (change.name() != null) {
            names.put(change.name(), change.inode());
        }
    }

    private void step(String kind) throws IOException {
        if (crashed || ++calls == crashAt) {
            crashed = true;
            throw new Crash();
        }
        kinds.add(kind);
        if (kind.equals(failing)) {
            throw new IOException("no " + kind + " today");
        }
    }

    private void change(NameChange change) {
        apply(names, change);
        String directory = Disk.parent(change.name() != null ? change.name() : change.gone());
        unsyncedNames.computeIfAbsent(directory, f -> new ArrayList<>()).add(change);
    }

    @Override
    public void createDirectory(String path) throws IOException {
        step("createDirectory");
        if (!directories.contains(Disk.parent(path))) {
            throw new IOException("no directory " + Disk.parent(path));
        }
        directories.add(path);
    }

    @Override
    public boolean exists(String path) throws IOException {
        step("exists");
        return names.containsKey(path) || directories.contains(path);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        step("list");
        List<String> list = new ArrayList<>();
        for (String name : names.keySet()) {
            if (Disk.parent(name).equals(directory)) {
                list.add(name.substring(directory.length() + 1));
            }
        }
        return list;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        step("open");
        if (!names.containsKey(path)) {
            if (newFilesRefused) {
                throw new DiskFullException("no space for " + path);
            }
            change(new NameChange(null, path, new Inode()));
        }
        return new File(names.get(path), true);
    }

    @Override
    public DiskFile openForReading(String path) throws IOException {
        step("open");
        if (!names.containsKey(path)) {
            throw new IOException("no file " + path);
        }
        return new File(names.get(path), false);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        step("rename");
        if (!names.containsKey(from)) {
            throw new IOException("no file " + from);
        }
        change(new NameChange(from, to, names.get(from)));
    }

    @Override
    public void delete(String path) throws IOException {
        step("delete");
        if (!names.containsKey(path)) {
            throw new IOException("no file " + path);
        }
        change(new NameChange(path, null, null));
    }

    @Override
    public void syncDirectory(String path) throws IOException {
        step("syncDirectory");
        List<NameChange> changes = unsyncedNames.remove(path);
        if (changes != null) {
            changes.forEach(change -> apply(syncedNames, change));
        }
    }

    @Override
    public long usableBytes(String directory) {
        return Math.max(0, capacityBytes - usedBytes());
    }

    @Override
    public Closeable lock(String directory) throws IOException {
        step("lock");
        if (locked) {
            throw new IOException(directory + " is in use by process 1: only one node can use a data directory");
        }
        locked = true;
        return () -> locked = false;
    }

    private final class File implements DiskFile {
        private final Inode inode;
        private final boolean writable;

        File(Inode inode, boolean writable) {
            this.inode = inode;
            this.writable = writable;
        }

        @Override
        public long size() throws IOException {
            step("size");
            return inode.bytes.length;
        }

        @Override
        public int read(long position, ByteBuffer target) throws IOException {
            step("read");
            int count = (int) Math.min(target.remaining(), inode.bytes.length - position);
            if (count <= 0) {
                return target.hasRemaining() ? -1 : 0;
            }
            target.put(inode.bytes, (int) position, count);
            return count;
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            requireWritable("write");
            long lacking = position + source.remaining() - inode.bytes.length - usableBytes("");
            if (lacking > 0) {
                source.limit(source.limit() - (int) Math.min(lacking, source.remaining()));
            }
            int end = (int) position + source.remaining();
            inode.bytes = Arrays.copyOf(inode.bytes, Math.max(end, inode.bytes.length));
            source.get(inode.bytes, (int) position, source.remaining());
            inode.dirty.set((int) position / PAGE, (end + PAGE - 1) / PAGE);
            if (lacking > 0) {
                throw new DiskFullException("no space for " + lacking + " bytes");
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            requireWritable("truncate");
            inode.bytes = Arrays.copyOf(inode.bytes, (int) Math.min(size, inode.bytes.length));
        }

        @Override
        public void sync() throws IOException {
            try {
                requireWritable("sync");
                inode.synced = Arrays.copyOf(inode.synced, inode.bytes.length);
                inode.dirty.stream().forEach(page -> {
                    int from = Math.min(page * PAGE, inode.bytes.length);
                    int to = Math.min((page + 1) * PAGE, inode.bytes.length);
                    System.arraycopy(inode.bytes, from, inode.synced, from, to - from);
                });
            } finally {
                // After a failed fsync, the pages look clean although they are not on disk.
                inode.dirty.clear();
            }
        }

        @Override
        public void close() {}

        private void requireWritable(String kind) throws IOException {
            step(kind);
            if (!writable) {
                throw new IOException("opened for reading");
            }
        }
    }
}
