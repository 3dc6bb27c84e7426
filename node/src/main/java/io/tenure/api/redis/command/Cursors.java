package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Maps SCAN cursors, which clients expect to be numbers, to the keys at which scans resume. Only recent cursors are
 * kept. Used ones are kept separately for retries, so a long scan does not evict the cursor of a slow one.
 */
final class Cursors {
    private static final int OPEN_BYTES_MAX = 4 << 20;
    private static final int USED_BYTES_MAX = 1 << 20;
    private static final int ENTRY_BYTES = 100;

    /** What a number of JavaScript holds. */
    private static final long NUMBER_LIMIT = 1L << 53;

    private final Shelf open = new Shelf(OPEN_BYTES_MAX);
    private final Shelf used = new Shelf(USED_BYTES_MAX);

    /** Drawn, so that one of another node or an earlier start is not taken for one of these. */
    long add(ByteString start) {
        long cursor = ThreadLocalRandom.current().nextLong(1, NUMBER_LIMIT);
        open.put(cursor, start);
        return cursor;
    }

    /** Null if it is not known. */
    ByteString use(long cursor) {
        ByteString start = open.remove(cursor);
        start = start == null ? used.remove(cursor) : start;
        if (start != null) {
            used.put(cursor, start);
        }
        return start;
    }

    private static final class Shelf {
        private final Map<Long, ByteString> oldestFirst = new LinkedHashMap<>();
        private final int bytesMax;
        private int bytes;

        Shelf(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        void put(long cursor, ByteString start) {
            oldestFirst.put(cursor, start);
            bytes += ENTRY_BYTES + start.size();
            while (bytes > bytesMax) {
                remove(oldestFirst.keySet().iterator().next());
            }
        }

        ByteString remove(long cursor) {
            ByteString start = oldestFirst.remove(cursor);
            bytes -= start == null ? 0 : ENTRY_BYTES + start.size();
            return start;
        }
    }
}
