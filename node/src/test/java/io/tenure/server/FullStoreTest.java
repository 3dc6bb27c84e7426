package io.tenure.server;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the clients of a node's ports see of a store that stays full. */
@Tag("full")
final class FullStoreTest {
    private static final String EXCEEDED = "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";
    private static final String VALUE = "v".repeat(100_000);

    /** This is the timeout of etcdctl, and two seconds less than the port retries a write. */
    private static final CallOptions ETCDCTL = CallOptions.NONE.withTimeout(Duration.ofSeconds(5));

    private static String put(GrpcClient etcd, int key, CallOptions options) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(copyFromUtf8("k" + key))
                .setValue(copyFromUtf8(VALUE))
                .build();
        return etcd.call(Rpc.PUT, put, options)
                .handle((response, failure) -> failure == null ? "OK" : failure.toString())
                .join();
    }

    @Test
    void everyNodeReportsTheCauseBeforeEtcdctlGivesUp(@TempDir Path directory) throws IOException {
        String quota = "limits: {dataBytesMax: 3 MiB, diskReserveBytes: 1 MiB}";
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 3, quota)) {
            try (GrpcClient etcd = cluster.connectEtcd(cluster.leader())) {
                for (int key = 0; !put(etcd, key, CallOptions.NONE).equals(EXCEEDED); key++) {
                    assertThat(key).isLessThan(30);
                }
            }
            for (int id = 0; id < 3; id++) {
                try (GrpcClient etcd = cluster.connectEtcd(id)) {
                    assertThat(put(etcd, 100, ETCDCTL)).isEqualTo(EXCEEDED);
                }
            }
        }
    }
}
