package io.tenure.bench.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.StatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("measuring")
final class EtcdTargetTest {
    private final Set<String> written = ConcurrentHashMap.newKeySet();

    /** Returns a stand-in for a node. Without a leader, it fails a write. */
    private EtcdTarget.Endpoint node(String name, boolean knowsLeader) {
        return new EtcdTarget.Endpoint() {
            @Override
            public <Q extends MessageLite, R> CompletableFuture<R> call(Rpc<Q, R> rpc, Q request, CallOptions options) {
                boolean isStatus = rpc.path().equals(Rpc.STATUS.path());
                if (!isStatus) {
                    written.add(name);
                }
                if (!isStatus && !knowsLeader) {
                    return CompletableFuture.failedFuture(new IOException("no leader"));
                }
                StatusResponse status = StatusResponse.newBuilder()
                        .setLeader(knowsLeader ? 7 : 0)
                        .build();
                try {
                    return CompletableFuture.completedFuture(rpc.responses().parseFrom(status.toByteString()));
                } catch (InvalidProtocolBufferException e) {
                    throw new AssertionError(e);
                }
            }
        };
    }

    @Test
    @Timeout(60)
    void afterAFailureTheClientSkipsNodesWithoutALeader() throws Exception {
        try (EtcdTarget client =
                new EtcdTarget(List.of(node("near", false), node("lost", false), node("far", true)), () -> {})) {
            boolean hasFailed = true;
            while (hasFailed) {
                hasFailed = client.set("key", "value")
                        .handle((response, error) -> error != null)
                        .get();
            }
        }
        assertThat(written).containsExactlyInAnyOrder("near", "far");
    }
}
