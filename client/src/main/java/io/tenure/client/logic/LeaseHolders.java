package io.tenure.client.logic;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The members that are granted read leases, and the reads that each can serve by itself. Immutable. */
final class LeaseHolders {
    static final LeaseHolders NONE = new LeaseHolders(List.of());

    /** The prefixes of each read lease, by node ID. An empty list means all keys. */
    private final Map<Integer, List<ByteString>> prefixes = new HashMap<>();

    LeaseHolders(List<Member> members) {
        members.stream()
                .filter(Member::getReadLease)
                .forEach(member -> prefixes.put(member.getNodeId(), member.getReadLeasePrefixesList()));
    }

    boolean isEmpty() {
        return prefixes.isEmpty();
    }

    /** Whether the node's read lease covers the read. The node checks that again, so a wrong result only costs time. */
    boolean covers(int node, Operation read) {
        List<ByteString> held = prefixes.get(node);
        if (held == null || held.isEmpty()) {
            return held != null;
        }
        return switch (read.kind) {
            case GET -> isUnder(held, read.key);
            case GET_MANY -> read.keys.stream().allMatch(key -> isUnder(held, key));
            case SCAN ->
                held.stream()
                        .anyMatch(prefix ->
                                isUnder(prefix, read.prepared.getScan().getSpan()));
            default -> false;
        };
    }

    private static boolean isUnder(List<ByteString> held, ByteString key) {
        return held.stream().anyMatch(key::startsWith);
    }

    private static boolean isUnder(ByteString prefix, KeySpan span) {
        return span.getStart().startsWith(prefix)
                && span.hasEnd()
                && (span.getEnd().startsWith(prefix)
                        || span.getEnd().equals(Spans.ofPrefix(prefix).getEnd()));
    }
}
