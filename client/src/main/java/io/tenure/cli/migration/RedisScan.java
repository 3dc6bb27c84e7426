package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.cli.migration.RedisReplies.ErrorReply;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Reads the strings of a Redis database with SCAN and pipelined reads. It sends no command that changes anything. */
final class RedisScan implements Source {
    private static final String KEYS_PER_SCAN = "1000";

    /** The most keys accepted in a SCAN reply. COUNT is only a hint, but Redis never exceeds it by this much. */
    private static final int PAGE_KEYS_MAX = 100_000;

    private static final int CURSOR_BYTES_MAX = 64;

    /** The total size of the values that are requested at once. Redis buffers them all, and so does this class. */
    private static final int PIPELINE_BYTES_MAX = 4 << 20;

    private static final long NO_TTL = -1;

    private record Found(ByteString key, long valueBytes) {}

    private final RedisCommands commands;
    private final RedisReplies replies;
    private final Skipped skipped = new Skipped();
    private final Deque<Found> unread = new ArrayDeque<>();
    private final Deque<Entry> ready = new ArrayDeque<>();
    /** The SCAN cursor, or null after the last page. */
    private String cursor = "0";

    RedisScan(RedisCommands commands, RedisReplies replies) {
        this.commands = commands;
        this.replies = replies;
    }

    @Override
    public Entry next() throws IOException {
        while (ready.isEmpty()) {
            if (!unread.isEmpty()) {
                readValues();
            } else if (cursor != null) {
                findStrings(scan());
            } else {
                return null;
            }
        }
        return ready.remove();
    }

    @Override
    public Skipped skipped() {
        return skipped;
    }

    private List<ByteString> scan() throws IOException {
        commands.send("SCAN", cursor, "COUNT", KEYS_PER_SCAN);
        if (replies.arrayLength() != 2) {
            throw RedisReplies.notRedis();
        }
        String next = replies.bulk(CURSOR_BYTES_MAX).toStringUtf8();
        cursor = next.equals("0") ? null : next;
        long count = replies.arrayLength();
        if (count > PAGE_KEYS_MAX) {
            throw RedisReplies.notRedis();
        }
        List<ByteString> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ByteString key = replies.bulk(Limits.KEY_BYTES_MAX);
            if (key.size() > Limits.KEY_BYTES_MAX) {
                skipped.add("keyTooLong", "of more than " + Limits.KEY_BYTES_MAX + " bytes", key);
            } else {
                keys.add(key);
            }
        }
        return keys;
    }

    private void findStrings(List<ByteString> keys) throws IOException {
        keys.forEach(key -> commands.add("STRLEN", key));
        commands.send();
        List<ByteString> others = new ArrayList<>();
        for (ByteString key : keys) {
            try {
                long valueBytes = replies.integer();
                if (valueBytes > Limits.VALUE_BYTES_MAX_HIGHEST) {
                    skipLargeValue(key);
                } else {
                    unread.add(new Found(key, Math.max(0, valueBytes)));
                }
            } catch (ErrorReply e) {
                requireWrongType(e);
                others.add(key);
            }
        }
        skipByType(others);
    }

    private void readValues() throws IOException {
        List<ByteString> keys = new ArrayList<>();
        for (long bytes = 0; bytes < PIPELINE_BYTES_MAX && !unread.isEmpty(); ) {
            Found found = unread.remove();
            commands.add("GET", found.key());
            commands.add("PTTL", found.key());
            keys.add(found.key());
            bytes += found.valueBytes();
        }
        commands.send();
        List<ByteString> others = new ArrayList<>();
        for (ByteString key : keys) {
            ByteString value = null;
            try {
                value = replies.bulkOrNil(Limits.VALUE_BYTES_MAX_HIGHEST);
            } catch (ErrorReply e) {
                requireWrongType(e);
                others.add(key);
            }
            accept(key, value, replies.integer());
        }
        skipByType(others);
    }

    private void accept(ByteString key, ByteString value, long ttlMillis) {
        if (value == null || (ttlMillis <= 0 && ttlMillis != NO_TTL)) {
            return; // The key has expired, or was deleted or replaced since the scan.
        }
        if (value.size() > Limits.VALUE_BYTES_MAX_HIGHEST) {
            skipLargeValue(key);
        } else {
            ready.add(new Entry(key, value, ttlMillis == NO_TTL ? 0 : Math.min(ttlMillis, Limits.TTL_MILLIS_MAX), 0));
        }
    }

    private void skipLargeValue(ByteString key) {
        skipped.add("valueTooLarge", "with a value of more than " + Limits.VALUE_BYTES_MAX_HIGHEST + " bytes", key);
    }

    private void skipByType(List<ByteString> keys) throws IOException {
        keys.forEach(key -> commands.add("TYPE", key));
        commands.send();
        for (ByteString key : keys) {
            String type = replies.status();
            if (!type.matches("[\\w-]{1,32}")) {
                throw RedisReplies.notRedis();
            }
            if (type.equals("string")) {
                unread.add(new Found(key, PIPELINE_BYTES_MAX)); // The key has just become a string of unknown size.
            } else if (!type.equals("none")) {
                skipped.add(type, "of type " + type, key);
            }
        }
    }

    private static void requireWrongType(ErrorReply error) throws ErrorReply {
        if (!error.code().equals("WRONGTYPE")) {
            throw error;
        }
    }
}
