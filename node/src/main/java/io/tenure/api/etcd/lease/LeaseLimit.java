package io.tenure.api.etcd.lease;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.state.AppliedWaits;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.client.logic.value.Result;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.LeaseKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Refuses grants before leases could fill the memory for data, which would stop all writes. The last tenth of the limit
 * is a reserve, of which each connection gets only a little. So a client that leaks leases keeps nobody from a lock.
 */
public final class LeaseLimit {
    public static final int RESERVED_PER_CONNECTION_MAX = 100;

    /** A lease uses about a quarter of this. */
    private static final int DATA_BYTES_PER_LEASE = 1 << 10;

    private static final int RESERVE_SHARE = 10;
    private static final int CONNECTIONS_MAX = 1_000;
    private static final KeyInterval ALL_LEASES = KeyInterval.ofPrefix(LeaseKeys.PREFIX.toByteArray());

    private final LocalNode node;
    private final AppliedWaits waits;

    /** The grants from the reserve by the address of their connection. The one that has asked last is at the end. */
    private final Map<String, List<Grant>> reserved = new LinkedHashMap<>(16, 0.75f, true);

    /** The grants that this node's store cannot show yet. */
    private int pendingCount;

    LeaseLimit(LocalNode node, AppliedWaits waits) {
        this.node = node;
        this.waits = waits;
    }

    /** Counts a grant or throws, and returns the callback that must get the leader's result. */
    Consumer<Result> admit(String connection, long id) {
        long countMax = node.store().dataBytesMax() / DATA_BYTES_PER_LEASE;
        long count = (long) pendingCount + node.store().keys().count(ALL_LEASES.start(), ALL_LEASES.end());
        Grant grant = new Grant(id);
        if (count < countMax - countMax / RESERVE_SHARE) {
            reserved.clear();
        } else if (count >= countMax || !tryReserve(connection, grant)) {
            throw new EtcdException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "too many leases: there are " + count + ", and this node's heap allows " + countMax
                            + "; share leases between keys, revoke those that you do not need, or raise -Xmx");
        }
        pendingCount++;
        return grant::onResult;
    }

    private boolean tryReserve(String connection, Grant grant) {
        List<Grant> own = reserved.computeIfAbsent(connection, _ -> new ArrayList<>());
        if (reserved.size() > CONNECTIONS_MAX) {
            reserved.remove(reserved.keySet().iterator().next());
        }
        if (own.size() == RESERVED_PER_CONNECTION_MAX) {
            own.removeIf(Grant::hasEnded);
        }
        return own.size() < RESERVED_PER_CONNECTION_MAX && own.add(grant);
    }

    private final class Grant implements Waiter {
        private final byte[] key;
        private boolean isPending = true;

        Grant(long id) {
            key = LeaseKeys.of(id).toByteArray();
        }

        void onResult(Result result) {
            waits.await(result instanceof Result.Evaluated done ? done.index() : 0, this);
        }

        boolean hasEnded() {
            return !isPending && node.store().findStamped(key) == null;
        }

        @Override
        public void onApplied(long revision) {
            settle();
        }

        @Override
        public void onFailure(EtcdException failure) {
            settle();
        }

        private void settle() {
            isPending = false;
            pendingCount--;
        }
    }
}
