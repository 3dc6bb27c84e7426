package io.tenure.replica.backup;

import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.function.BiConsumer;

/**
 * Reads a database of bbolt, in which etcd stores its data. It is a B+tree of pages, whose root maps the name of each
 * bucket to a further tree. The reader holds one page for each level. It reads no page twice, so no file can make it
 * loop. Every method throws {@link DamagedException} if the structure is invalid.
 */
final class BoltFile {
    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int PAGE_BYTES_MIN = 512;
    private static final int PAGE_BYTES_MAX = 1 << 24;
    private static final int DEPTH_MAX = 64;

    /** A page begins with its number (8 bytes), kind (2), count of elements (2) and count of overflow pages (4). */
    private static final int PAGE_HEADER_BYTES = 16;

    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int ELEMENT_BYTES = 16;

    /** The value of a bucket begins with its root page and a sequence number. Without a root, a leaf follows. */
    private static final int BUCKET_HEADER_BYTES = 16;

    /** The fields of a meta page, which their checksum follows. */
    private static final int META_BYTES = 56;

    /** The message says what is wrong, as a clause. */
    static final class DamagedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        DamagedException(String problem) {
            super(problem);
        }
    }

    /** One of the first two pages, which transactions write in turn. */
    private record Meta(int pageBytes, long root, long pageCount, long transaction) {}

    private final DiskFile file;
    private final long size;
    private final Meta meta;
    private final BitSet visited = new BitSet();
    private long readBytes;

    /** The database is the first {@code size} bytes of the file. */
    BoltFile(DiskFile file, long size) throws IOException {
        this.file = file;
        this.size = size;
        Meta first = metaAt(0);
        Meta second = first == null ? null : metaAt(first.pageBytes());
        for (int at = PAGE_BYTES_MIN; first == null && second == null && at <= PAGE_BYTES_MAX; at *= 2) {
            second = metaAt(at);
        }
        meta = first == null || (second != null && second.transaction() > first.transaction()) ? second : first;
        if (meta == null) {
            throw new DamagedException("neither of its first two pages is valid");
        } else if (meta.pageCount() > Math.min(size / meta.pageBytes(), Integer.MAX_VALUE)) {
            throw new DamagedException(
                    "it has only " + size / meta.pageBytes() + " of its " + meta.pageCount() + " pages");
        }
    }

    private Meta metaAt(long position) throws IOException {
        if (position + PAGE_HEADER_BYTES + META_BYTES + Long.BYTES > size) {
            return null;
        }
        ByteBuffer fields = read(position + PAGE_HEADER_BYTES, META_BYTES + Long.BYTES);
        long checksum = 0xcbf29ce484222325L; // FNV-1a
        for (int at = 0; at < META_BYTES; at++) {
            checksum = (checksum ^ (fields.get(at) & 0xff)) * 0x100000001b3L;
        }
        int pageBytes = fields.getInt(8);
        boolean isValid = fields.getInt(0) == MAGIC
                && fields.getInt(4) == VERSION
                && pageBytes >= PAGE_BYTES_MIN
                && pageBytes <= PAGE_BYTES_MAX
                && fields.getLong(META_BYTES) == checksum;
        return isValid ? new Meta(pageBytes, fields.getLong(16), fields.getLong(40), fields.getLong(48)) : null;
    }

    /** Returns the share of the file that has been read, from 0 to 1. Free pages are never read. */
    double progress() {
        return (double) readBytes / size;
    }

    /** Passes the name and the reference of each bucket. */
    void forEachBucket(BiConsumer<String, ByteBuffer> action) throws IOException {
        walk(
                page(meta.root()),
                0,
                (name, bucket) ->
                        action.accept(StandardCharsets.ISO_8859_1.decode(name).toString(), bucket));
    }

    /** Passes each key and value of a bucket, from the last key to the first. It works once for each bucket. */
    void forEachBackwards(ByteBuffer bucket, BiConsumer<ByteBuffer, ByteBuffer> action) throws IOException {
        long root = part(bucket, 0, BUCKET_HEADER_BYTES).getLong(0);
        walk(
                root != 0 ? page(root) : part(bucket, BUCKET_HEADER_BYTES, bucket.limit() - BUCKET_HEADER_BYTES),
                0,
                action);
    }

    private void walk(ByteBuffer page, int depth, BiConsumer<ByteBuffer, ByteBuffer> action) throws IOException {
        ByteBuffer header = part(page, 0, PAGE_HEADER_BYTES);
        int kind = header.getChar(8);
        if ((kind != BRANCH && kind != LEAF) || depth > DEPTH_MAX) {
            throw new DamagedException("page " + header.getLong(0) + " is no part of a tree");
        }
        for (int number = header.getChar(10) - 1; number >= 0; number--) {
            int at = PAGE_HEADER_BYTES + number * ELEMENT_BYTES;
            ByteBuffer element = part(page, at, ELEMENT_BYTES);
            if (kind == BRANCH) {
                walk(page(element.getLong(8)), depth + 1, action);
            } else {
                // A leaf's element has flags, the distance to its key, and the sizes of key and value.
                long keyAt = at + Integer.toUnsignedLong(element.getInt(4));
                ByteBuffer key = part(page, keyAt, element.getInt(8));
                action.accept(key, part(page, keyAt + key.limit(), element.getInt(12)));
            }
        }
    }

    private ByteBuffer page(long number) throws IOException {
        if (number < 2 || number >= meta.pageCount()) {
            throw new DamagedException("it refers to page " + Long.toUnsignedString(number) + ", which does not exist");
        }
        ByteBuffer page = read(number * meta.pageBytes(), meta.pageBytes());
        long count = 1 + Integer.toUnsignedLong(page.getInt(12));
        long bytes = count * meta.pageBytes();

        if (page.getLong(0) != number || number + count > meta.pageCount() || bytes >= Integer.MAX_VALUE) {
            throw new DamagedException("page " + number + " has an invalid header");
        } else if (!visited.get((int) number, (int) (number + count)).isEmpty()) {
            throw new DamagedException("page " + number + " is used twice");
        }
        visited.set((int) number, (int) (number + count));
        readBytes += bytes;
        return count == 1 ? page : read(number * meta.pageBytes(), (int) bytes);
    }

    private ByteBuffer read(long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        file.readFully(position, bytes);
        return bytes.flip();
    }

    private static ByteBuffer part(ByteBuffer page, long from, int length) {
        if (length < 0 || from + length > page.limit()) {
            throw new DamagedException("an entry reaches beyond its page");
        }
        return page.slice((int) from, length).order(ByteOrder.LITTLE_ENDIAN);
    }
}
