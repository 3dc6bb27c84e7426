package io.tenure.replica.backup;

import java.nio.ByteBuffer;

/**
 * The format of bbolt, in which etcd stores its data. A database is a B+tree of pages, whose root maps the name of each
 * bucket to a further tree. Numbers are little-endian. A name that ends in AT is an offset.
 */
final class BoltLayout {
    /** A page begins with its number (8 bytes), kind (2), count of elements (2) and count of overflow pages (4). */
    static final int PAGE_HEADER_BYTES = 16;

    static final int KIND_AT = 8;
    static final int COUNT_AT = 10;
    static final int OVERFLOW_AT = 12;

    static final char BRANCH = 1;
    static final char LEAF = 2;
    static final char META = 4;
    static final char FREE_LIST = 16;

    /** The elements follow the page's header. Each has the distance from itself to its key, which its value follows. */
    static final int ELEMENT_BYTES = 16;

    static final int LEAF_FLAGS_AT = 0;
    static final int LEAF_DISTANCE_AT = 4;
    static final int LEAF_KEY_BYTES_AT = 8;
    static final int LEAF_VALUE_BYTES_AT = 12;
    static final int BRANCH_DISTANCE_AT = 0;
    static final int BRANCH_KEY_BYTES_AT = 4;
    static final int BRANCH_CHILD_AT = 8;

    /** The flag of a leaf's element whose value is a bucket. */
    static final int BUCKET = 1;

    /** The value of a bucket begins with its root page and a sequence number. Without a root, a leaf follows. */
    static final int BUCKET_HEADER_BYTES = 16;

    /** The first pages, which transactions write in turn. */
    static final int META_PAGES = 2;

    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;

    /** The fields of a meta page, counted from the start of the page. */
    static final int MAGIC_AT = 16;

    static final int VERSION_AT = 20;
    static final int PAGE_BYTES_AT = 24;
    static final int ROOT_AT = 32;
    static final int FREE_LIST_AT = 48;
    static final int PAGE_COUNT_AT = 56;
    static final int TRANSACTION_AT = 64;
    static final int CHECKSUM_AT = 72;
    static final int META_BYTES = CHECKSUM_AT + Long.BYTES;

    private BoltLayout() {}

    /** Returns the FNV-1a hash of the fields of a meta page. */
    static long checksumOf(ByteBuffer meta) {
        long checksum = 0xcbf29ce484222325L;
        for (int at = MAGIC_AT; at < CHECKSUM_AT; at++) {
            checksum = (checksum ^ (meta.get(at) & 0xff)) * 0x100000001b3L;
        }
        return checksum;
    }
}
