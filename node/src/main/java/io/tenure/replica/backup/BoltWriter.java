package io.tenure.replica.backup;

import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes a new database in the {@link BoltLayout}, one bucket after the other. Keys arrive in order, so each page is
 * written once, and the writer holds one page for each level.
 */
final class BoltWriter {
    private static final int PAGE_BYTES = 4096;

    /** So many of etcd's keys fit in one page. */
    private static final int CHILDREN = 120;

    /** With fewer children in a branch, bbolt would fail when it deletes keys. */
    private static final int CHILDREN_MIN = 2;

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Pair(byte[] key, byte[] value) {}

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Child(byte[] firstKey, long page) {}

    private final DiskFile file;
    private final OutputStream out;
    private final SortedMap<String, Long> rootsByBucket = new TreeMap<>();
    private final List<Pair> leaf = new ArrayList<>();

    /** The pages that have no parent yet, for each level from the leaves up. */
    private final List<List<Child>> levels = new ArrayList<>();

    private int leafBytes = BoltLayout.PAGE_HEADER_BYTES;
    private long pageCount = BoltLayout.META_PAGES;

    /** The file must be empty. */
    BoltWriter(DiskFile file) {
        this.file = file;
        out = FileStreams.writing(file, pageCount * PAGE_BYTES);
    }

    /** Adds a key to the current bucket. It must be greater than the previous one. */
    void add(byte[] key, byte[] value) throws IOException {
        int bytes = BoltLayout.ELEMENT_BYTES + key.length + value.length;
        int capacity = Math.ceilDiv(leafBytes, PAGE_BYTES) * PAGE_BYTES;
        // A leaf grows by overflow pages rather than waste more than an eighth, because etcd's quota counts the waste.
        if (leafBytes + bytes > capacity && capacity - leafBytes <= capacity / 8) {
            endLeaf();
        }
        leaf.add(new Pair(key, value));
        leafBytes += bytes;
    }

    /** Stores the keys since the previous bucket under this name, which is ASCII. */
    void endBucket(String name) throws IOException {
        rootsByBucket.put(name, leaf.isEmpty() ? writeLeaf(0) : endTree());
    }

    /** Writes the remaining pages, without an fsync. */
    void finish() throws IOException {
        for (Map.Entry<String, Long> bucket : rootsByBucket.entrySet()) {
            ByteBuffer header = ByteBuffer.allocate(BoltLayout.BUCKET_HEADER_BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(bucket.getValue());
            leaf.add(new Pair(bucket.getKey().getBytes(StandardCharsets.US_ASCII), header.array()));
        }
        long root = writeLeaf(BoltLayout.BUCKET);
        long freeList = write(newPage(pageCount, BoltLayout.FREE_LIST, 0, 0));
        out.flush();
        for (int number = 0; number < BoltLayout.META_PAGES; number++) {
            ByteBuffer meta = newPage(number, BoltLayout.META, 0, 0)
                    .putInt(BoltLayout.MAGIC_AT, BoltLayout.MAGIC)
                    .putInt(BoltLayout.VERSION_AT, BoltLayout.VERSION)
                    .putInt(BoltLayout.PAGE_BYTES_AT, PAGE_BYTES)
                    .putLong(BoltLayout.ROOT_AT, root)
                    .putLong(BoltLayout.FREE_LIST_AT, freeList)
                    .putLong(BoltLayout.PAGE_COUNT_AT, pageCount)
                    .putLong(BoltLayout.TRANSACTION_AT, number);
            meta.putLong(BoltLayout.CHECKSUM_AT, BoltLayout.checksumOf(meta));
            file.write((long) number * PAGE_BYTES, meta.clear());
        }
    }

    private void endLeaf() throws IOException {
        addChild(0, new Child(leaf.getFirst().key(), writeLeaf(0)));
    }

    private void addChild(int level, Child child) throws IOException {
        if (level == levels.size()) {
            levels.add(new ArrayList<>());
        }
        levels.get(level).add(child);
        if (levels.get(level).size() == CHILDREN + CHILDREN_MIN) {
            endBranch(level, CHILDREN);
        }
    }

    private void endBranch(int level, int count) throws IOException {
        List<Child> children = levels.get(level).subList(0, count);
        Child branch = new Child(children.getFirst().firstKey(), writeBranch(children));
        children.clear();
        addChild(level + 1, branch);
    }

    /** Returns the root page. */
    private long endTree() throws IOException {
        endLeaf();
        int level = 0;
        while (levels.get(level).size() > 1) {
            endBranch(level, levels.get(level).size());
            level++;
        }
        long root = levels.get(level).getFirst().page();
        levels.clear();
        return root;
    }

    private long writeLeaf(int flags) throws IOException {
        int dataBytes = leaf.stream()
                .mapToInt(pair -> pair.key().length + pair.value().length)
                .sum();
        ByteBuffer page = newPage(pageCount, BoltLayout.LEAF, leaf.size(), dataBytes);
        int at = BoltLayout.PAGE_HEADER_BYTES;
        for (Pair pair : leaf) {
            page.putInt(at + BoltLayout.LEAF_FLAGS_AT, flags)
                    .putInt(at + BoltLayout.LEAF_DISTANCE_AT, page.position() - at)
                    .putInt(at + BoltLayout.LEAF_KEY_BYTES_AT, pair.key().length)
                    .putInt(at + BoltLayout.LEAF_VALUE_BYTES_AT, pair.value().length)
                    .put(pair.key())
                    .put(pair.value());
            at += BoltLayout.ELEMENT_BYTES;
        }
        leaf.clear();
        leafBytes = BoltLayout.PAGE_HEADER_BYTES;
        return write(page);
    }

    private long writeBranch(List<Child> children) throws IOException {
        int dataBytes =
                children.stream().mapToInt(child -> child.firstKey().length).sum();
        ByteBuffer page = newPage(pageCount, BoltLayout.BRANCH, children.size(), dataBytes);
        int at = BoltLayout.PAGE_HEADER_BYTES;
        for (Child child : children) {
            page.putInt(at + BoltLayout.BRANCH_DISTANCE_AT, page.position() - at)
                    .putInt(at + BoltLayout.BRANCH_KEY_BYTES_AT, child.firstKey().length)
                    .putLong(at + BoltLayout.BRANCH_CHILD_AT, child.page())
                    .put(child.firstKey());
            at += BoltLayout.ELEMENT_BYTES;
        }
        return write(page);
    }

    /** Returns a page with its overflow pages. Its position is behind the elements. */
    private static ByteBuffer newPage(long number, char kind, int elements, int dataBytes) {
        int dataAt = BoltLayout.PAGE_HEADER_BYTES + elements * BoltLayout.ELEMENT_BYTES;
        int pages = Math.ceilDiv(dataAt + dataBytes, PAGE_BYTES);
        return ByteBuffer.allocate(pages * PAGE_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(0, number)
                .putChar(BoltLayout.KIND_AT, kind)
                .putChar(BoltLayout.COUNT_AT, (char) elements)
                .putInt(BoltLayout.OVERFLOW_AT, pages - 1)
                .position(dataAt);
    }

    /** Returns the number of the page. */
    private long write(ByteBuffer page) throws IOException {
        long number = pageCount;
        out.write(page.array(), page.arrayOffset(), page.capacity());
        pageCount += page.capacity() / PAGE_BYTES;
        return number;
    }
}
