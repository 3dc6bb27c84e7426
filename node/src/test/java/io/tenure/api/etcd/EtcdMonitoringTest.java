package io.tenure.api.etcd;

import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.compact;
import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.cli.KvRun;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of the etcd port. */
final class EtcdMonitoringTest {
    @TempDir
    private Path directory;

    private static WatchRequest watchFrom(long revision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(
                        WatchCreateRequest.newBuilder().setKey(bytes("k")).setStartRevision(revision))
                .build();
    }

    @Test
    void theStatusHasTheAddressAndTheMetricsCountCallsWatchesLeasesAndMissedRevisions() throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts("ports", directory, 1)) {
            cluster.setEtcdPorts(id -> true, "versionBytesMax: 64 KiB, advertiseAddress: '[::1]:2379'");
            cluster.startAll();
            cluster.awaitEtcdPort(0);
            assertThat(KvRun.of(cluster.client(), "status").out())
                    .contains("etcd endpoints: http://[::1]:2379 (node 0)");
            assertThat(cluster.httpGet(0, "/cluster")).contains("\"etcdAddress\":\"[::1]:2379\"");
            try (GrpcClient etcd = cluster.connectEtcd(0);
                    GrpcStream<WatchRequest, WatchResponse> watches = etcd.open(Rpc.WATCH, CallOptions.NONE)) {
                etcd.await(Rpc.LEASE_GRANT, grant(7, 600).build());
                long old =
                        etcd.await(Rpc.PUT, put("k", "v").build()).getHeader().getRevision();
                long large = etcd.await(Rpc.PUT, put("k", "v".repeat(70_000)).build())
                        .getHeader()
                        .getRevision();
                assertThatThrownBy(() ->
                                etcd.await(Rpc.RANGE, get("k").setRevision(old).build()))
                        .hasMessageEndingWith("compacted");
                watches.send(watchFrom(old));
                assertThat(watches.next(Await.TIMEOUT).getCreated()).isTrue();
                assertThat(watches.next(Await.TIMEOUT).getEventsList())
                        .as("from the files")
                        .isNotEmpty();
                // A client's own compaction is no fault of the ring.
                etcd.await(Rpc.COMPACT, compact(large).build());
                assertThatThrownBy(() ->
                                etcd.await(Rpc.RANGE, get("k").setRevision(old).build()))
                        .hasMessageEndingWith("compacted");
                Await.until("a sample", () -> cluster.httpGet(0, "/metrics").contains("tenure_etcd_watches 1\n"));
            }
            assertThat(cluster.httpGet(0, "/metrics"))
                    .contains(
                            "tenure_etcd_requests_total{method=\"put\",code=\"ok\"} 2\n",
                            "tenure_etcd_requests_total{method=\"range\",code=\"out_of_range\"} 2\n",
                            "tenure_etcd_leases 1\n",
                            "tenure_etcd_versions_missed_total 1\n");
        }
    }

    @Test
    void theRingReachesBackToTheOldestSampleThatItStillHas() {
        EtcdMeter meter = new EtcdMeter();
        for (int second = 0; second <= 1_000; second++) {
            meter.sample(TimeUnit.SECONDS.toNanos(second), 10 + second, 10, 0);
        }
        assertThat(meter.ringSeconds()).isEqualTo(1_000);
        meter.sample(TimeUnit.SECONDS.toNanos(1_001), 5_000, 60, 0);
        assertThat(meter.ringSeconds()).isEqualTo(951);
        meter.sample(TimeUnit.SECONDS.toNanos(1_002), 9_000, 8_000, 0);
        assertThat(meter.ringSeconds()).isZero();
    }
}
