package io.tenure.api.redis.keys;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;

/** A Redis database: the keys that start with a prefix. Clients see these keys without the prefix. Immutable. */
public record Database(int number, ByteString prefix) {
    /** Database 0, unless the settings give it a prefix. */
    public static final Database ALL_KEYS = new Database(0, ByteString.EMPTY);

    /** The stored key for a client's key. */
    public ByteString storedKey(ByteString key) {
        return prefix.concat(key);
    }

    /** The client's key for a stored key of this database. */
    public ByteString clientKey(ByteString storedKey) {
        return storedKey.substring(prefix.size());
    }

    /** Returns the range of this database's stored keys. */
    public KeySpan range() {
        return Spans.ofPrefix(prefix);
    }

    /** The stored keys that a client's pattern can match. */
    public KeySpan rangeOf(Glob pattern) {
        ByteString start = storedKey(pattern.prefix());
        return Spans.ofPrefix(start.substring(0, Math.min(start.size(), Limits.KEY_BYTES_MAX)));
    }
}
