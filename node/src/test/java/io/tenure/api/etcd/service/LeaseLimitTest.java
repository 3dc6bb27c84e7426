package io.tenure.api.etcd.service;

import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.keys;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.lease.LeaseLimit;
import io.tenure.api.etcd.lease.Revocations;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.storage.entry.Format;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LeaseLimitTest {
    private static final int LEASES_MAX = 2_500;
    private static final int UNRESERVED = LEASES_MAX / 10 * 9;
    private static final int PER_CONNECTION = LeaseLimit.RESERVED_PER_CONNECTION_MAX;

    private final ScriptedNode node = new ScriptedNode(
            new MemoryBounds(LEASES_MAX << 10, Long.MAX_VALUE, 0).withVersionBytesMax(1 << 20), Format.LATEST);

    private long lastId;

    private RecordedCall beginGrant(String connection) {
        RecordedCall call = node.open(EtcdMethod.LEASE_GRANT);
        call.address = connection;
        return call.request(grant(++lastId, 60));
    }

    /** Returns how many of so many grants succeed. */
    private long grants(String connection, int count) {
        List<RecordedCall> calls =
                Stream.generate(() -> beginGrant(connection)).limit(count).toList();
        return calls.stream().filter(call -> call.end().equals("OK ")).count();
    }

    @Test
    void aConnectionThatLeaksLeasesLeavesAReserveToOthers() {
        assertThat(grants("leaking", LEASES_MAX)).isEqualTo(UNRESERVED + PER_CONNECTION);

        for (int i = 0; i < 3 * PER_CONNECTION; i++) {
            assertThat(grants("locking", 1)).isOne();
            node.call(EtcdMethod.LEASE_REVOKE, lease(lastId));
        }
        assertThat(grants("second", 200) + grants("third", 200)).isEqualTo(LEASES_MAX - UNRESERVED - PER_CONNECTION);
        assertThat(beginGrant("fourth").end())
                .startsWith(
                        "RESOURCE_EXHAUSTED etcdserver: too many leases: there are 2500, and this node's heap allows 2500");
    }

    @Test
    void grantsCountUntilTheNodeHasAppliedThemAndNoLonger() {
        node.lags = true;
        assertThat(grants("leaking", LEASES_MAX)).isEqualTo(UNRESERVED + PER_CONNECTION);

        node.lags = false;
        node.run();
        assertThat(grants("other", 200)).isEqualTo(PER_CONNECTION);
    }

    @Test
    void onlyAFewLeasesWithManyKeysAreRevokedAtOnceAndSmallOnesPassThem() {
        grants("fleet", 11);
        for (int id = 1; id <= 10; id++) {
            for (String key : keys(id + "/", Revocations.LARGE_KEYS_MIN)) {
                node.call(EtcdMethod.PUT, put(key, "").setLease(id));
            }
        }
        long before = node.lastIndex();
        node.holdsReplies = true;
        List<RecordedCall> calls = LongStream.rangeClosed(1, 11)
                .mapToObj(id -> node.call(EtcdMethod.LEASE_REVOKE, lease(id)))
                .toList();
        assertThat(node.lastIndex() - before).isEqualTo(Revocations.LARGE_IN_FLIGHT_MAX + 1);

        calls.subList(0, 9).forEach(call -> call.listener.onCancel());
        node.holdsReplies = false;
        node.run();
        assertThat(calls.subList(9, 11)).map(RecordedCall::end).containsOnly("OK ");
    }
}
