package io.tenure.api.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.forward.Forwarder;
import io.tenure.api.forward.StandInProxy;
import io.tenure.api.http.connection.ConnectionMemory;
import io.tenure.api.http.connection.Quotas;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.cluster.ClusterView;
import io.tenure.gateway.GatewayFixture;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Caller;
import io.tenure.transport.Network;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SeveralRevisionsTest {
    /** A cluster whose key has revision 7, and is deleted after the first transaction. */
    private static final class DeletedMeanwhile implements Forwarder, StandInProxy {
        private long revision = 7;

        @Override
        public CompletableFuture<Result> transact(TransactionRequest transaction, WriteId id, int timeoutMillis) {
            TransactionReply.Builder reply = TransactionReply.newBuilder()
                    .setHeld(transaction.getConditions(0).getRevision() == revision);
            reply.getFailedKeyBuilder().setRevision(revision);
            revision = 0;
            return CompletableFuture.completedFuture(new Result.Evaluated(0, 1, 9, reply.build()));
        }

        @Override
        public ClusterView cluster() {
            return new ClusterView("test", 0, new TreeMap<>(Map.of(0, new HostPort("127.0.0.1", 1))));
        }

        @Override
        public int valueBytesMax() {
            return 1;
        }

        @Override
        public Forwarder.Proxy onBehalfOf(Caller caller) {
            return this;
        }

        @Override
        public Caller caller() {
            return GatewayFixture.CALLER;
        }

        @Override
        public CompletableFuture<Result> set(ByteString key, ByteString value, WriteId id, int timeoutMillis) {
            throw new AssertionError("the write has lost its condition");
        }

        @Override
        public CompletableFuture<Result> read(List<ByteString> keys, int timeoutMillis) {
            throw new AssertionError("a write reads nothing");
        }
    }

    @Test
    void aKeyThatMatchesBeforeAndAfterItsDeletionIsWritten() {
        EmbeddedChannel channel = new EmbeddedChannel();
        Network network = new Network(channel.eventLoop(), Transport.NIO, () -> 1);
        ConnectionMemory memory = new ConnectionMemory(network, network.memory().open(channel, "HTTP"));
        Request put = new Request(
                HttpMethod.PUT,
                "localhost",
                "/keys/",
                Map.of(),
                Map.of("If-Match", "0, 7"),
                false,
                true,
                ByteString.EMPTY);

        CompletableFuture<Response> response = Keys.put(
                new ReplicaBridge(network, null, new DeletedMeanwhile(), () -> false),
                put,
                ByteString.EMPTY,
                new NodeCalls(network, new Quotas(network), memory, GatewayFixture.CALLER));
        channel.runPendingTasks();

        assertThat(response).isCompletedWithValueMatching(done -> done.status().equals(HttpResponseStatus.OK));
    }
}
