package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Identity;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The setting {@code expiryGraceMillis}. All times are cluster times. */
final class ExpiryGraceTest {
    private static final int GRACE_MILLIS = 2010;
    private static final String GRACE = "expiryGraceMillis: " + GRACE_MILLIS;
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final ClusterInMemory cluster = new ClusterInMemory();
    private String settings;
    private SessionOpened session;
    private long writes;

    @Test
    void anOverdueKeyCanBeReadAndRenewedAfterAnElection() {
        start(GRACE);
        StepReply set = run(step(StepKind.SET).setMillisFromNow(GRACE_MILLIS + 500));
        passUntil(set.getDeadlineMillis() - 300);
        replaceLeader();
        passUntil(set.getDeadlineMillis() + 500);

        assertThat(run(step(StepKind.GET)).getRevision()).isEqualTo(set.getRevision());
        assertThat(run(step(StepKind.SET).addConditions(hasRevision(0))).getSkipped())
                .isTrue();
        StepReply renewed = run(step(StepKind.EXPIRE)
                .addConditions(hasRevision(set.getRevision()))
                .setMillisFromNow(GRACE_MILLIS));
        assertThat(renewed.getChanged()).isTrue();
        assertDeletedAt(renewed.getDeadlineMillis());
    }

    @Test
    void anOverdueKeyIsDeletedWhenTheGracePeriodEnds() {
        start(GRACE);
        passUntil(run(step(StepKind.SET).setMillisFromNow(1000)).getDeadlineMillis() - 500);
        replaceLeader();

        assertDeletedAt(nowMillis() + GRACE_MILLIS);
    }

    @Test
    void repeatedElectionsDelayAnExpiryByOneGracePeriodInTotal() {
        start(GRACE);
        long deadlineMillis = run(step(StepKind.SET).setMillisFromNow(500)).getDeadlineMillis();
        replaceLeader();
        for (int overdueMillis = 0; overdueMillis <= 1500; overdueMillis += 500) {
            passUntil(deadlineMillis + overdueMillis);
            replaceLeader();
        }

        assertDeletedAt(deadlineMillis + GRACE_MILLIS);
    }

    @Test
    void aKeyOfThisTermExpiresOnTimeBehindManyOlderKeysWhichAreNotScannedAgain() {
        start("expiryGraceMillis: 30000");
        int older = 600;
        run(IntStream.range(0, older)
                .mapToObj(i -> step(StepKind.SET)
                        .setKey(ByteString.copyFromUtf8("old" + i))
                        .setMillisFromNow(500))
                .toArray(KeyStep.Builder[]::new));
        replaceLeader();
        long deadlineMillis = run(step(StepKind.SET).setMillisFromNow(1010)).getDeadlineMillis();

        cluster.await(() -> leader().store().deadlines().size() <= older);
        assertThat(nowMillis()).isBetween(deadlineMillis, deadlineMillis + 5);
        assertThat(leader().store().deadlines().size()).isEqualTo(older);
        assertThat(leader().store().deadlines().nextUnseenMillis()).isEqualTo(Long.MAX_VALUE);
    }

    /** The write keeps an expiry time that the sweep has passed, as the counter of a rate limiter does. */
    @Test
    void anOverdueKeyLosesItsGraceWhenItIsWritten() {
        start(GRACE);
        long deadlineMillis = run(step(StepKind.SET).setMillisFromNow(500)).getDeadlineMillis();
        replaceLeader();
        passUntil(deadlineMillis + 500);
        long writtenMillis = nowMillis();
        run(step(StepKind.APPEND).setValue(KEY));

        cluster.await(() -> leader().store().deadlines().size() == 0);
        assertThat(nowMillis()).isLessThan(writtenMillis + 500);
    }

    @Test
    void aTransactionDeletesAnOverdueKeyOfThisTermBeforeTheSweepDoes() {
        start(GRACE);
        run(step(StepKind.SET).setKey(ByteString.copyFromUtf8("other")).setMillisFromNow(60_000));
        replaceLeader();
        cluster.settle();
        // The sweep finds only applied keys.
        cluster.hold(leader().applierStage().stage().roleName());
        Supplier<ClientReply> first = cluster.send(
                cluster.leader(), Identity.ROOT, request(step(StepKind.SET).setMillisFromNow(100)));
        cluster.passMillis(300);
        Supplier<ClientReply> second = cluster.send(
                cluster.leader(), Identity.ROOT, request(step(StepKind.SET).addConditions(hasRevision(0))));
        cluster.passMillis(300);
        cluster.hold("");

        assertThat(first.get().getTransaction().getChanged()).isTrue();
        assertThat(second.get().getTransaction().getChanged()).isTrue();
    }

    @Test
    void thereIsNoGracePeriodByDefault() {
        start("");
        long deadlineMillis = run(step(StepKind.SET).setMillisFromNow(500)).getDeadlineMillis();
        replaceLeader();

        assertDeletedAt(deadlineMillis);
    }

    @Test
    void moreThanAMinuteIsRefused() {
        assertThatThrownBy(() -> ClusterInMemory.settings(0, "expiryGraceMillis: 60001"))
                .hasMessageContainingAll("expiryGraceMillis", "too large");
    }

    private void start(String more) {
        settings = more;
        IntStream.range(0, 3).forEach(id -> cluster.start(ClusterInMemory.settings(id, settings)));
        session = cluster.openSession();
        cluster.await(() -> leader().store().hasLatestFormat());
    }

    private void replaceLeader() {
        cluster.settle();
        int old = cluster.leader();
        cluster.stop(old);
        cluster.await(() -> leader().raft().lease() != null);
        cluster.start(ClusterInMemory.settings(old, settings));
    }

    /** Sends no request, so the leader must wake up for the deletion by itself. */
    private void assertDeletedAt(long millis) {
        cluster.await(() -> leader().store().deadlines().size() == 0);
        assertThat(nowMillis()).isBetween(millis, millis + 5);
    }

    private void passUntil(long millis) {
        cluster.await(
                () -> nowMillis() >= millis || leader().store().deadlines().size() == 0);
        assertThat(leader().store().deadlines().size())
                .as("keys at %d", nowMillis())
                .isOne();
    }

    private long nowMillis() {
        return leader().raft().timeMillis();
    }

    private Replica leader() {
        return cluster.node(cluster.leader());
    }

    private ClientRequest.Builder request(KeyStep.Builder... steps) {
        TransactionRequest.Builder transaction = TransactionRequest.newBuilder()
                .setSession(session.getSession())
                .setBirthIndex(session.getBirthIndex())
                .setNumber(++writes);
        List.of(steps).forEach(transaction::addSteps);
        return ClientRequest.newBuilder().setTransaction(transaction);
    }

    private StepReply run(KeyStep.Builder... steps) {
        ClientReply reply = cluster.ask(request(steps));
        assertThat(reply.getOutcome()).isEqualTo(Outcome.DONE);
        cluster.settle();
        return reply.getTransaction().getSteps(0);
    }

    private static KeyStep.Builder step(StepKind kind) {
        return KeyStep.newBuilder().setKind(kind).setKey(KEY);
    }

    private static KeyCondition.Builder hasRevision(long revision) {
        return KeyCondition.newBuilder().setKey(KEY).setRevision(revision);
    }
}
