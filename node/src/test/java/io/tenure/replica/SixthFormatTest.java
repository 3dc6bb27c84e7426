package io.tenure.replica;

import static io.tenure.replica.ClusterInMemory.settings;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PurgeReply;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Message;
import io.tenure.security.Identity;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a cluster may enter storage format 6, and what a purge does there. */
final class SixthFormatTest {
    private static final ByteString HIDDEN = HiddenKeys.START.concat(ByteString.copyFromUtf8("mine"));
    private static final String NAMES_THE_KEY = "\\xfftenure/mine exists, so nothing was changed";

    private final ClusterInMemory cluster = new ClusterInMemory();
    private SessionOpened session;
    private long writes;

    private void start(String lastNodesSettings) {
        IntStream.range(0, 3).forEach(id -> cluster.start(settings(id, id == 2 ? lastNodesSettings : "")));
        cluster.shakeHands();
        cluster.settle();
        upgradeTo(5);
        session = cluster.openSession();
    }

    @Test
    void aMemberThatAllowsOnlyFormat5PreventsTheUpgrade() {
        start("formatMax: 5");

        assertThat(upgradeTo(6).getReason()).startsWith("node 2 did not allow storage format 6");
        assertFormat(5);
    }

    @Test
    void aKeyThatWouldBeHiddenPreventsTheUpgradeUntilItIsDeleted() {
        start("");
        cluster.ask(write(StepKind.SET, HIDDEN));

        assertThat(upgradeTo(6).getReason()).contains(NAMES_THE_KEY);
        assertFormat(5);

        cluster.ask(write(StepKind.DELETE, HIDDEN));
        upgradeTo(6);
        assertFormat(6);
    }

    @Test
    void theUpgradeWaitsForSuchAKeyThatIsStillInFlight() {
        start("");
        int leader = cluster.leader();
        long lastIndex = lastIndex();
        cluster.filter((from, to, message) -> !(message instanceof Message.AppendEntry));
        Supplier<ClientReply> written = cluster.send(leader, Identity.ROOT, write(StepKind.SET, HIDDEN));
        cluster.await(() -> lastIndex() > lastIndex);

        assertThat(askForUpgrade(6).getMembers().getWaitingFor()).contains("being upgraded");
        assertThat(lastIndex()).isEqualTo(lastIndex + 1);

        cluster.filter((from, to, message) -> true);
        assertThat(written.get().getOutcome()).isEqualTo(Outcome.DONE);
        assertThat(upgradeTo(6).getReason()).contains(NAMES_THE_KEY);
        assertFormat(5);
    }

    @Test
    void anUpgradeThatIsStillInFlightRefusesSuchAKey() {
        start("");
        cluster.filter((from, to, message) -> !(message instanceof Message.AppendEntry));
        askForUpgrade(6);

        assertThat(cluster.ask(write(StepKind.SET, HIDDEN)).getReason()).isEqualTo(HiddenKeys.RESERVED);

        cluster.filter((from, to, message) -> true);
        assertFormat(6);
    }

    @Test
    void theUpgradeIsRefusedUntilTheVersionsFitInMemory() {
        cluster.limit(new MemoryBounds(64 << 10, Long.MAX_VALUE, 0));
        start("");
        int keys = 0;
        while (cluster.ask(write(StepKind.SET, key(keys))).getOutcome() == Outcome.DONE) {
            keys++;
        }

        assertThat(upgradeTo(6).getReason()).contains("needs " + 20 * keys + " more bytes of memory", "larger heap");
        assertFormat(5);

        for (int i = keys / 2; i < keys; i++) {
            cluster.ask(write(StepKind.DELETE, key(i)));
        }
        cluster.passMillis(1000);
        upgradeTo(6);
        assertFormat(6);
        assertThat(store(0).dataBytes()).isLessThanOrEqualTo(store(0).dataBytesMax());
    }

    @Test
    void aPurgeDropsThePastRevisionsOfItsNode() {
        cluster.limit(MemoryBounds.NONE.withVersionBytesMax(1 << 20));
        start("");
        upgradeTo(6);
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

    private long lastIndex() {
        return cluster.node(cluster.leader()).raft().log().lastIndex();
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

    private void assertFormat(int format) {
        cluster.settle();
        assertThat(IntStream.range(0, 3).map(id -> store(id).format())).containsOnly(format);
    }

    private ClientReply askForUpgrade(int format) {
        long basedOn =
                cluster.node(cluster.leader()).raft().configuration().position().index();
        return cluster.ask(ClientRequest.newBuilder()
                .setMembers(MembersRequest.newBuilder().setUpgradeFormat(format).setBasedOn(basedOn)));
    }

    private ClientReply upgradeTo(int format) {
        ClientReply reply = askForUpgrade(format);
        for (; reply.hasMembers() && !reply.getMembers().getDone(); reply = askForUpgrade(format)) {
            cluster.passMillis(1);
        }
        return reply;
    }
}
