package io.tenure.raft;

import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.TaggedLines;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

final class Lines {
    private Lines() {}

    static Entry noOp(long term) {
        byte[] line = ("NO-OP " + term + "\n").getBytes(StandardCharsets.UTF_8);
        return TaggedLines.one(term, 0, Entry.NO_SESSION, 0, line, 0, line.length);
    }

    /** Returns the entry {@code SET key value term}, with an arbitrary request ID. */
    static Entry set(String key, String value, long term) {
        byte[] line = ("SET " + key + " " + value + " " + term + "\n").getBytes(StandardCharsets.UTF_8);
        return TaggedLines.one(term, hash(key), Entry.NO_SESSION, 0, line, 0, line.length);
    }

    static long hash(String key) {
        return (key.hashCode() * 0x9E3779B97F4A7C15L) | 1;
    }

    /** The line without its line feed. */
    static String text(Entry entry) {
        return new String(entry.bytes(), entry.offset(), entry.length() - 1, StandardCharsets.UTF_8);
    }

    /** One batch that sets each key to "1". A line has 10 bytes if its key and its term have one each. */
    static EntryRange sets(long term, String... keys) {
        LineEncoder encoder = new LineEncoder();
        for (String key : keys) {
            encoder.append(
                    Operation.SET,
                    new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8)),
                    new UnsafeBuffer(new byte[] {'1'}),
                    7,
                    encoder.count() + 1L,
                    term);
        }
        return encoder.finish().range(0);
    }
}
