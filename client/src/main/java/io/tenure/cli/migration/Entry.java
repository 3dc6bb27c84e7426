package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.client.Step;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.time.Duration;

/**
 * A key that is exported or imported.
 *
 * @param key the key's bytes
 * @param value the value's bytes
 * @param ttlMillis the remaining TTL, up to {@link Limits#TTL_MILLIS_MAX}, or 0 if the key never expires
 * @param line the line on which it begins, or 0 if it is not from a file
 */
public record Entry(ByteString key, ByteString value, long ttlMillis, int line) {
    private static final int QUOTED_CHARS_MAX = 80;

    int bytes() {
        return key.size() + value.size();
    }

    Step step() {
        Step set = Step.set(key.toByteArray(), value.toByteArray());
        return ttlMillis == 0 ? set : set.expiringIn(Duration.ofMillis(ttlMillis));
    }

    /** Names the entry in a message. */
    String where() {
        return (line == 0 ? "" : "line " + line + ", ") + "key " + quote(key.toStringUtf8());
    }

    static String quote(String text) {
        return "'" + OneLine.of(text, QUOTED_CHARS_MAX) + (text.length() > QUOTED_CHARS_MAX ? "...'" : "'");
    }
}
