package io.tenure.gateway;

import io.tenure.cluster.ClusterView;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.SecondClock;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.raft.Member;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.security.Caller;
import java.util.concurrent.TimeUnit;

/**
 * Applies the {@link PauseCheck} to the requests of clients. The node's own ports have no second clock. But a read
 * lease is the operator's word that this machine does not pause, so a leader that is configured for one serves them
 * from its own lease, within those prefixes (docs/internals/lease.md, 17). Confined to the network thread.
 */
final class RequestClocks {
    /** More than any bound on staleness. */
    private static final long UNKNOWN_AGE_MILLIS = Long.MAX_VALUE;

    private final ClusterView cluster;
    private final ReplicaView replica;

    RequestClocks(ClusterView cluster, ReplicaView replica) {
        this.cluster = cluster;
        this.replica = replica;
    }

    SecondClock check(GatewayClient client, ClientRequest request) {
        if (client.caller.port() == Caller.Port.CLIENT) {
            return replica.pauses().check(client.clock, request.getSentMillis());
        }
        SecondClock alone = replica.pauses().checkAlone();
        KeyPrefixes trusted = trustedPrefixes(alone);
        return trusted != null && readsWithin(trusted, request) ? SecondClock.VOUCHES : alone;
    }

    /** Checks a read of one key through one of this node's own ports. */
    SecondClock checkOwnPort(byte[] key) {
        SecondClock alone = replica.pauses().checkAlone();
        KeyPrefixes trusted = trustedPrefixes(alone);
        return trusted != null && trusted.covers(key) ? SecondClock.VOUCHES : alone;
    }

    /** Returns the keys for which the operator's word replaces a second clock, or null. */
    private KeyPrefixes trustedPrefixes(SecondClock alone) {
        Member self = cluster.members().current().member(cluster.nodeId());
        return alone == SecondClock.IS_ABSENT && self != null && self.holdsReadLease()
                ? self.readLeasePrefixes()
                : null;
    }

    private static boolean readsWithin(KeyPrefixes prefixes, ClientRequest request) {
        return switch (request.getOperationCase()) {
            case GET_MANY ->
                request.getGetMany().getKeysList().stream().allMatch(key -> prefixes.covers(key.toByteArray()));
            case SCAN -> {
                KeyInterval span = KeySpans.intervalOf(request.getScan().getSpan());
                yield prefixes.coversRange(span.start(), span.end());
            }
            default -> false;
        };
    }

    /** Returns how much older this node's data may be, for the client's latest request, than its own clock shows. */
    long hiddenAgeMillis(GatewayClient client) {
        if (client.secondClock == SecondClock.VOUCHES) {
            return 0;
        }
        boolean isUnknown =
                client.secondClock == SecondClock.OBJECTS && replica.pauses().hasJustWoken();
        return isUnknown ? UNKNOWN_AGE_MILLIS : TimeUnit.NANOSECONDS.toMillis(client.clock.leadNanos);
    }
}
