package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.UserRecord;
import java.util.List;
import java.util.stream.Stream;

/**
 * A user, as its latest {@code USER} line describes it.
 *
 * @param number marks the user's session IDs, and is never given to another user
 * @param version the version of {@link Users} that this line has created
 * @param record its name, rights and token hashes
 * @param isRemoved a removed user keeps its line, so that its number is not used again
 */
public record User(int number, long version, UserRecord record, boolean isRemoved) {
    public String name() {
        return record.getName();
    }

    /** See {@link Access#ownerOf}. Stored leases have this text. */
    String ownerName() {
        return "user:" + name() + "#" + number;
    }

    /**
     * Whether the user may read the key. Write permission implies read permission, because conditions, sums and lengths
     * reveal a value anyway.
     */
    boolean mayRead(ByteString key) {
        return mayWrite(key) || covers(record.getReadPrefixesList(), key);
    }

    boolean mayWrite(ByteString key) {
        return record.getAdmin() || covers(record.getWritePrefixesList(), key);
    }

    boolean mayRead(KeySpan range) {
        return mayWrite(range) || covers(record.getReadPrefixesList(), range);
    }

    boolean mayWrite(KeySpan range) {
        return record.getAdmin() || covers(record.getWritePrefixesList(), range);
    }

    /** Returns the keys of a prefix that lets the user write this key, or at least read it. Null if there is none. */
    KeySpan prefixAround(ByteString key, boolean writes) {
        return Stream.concat(
                        record.getWritePrefixesList().stream(),
                        writes ? Stream.empty() : record.getReadPrefixesList().stream())
                .filter(prefix -> startsWith(key, prefix))
                .findFirst()
                .map(Spans::ofPrefix)
                .orElse(null);
    }

    private static boolean covers(List<ByteString> prefixes, ByteString key) {
        for (int i = 0; i < prefixes.size(); i++) {
            if (startsWith(key, prefixes.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Unlike {@link ByteString#startsWith}, this allocates nothing. */
    private static boolean startsWith(ByteString key, ByteString prefix) {
        int same = 0;
        int length = Math.min(key.size(), prefix.size());
        while (same < length && key.byteAt(same) == prefix.byteAt(same)) {
            same++;
        }
        return same == prefix.size();
    }

    private static boolean covers(List<ByteString> prefixes, KeySpan range) {
        return prefixes.stream()
                .anyMatch(prefix -> startsWith(range.getStart(), prefix) && endsWithin(range, Spans.ofPrefix(prefix)));
    }

    private static boolean endsWithin(KeySpan range, KeySpan allowed) {
        return !allowed.hasEnd()
                || (range.hasEnd()
                        && ByteString.unsignedLexicographicalComparator().compare(range.getEnd(), allowed.getEnd())
                                <= 0);
    }

    /** Describes the user without the token hashes. */
    @Override
    public String toString() {
        return "user " + name();
    }
}
