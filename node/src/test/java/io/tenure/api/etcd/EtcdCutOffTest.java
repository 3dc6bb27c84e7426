package io.tenure.api.etcd;

import static io.tenure.api.etcd.EtcdPortTest.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http2.Http2Error;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.grpc.GrpcFramingTest;
import io.tenure.api.etcd.grpc.RawHttp2;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** gRPC's balancers choose any node whose connection is healthy, so a node without a leader must send them away. */
final class EtcdCutOffTest {
    private static final int WAITERS = 200;

    @Test
    void aNodeWithoutPeersRefusesWritesSoThatTheyAreRepeatedButReportsItsStatus(@TempDir Path directory)
            throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts("cut", directory, 2)) {
            cluster.setSettings("profile: lan");
            cluster.setEtcdPorts(id -> true, "");
            cluster.startAll();
            try (GrpcClient etcd = cluster.connectEtcd(0)) {
                cluster.awaitEtcdPort(0);
                GrpcStream<WatchRequest, WatchResponse> watch =
                        etcd.open(Rpc.WATCH, CallOptions.NONE.with("hasleader", "true"));
                watch.send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(put("a", "").getKey()))
                        .build());
                cluster.stop(1);
                assertThat(GrpcFramingTest.statusOf(watch.ended())).hasMessageContaining("cannot reach a leader");

                assertThatAPutIsSentAway(cluster.etcdPort(0));
                assertThatAJsonCallBreaksItsConnection(cluster.etcdPort(0));
                assertThat(etcd.await(Rpc.STATUS, EmptyRequest.getDefaultInstance())
                                .getErrorsList())
                        .containsExactly("etcdserver: no leader");
            }
        }
    }

    @Test
    void aWatchOutlastsAnOutageInWhichAnotherCallOfItsConnectionIsSentAway(@TempDir Path directory) throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts("outage", directory, 2)) {
            cluster.setSettings("profile: lan");
            cluster.setEtcdPorts(id -> true, "");
            cluster.startAll();
            cluster.awaitEtcdPort(0);
            try (GrpcClient etcd = cluster.connectEtcd(0);
                    GrpcStream<WatchRequest, WatchResponse> watch = etcd.open(Rpc.WATCH, CallOptions.NONE);
                    GrpcStream<LeaseId, LeaseResponse> renewals = etcd.open(Rpc.LEASE_KEEP_ALIVE, CallOptions.NONE)) {
                watch.send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(put("a", "").getKey()))
                        .build());
                assertThat(watch.next(Await.TIMEOUT).getCreated()).isTrue();

                cluster.stop(1);
                assertThat(GrpcFramingTest.statusOf(renewals.ended())).hasMessageContaining("cannot reach a leader");
                assertThatThrownBy(() -> etcd.await(Rpc.PUT, put("a", "refused")))
                        .isInstanceOf(GrpcException.class);
                cluster.start(1);
                try (TenureClient client = cluster.connect()) {
                    client.set("a", "v");
                }

                assertThat(watch.next(Await.TIMEOUT).getEvents(0).getKv().getValue())
                        .isEqualTo(put("a", "v").getValue());
                cluster.stop(0);
                assertThat(GrpcFramingTest.statusOf(watch.ended())).hasMessageContaining("server stopped");
            }
        }
    }

    @Test
    void aNodeThatStopsDeletesTheKeysOfItsLockCalls(@TempDir Path directory) throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts("stop", directory, 3)) {
            cluster.setEtcdPorts(id -> id == 0, "");
            cluster.startAll();
            cluster.awaitEtcdPort(0);
            try (GrpcClient etcd = cluster.connectEtcd(0);
                    TenureClient client = cluster.connect()) {
                client.set("L/holder", "");
                LockRequest lock =
                        LockRequest.newBuilder().setName(put("L", "").getKey()).build();
                for (int i = 0; i < WAITERS; i++) {
                    etcd.open(Rpc.LOCK, CallOptions.NONE).sendLast(lock);
                }
                Await.until("the waiters", () -> client.count(KeyRange.prefix("L/")) == WAITERS + 1);

                cluster.stop(0);

                assertThat(client.count(KeyRange.prefix("L/"))).isOne();
            }
        }
    }

    private static void assertThatAJsonCallBreaksItsConnection(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(Await.TIMEOUT_MILLIS);
            String request = "POST /v3/lease/keepalive HTTP/1.1\r\nHost: node\r\nContent-Length: 8\r\n\r\n{\"ID\":1}";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 503 ")
                    .contains("Transfer-Encoding: chunked", "cannot reach a leader")
                    .doesNotEndWith("0\r\n\r\n");
        }
    }

    private static void assertThatAPutIsSentAway(int port) throws IOException {
        long startNanos = System.nanoTime();
        try (RawHttp2 raw = new RawHttp2(port)) {
            raw.next(RawHttp2.SETTINGS);
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                    .isBetween(Duration.ofMillis(LateGreeting.DELAY_MILLIS), Await.TIMEOUT);

            byte[] put = put("a", "v").toByteArray();
            ByteBuffer message = ByteBuffer.allocate(5 + put.length)
                    .put((byte) 0)
                    .putInt(put.length)
                    .put(put);
            raw.send(RawHttp2.headers(1, "/etcdserverpb.KV/Put"));
            raw.send(RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, message.array()));

            ByteBuffer goAway = raw.next(RawHttp2.GOAWAY).payload();
            assertThat(StandardCharsets.UTF_8.decode(goAway.position(8)).toString())
                    .contains("cannot reach a leader");
            assertThat(raw.next(RawHttp2.RST_STREAM).payload().getInt()).isEqualTo(Http2Error.REFUSED_STREAM.code());
        }
    }
}
