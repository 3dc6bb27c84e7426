package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.RefusalCode;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.TransferRequest;
import io.tenure.security.Identity;
import io.tenure.security.SessionIds;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Request IDs that a leader cannot judge by itself, on three whole replicas and in a fixed order of events. */
final class RequestIdsTest {
    private final ClusterInMemory cluster = new ClusterInMemory();
    private int leader;
    private SessionOpened session;

    @BeforeEach
    void start() {
        cluster.limit(new MemoryBounds(Long.MAX_VALUE, Long.MAX_VALUE, 0, 256));
        for (int id = 0; id < 3; id++) {
            cluster.start(ClusterInMemory.settings(id, ""));
        }
        leader = cluster.leader();
        session = cluster.openSession();
    }

    @Test
    void aSessionFromTheFutureExpiresOnlyIfAMajorityConfirmsTheLeader() {
        session = session.toBuilder()
                .setSession(SessionIds.of(SessionIds.NO_USER, 99, 1))
                .build();
        assertThat(set(1, "a").get().getOutcome()).isEqualTo(Outcome.SESSION_EXPIRED);

        cluster.filter((from, to, message) -> from != leader);
        long lastIndex = cluster.node(leader).raft().log().lastIndex();
        assertThat(set(1, "a").get().getOutcome()).isEqualTo(Outcome.NOT_LEADER);
        assertThat(cluster.node(leader).raft().log().lastIndex()).isEqualTo(lastIndex);
    }

    @Test
    void aSessionThatWasBornBeyondTheLogExpires() {
        session = session.toBuilder().setBirthIndex(99).build();
        assertThat(set(1, "a").get().getOutcome()).isEqualTo(Outcome.SESSION_EXPIRED);
    }

    @Test
    void everyNumberOfAGrowingWindowTellsARetryFromAnotherWrite() {
        List<Supplier<ClientReply>> first =
                IntStream.range(0, 100).mapToObj(i -> set(i + 1, "v" + i)).toList();
        for (int i = 0; i < first.size(); i++) {
            ClientReply other = set(i + 1, "v" + (i + 1)).get();
            assertThat(other.getOutcome()).isEqualTo(Outcome.INVALID);
            assertThat(other.getRefusalCode()).isEqualTo(RefusalCode.REQUEST_ID_REUSED);
            assertThat(set(i + 1, "v" + i).get().getIndex())
                    .isEqualTo(first.get(i).get().getIndex());
        }
    }

    /** Each write is awaited, so that it has its hash before the window grows. */
    @Test
    void aGrowingWindowKeepsItsHashes() {
        setEach(1, 40);
        for (int number = 1; number <= 40; number++) {
            assertThat(set(number, "other").get().getRefusalCode()).isEqualTo(RefusalCode.REQUEST_ID_REUSED);
        }
    }

    @Test
    void theNextLeaderOfAFullTableKnowsRecentWritesAndReportsHowFarBack() {
        SessionOpened busy = session;
        session = cluster.openSession();
        setEach(1, 1);
        session = busy;
        cluster.passMillis(20_000);
        setEach(1, 120);
        cluster.passMillis(10_000);
        assertThat(horizonSeconds()).isGreaterThan(28);
        setEach(121, 129);
        SessionOpened idle = cluster.openSession();
        session = idle;
        long index = set(1, "idle").get().getIndex();
        session = busy;
        setEach(130, 140);
        cluster.passMillis(2_000);
        assertThat(horizonSeconds()).isBetween(9.0, 12.5);
        assertThat(cluster.node(leader).sessionMeter().evictions()).isOne();

        cluster.stop(leader);
        leader = cluster.leader();
        cluster.settle();
        assertThat(set(1, "v").get().getOutcome()).isEqualTo(Outcome.NUMBER_TOO_OLD);
        assertThat(set(129, "v").get().getIndex()).isEqualTo(index - 1);
        session = idle;
        assertThat(set(1, "idle").get().getIndex()).isEqualTo(index);
    }

    @Test
    void anEntryThatNeverCommitsRefusesNothing() {
        int first = leader;
        cluster.filter((from, to, message) -> from != first && to != first);
        Supplier<ClientReply> truncated = set(1, "truncated");
        assertThat(set(1, "kept").get().getOutcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(truncated.get().getOutcome()).isEqualTo(Outcome.UNKNOWN);
        leader = cluster.leader();
        long index = set(1, "kept").get().getIndex();

        cluster.filter((from, to, message) -> true);
        cluster.settle();
        cluster.ask(ClientRequest.newBuilder()
                .setTransfer(TransferRequest.newBuilder().setTarget(first)));
        leader = first;

        assertThat(set(1, "kept").get().getIndex()).isPositive().isEqualTo(index);
    }

    private double horizonSeconds() {
        return cluster.node(leader).sessionMeter().horizonNanos() / 1e9;
    }

    private void setEach(int firstNumber, int lastNumber) {
        for (int number = firstNumber; number <= lastNumber; number++) {
            assertThat(set(number, "v").get().getOutcome()).isEqualTo(Outcome.DONE);
        }
    }

    private Supplier<ClientReply> set(long number, String value) {
        return cluster.send(
                leader,
                Identity.ROOT,
                ClientRequest.newBuilder()
                        .setSet(SetRequest.newBuilder()
                                .setSession(session.getSession())
                                .setBirthIndex(session.getBirthIndex())
                                .setNumber(number)
                                .setKey(ByteString.copyFromUtf8("key"))
                                .setValue(ByteString.copyFromUtf8(value))));
    }
}
