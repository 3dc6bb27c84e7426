package io.tenure.replica.backup;

import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.function.BiConsumer;

/**
 * Reads a database in the {@link BoltLayout}. The reader holds one page for each level. It reads no page twice, so no
 * file can make it loop. Every method throws {@link DamagedException} if the structure is invalid.
 */
final class BoltFile {
    private static final int PAGE_BYTES_MIN = 512;
    private static final int PAGE_BYTES_MAX = 1 << 24;
    private static final int DEPTH_MAX = 64;

    /** The message says what is wrong, as a clause. */
    static final class DamagedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        DamagedException(String problem) {
            super(problem);
        }
    }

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
        if (position + BoltLayout.META_BYTES > size) {
            return null;
        }
        ByteBuffer page = read(position, BoltLayout.META_BYTES);
        int pageBytes = page.getInt(BoltLayout.PAGE_BYTES_AT);
        boolean isValid = page.getInt(BoltLayout.MAGIC_AT) == BoltLayout.MAGIC
                && page.getInt(BoltLayout.VERSION_AT) == BoltLayout.VERSION
                && pageBytes >= PAGE_BYTES_MIN
                && pageBytes <= PAGE_BYTES_MAX
                && page.getLong(BoltLayout.CHECKSUM_AT) == BoltLayout.checksumOf(page);
        return isValid
                ? new Meta(
                        pageBytes,
                        page.getLong(BoltLayout.ROOT_AT),
                        page.getLong(BoltLayout.PAGE_COUNT_AT),
                        page.getLong(BoltLayout.TRANSACTION_AT))
                : null;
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
        long root = part(bucket, 0, BoltLayout.BUCKET_HEADER_BYTES).getLong(0);
        walk(
                root != 0
                        ? page(root)
                        : part(bucket, BoltLayout.BUCKET_HEADER_BYTES, bucket.limit() - BoltLayout.BUCKET_HEADER_BYTES),
                0,
                action);
    }

    private void walk(ByteBuffer page, int depth, BiConsumer<ByteBuffer, ByteBuffer> action) throws IOException {
        ByteBuffer header = part(page, 0, BoltLayout.PAGE_HEADER_BYTES);
        int kind = header.getChar(BoltLayout.KIND_AT);
        if ((kind != BoltLayout.BRANCH && kind != BoltLayout.LEAF) || depth > DEPTH_MAX) {
            throw new DamagedException("page " + header.getLong(0) + " is no part of a tree");
        }
        for (int number = header.getChar(BoltLayout.COUNT_AT) - 1; number >= 0; number--) {
            int at = BoltLayout.PAGE_HEADER_BYTES + number * BoltLayout.ELEMENT_BYTES;
            ByteBuffer element = part(page, at, BoltLayout.ELEMENT_BYTES);
            if (kind == BoltLayout.BRANCH) {
                walk(page(element.getLong(BoltLayout.BRANCH_CHILD_AT)), depth + 1, action);
            } else {
                long keyAt = at + Integer.toUnsignedLong(element.getInt(BoltLayout.LEAF_DISTANCE_AT));
                ByteBuffer key = part(page, keyAt, element.getInt(BoltLayout.LEAF_KEY_BYTES_AT));
                action.accept(key, part(page, keyAt + key.limit(), element.getInt(BoltLayout.LEAF_VALUE_BYTES_AT)));
            }
        }
    }

    private ByteBuffer page(long number) throws IOException {
        if (number < BoltLayout.META_PAGES || number >= meta.pageCount()) {
            throw new DamagedException("it refers to page " + Long.toUnsignedString(number) + ", which does not exist");
        }
        ByteBuffer page = read(number * meta.pageBytes(), meta.pageBytes());
        long count = 1 + Integer.toUnsignedLong(page.getInt(BoltLayout.OVERFLOW_AT));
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
