package io.tenure.api.etcd;

import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.ForcedSnapshot;
import io.tenure.transport.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node gives a watch that resumes the same events as one that was current. */
final class OldWatchesTest {
    private static final int EVENT_COUNT = 4;

    @TempDir
    private Path directory;

    private static GrpcStream<WatchRequest, WatchResponse> watch(GrpcClient etcd, long revision) throws Exception {
        GrpcStream<WatchRequest, WatchResponse> stream = etcd.open(Rpc.WATCH, CallOptions.NONE);
        stream.send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(bytes("k"))
                        .setRangeEnd(bytes("l"))
                        .setPrevKv(true)
                        .setStartRevision(revision))
                .build());
        assertThat(stream.next(Await.TIMEOUT).getCreated()).isTrue();
        return stream;
    }

    private static List<Event> eventsOf(GrpcStream<WatchRequest, WatchResponse> stream) throws Exception {
        try (stream) {
            List<Event> events = new ArrayList<>();
            while (events.size() < EVENT_COUNT) {
                WatchResponse response = stream.next(Await.TIMEOUT);
                assertThat(response.getCompactRevision()).isZero();
                events.addAll(response.getEventsList());
            }
            return events;
        }
    }

    @Test
    void aWatchResumesAfterOtherWritesHaveFilledTheRingAndAfterASnapshotAndARestart() throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts("old", directory, 1)) {
            cluster.setEtcdPorts(id -> true, "versionBytesMax: 1 MiB");
            cluster.startAll();
            cluster.awaitEtcdPort(0);
            List<Event> current;
            long start;
            try (GrpcClient etcd = cluster.connectEtcd(0)) {
                etcd.await(Rpc.LEASE_GRANT, grant(7, 600).build());
                start = etcd.await(Rpc.PUT, put("k1", "first").build())
                                .getHeader()
                                .getRevision()
                        + 1;
                ForcedSnapshot.write(cluster.client(), 0);
                GrpcStream<WatchRequest, WatchResponse> stream = watch(etcd, start);
                etcd.await(Rpc.PUT, put("k1", "a \n\u00e9").setLease(7).build());
                etcd.await(Rpc.PUT, put("k2", "").build());
                etcd.await(
                        Rpc.DELETE_RANGE,
                        DeleteRangeRequest.newBuilder()
                                .setKey(bytes("k"))
                                .setRangeEnd(bytes("l"))
                                .build());
                current = eventsOf(stream);
                for (int i = 0; i < 20; i++) {
                    etcd.await(Rpc.PUT, put("other", "v".repeat(100_000)).build());
                }

                assertThat(eventsOf(watch(etcd, start))).isEqualTo(current);
            }
            ForcedSnapshot.write(cluster.client(), 0);
            cluster.stop(0);
            cluster.start(0);
            cluster.awaitEtcdPort(0);

            try (GrpcClient etcd = cluster.connectEtcd(0)) {
                assertThat(eventsOf(watch(etcd, start))).isEqualTo(current);
            }
        }
    }
}
