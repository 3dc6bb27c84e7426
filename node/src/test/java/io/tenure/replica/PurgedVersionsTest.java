package io.tenure.replica;

import static io.tenure.replica.ClusterInMemory.settings;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.PurgeReply;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Identity;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a purge does to the etcd port's ring of changes. */
final class PurgedVersionsTest {

    private final ClusterInMemory cluster = new ClusterInMemory();
    private SessionOpened session;
    private long writes;

    private void start() {
        IntStream.range(0, 3).forEach(id -> cluster.start(settings(id, "")));
        cluster.settle();

        session = cluster.openSession();
    }

    @Test
    void aPurgeDropsThePastRevisionsOfItsNode() {
        cluster.limit(MemoryBounds.NONE.withVersionBytesMax(1 << 20));
        start();

        cluster.ask(write(StepKind.SET, key(0)));
        long revision = cluster.ask(write(StepKind.DELETE, key(0))).getIndex();
        cluster.settle();

        ClientRequest.Builder purge = ClientRequest.newBuilder()
                .setHistory(HistoryRequest.newBuilder().setPurgeRevision(revision));
        for (int id = 0; id < 3; id++) {
            assertThat(store(id).versions().base()).isLessThan(revision - 1);
            while (cluster.send(id, Identity.ROOT, purge)
                            .get()
                            .getHistory()
                            .getPurge()
                            .getState()
                    != PurgeReply.State.PURGED) {
                cluster.passMillis(1);
            }
            assertThat(store(id).versions().base()).isEqualTo(revision);
            assertThat(store(id).versions().heldBytes()).isZero();
        }
    }

    private StateMachine store(int id) {
        return cluster.node(id).store();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }

    private ClientRequest.Builder write(StepKind kind, ByteString key) {
        return ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(++writes)
                        .addSteps(KeyStep.newBuilder().setKind(kind).setKey(key)));
    }
}
