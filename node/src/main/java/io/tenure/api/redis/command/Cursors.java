package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Maps SCAN cursors, which clients expect to be numbers, to the keys at which scans resume. Only recent cursors are
 * kept. Used ones are kept separately for retries, so a long scan does not evict the cursor of a slow one. A cursor
 * works only for the user who has received it.
 */
final class Cursors {
    private static final int OPEN_BYTES_MAX = 4 << 20;
    private static final int USED_BYTES_MAX = 1 << 20;
    private static final int ENTRY_BYTES = 100;

    /** Cursors stay below this, so that JavaScript numbers represent them exactly. */
    private static final long NUMBER_LIMIT = 1L << 53;

    private record Id(String owner, long number) {}

    private final Shelf open = new Shelf(OPEN_BYTES_MAX);
    private final Shelf used = new Shelf(USED_BYTES_MAX);

    /** Returns a new cursor. It is random, so that cursors of other nodes or from before a restart do not match. */
    long add(String owner, ByteString start) {
        long cursor = ThreadLocalRandom.current().nextLong(1, NUMBER_LIMIT);
        open.put(new Id(owner, cursor), start);
        return cursor;
    }

    /** Returns the key at which the scan resumes, or null if the cursor is unknown. */
    ByteString use(String owner, long number) {
        Id cursor = new Id(owner, number);
        ByteString start = open.remove(cursor);
        start = start == null ? used.remove(cursor) : start;
        if (start != null) {
            used.put(cursor, start);
        }
        return start;
    }

    private static final class Shelf {
        private final Map<Id, ByteString> oldestFirst = new LinkedHashMap<>();
        private final int bytesMax;
        private int bytes;

        Shelf(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        void put(Id cursor, ByteString start) {
            oldestFirst.put(cursor, start);
            bytes += ENTRY_BYTES + start.size();
            while (bytes > bytesMax) {
                remove(oldestFirst.keySet().iterator().next());
            }
        }

        ByteString remove(Id cursor) {
            ByteString start = oldestFirst.remove(cursor);
            bytes -= start == null ? 0 : ENTRY_BYTES + start.size();
            return start;
        }
    }
}
