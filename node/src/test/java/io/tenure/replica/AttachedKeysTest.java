package io.tenure.replica;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.tenure.replica.EtcdStepsCluster.onLease;
import static io.tenure.replica.EtcdStepsCluster.put;
import static io.tenure.replica.EtcdStepsCluster.step;
import static io.tenure.replica.EtcdStepsCluster.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.UnfinishedDeletions;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.storage.entry.KeyValue;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a leader attaches keys to etcd leases, and ends those leases. */
final class AttachedKeysTest {
    private static final String DEL_LEASE = "DEL ~lease/0000000000000007";
    private static final String ATTACHED = " LEASE 0000000000000007 15000";

    private final EtcdStepsCluster cluster = new EtcdStepsCluster();

    @Test
    void aWriteThatKeepsTheTtlKeepsTheLease() {
        cluster.grant(7, 15);
        cluster.run(put("k", "1").setLease(7));

        assertThat(lineOf(step(StepKind.ADD, "k").setAmount(1))).isEqualTo("SET k 2" + ATTACHED);
        assertThat(lineOf(write(StepKind.APPEND, "0"))).isEqualTo("SET k 20" + ATTACHED);
        assertThat(lineOf(write(StepKind.SET_RANGE, "3"))).isEqualTo("SET k 30" + ATTACHED);
        assertThat(lineOf(write(StepKind.ADD_DECIMAL, "0.5"))).isEqualTo("SET k 30.5" + ATTACHED);
        assertThat(lineOf(write(StepKind.SET, "v").setMillisLater(0))).isEqualTo("SET k v" + ATTACHED);
        assertThat(cluster.run(step(StepKind.EXPIRE, "k").setMillisLater(0))
                        .getTransaction()
                        .getChanged())
                .isFalse();
    }

    @Test
    void aCopyOrAMoveGivesItsTargetTheLifetimeOfItsSource() {
        cluster.grant(7, 15);
        cluster.run(put("a", "v").setLease(7), put("plain", "w"));

        assertThat(lineOf(transfer(StepKind.COPY, "a", "b"))).isEqualTo("SET b v" + ATTACHED);
        assertThat(lineOf(transfer(StepKind.MOVE, "a", "c"))).isEqualTo("TXN SET c v" + ATTACHED + " DEL a");
        assertThat(lineOf(transfer(StepKind.COPY, "plain", "b"))).isEqualTo("SET b w");
        assertThat(cluster.line(cluster.run(revocation()).getIndex())).isEqualTo("TXN DEL c " + DEL_LEASE);
    }

    @Test
    void aChangeOfTheTtlDetachesAKeyWithANewVersion() {
        cluster.grant(7, 15);
        cluster.run(put("a", "v").setLease(7), put("b", "v").setLease(7));

        assertThat(lineOf(step(StepKind.EXPIRE, "a"))).isEqualTo("SET a v");
        assertThat(lineOf(step(StepKind.EXPIRE, "b").setMillisFromNow(5000).setKeeps(true)))
                .matches("SET b v UNTIL \\d+");
    }

    @Test
    void anAttachedKeyHasTheExpiryTimeOfItsLeaseAndLivesWhileThatIsRenewed() {
        cluster.grant(7, 2);
        cluster.run(put("k", "v").setLease(7));
        for (int i = 0; i < 5; i++) {
            ClientReply renewal = cluster.run(renewal());
            cluster.nodes.passMillis(1000);
            assertThat(cluster.run(step(StepKind.GET, "k"))
                            .getTransaction()
                            .getSteps(0)
                            .getDeadlineMillis())
                    .isEqualTo(renewal.getTransaction().getSteps(0).getDeadlineMillis());
        }

        cluster.nodes.passMillis(1200);
        assertThat(cluster.line(cluster.lastIndex())).isEqualTo("TXN DEL k " + DEL_LEASE);
    }

    @Test
    void anAttachedKeyHasTheExpiryTimeOfARenewalInTheSameTurn() {
        cluster.grant(7, 60);
        cluster.run(put("k", "v").setLease(7));
        cluster.nodes.passMillis(1000);

        Supplier<ClientReply> renewal = cluster.send(renewal());
        ClientReply read = cluster.run(put("other", "v"), step(StepKind.GET, "k"));

        assertThat(read.getIndex()).isEqualTo(renewal.get().getIndex() + 1);
        assertThat(read.getTransaction().getSteps(1).getDeadlineMillis())
                .isEqualTo(renewal.get().getTransaction().getSteps(0).getDeadlineMillis());
    }

    /** A part of the usual size is proposed at once, so only a small one can share a batch. */
    @Test
    void aTransactionWaitsForAKeyThatARevocationInTheSameTurnHasLeft() {
        EtcdStepsCluster small = new EtcdStepsCluster(nodes -> nodes.limitParts(256));
        String first = "a".repeat(200);
        small.grant(7, 60);
        small.run(
                put(first, "").setLease(7),
                put("b".repeat(200), "").setLease(7),
                put("k", "v").setLease(7));

        Supplier<ClientReply> revoked = small.send(revocation());
        ClientReply read = small.send(transaction(put("other", "v"), step(StepKind.GET, "k")))
                .get();

        assertThat(small.line(revoked.get().getIndex()))
                .isEqualTo("TXN DEL " + first + " SET ~lease/0000000000000007 ended UNTIL 2");
        assertThat(read.getOutcome()).isEqualTo(Outcome.BUSY);
        assertThat(read.getReason()).isEqualTo(UnfinishedDeletions.IN_PROGRESS);
    }

    @Test
    void aRevocationDeletesExactlyTheKeysThatUnappliedEntriesLeaveAttached() {
        cluster.grant(7, 60);
        cluster.grant(8, 60);
        cluster.run(
                put("a", "").setLease(7), put("b", "").setLease(7), put("c", "").setLease(7));

        List<ClientReply> replies = cluster.runUnapplied(
                transaction(put("b", ""), put("c", "").setLease(8)),
                transaction(put("d", "").setLease(7)),
                revocation(),
                transaction(put("e", "").setLease(7)));

        assertThat(cluster.line(replies.get(2).getIndex())).isEqualTo("TXN DEL a DEL d " + DEL_LEASE);
        assertThat(replies.get(3).getTransaction().getHeld()).isFalse();
    }

    @Test
    void aRevocationDeletesAKeyThatWasAttachedInTheSameTurn() {
        cluster.grant(7, 60);
        cluster.send(transaction(put("k", "").setLease(7)));

        assertThat(cluster.line(cluster.run(revocation()).getIndex())).isEqualTo("TXN DEL k " + DEL_LEASE);
    }

    @Test
    void anExpiryIsOneEntryAlsoBeyondTheUsualSizeOfASweep() {
        cluster.grant(7, 2);
        attach(1000, "");
        long before = cluster.lastIndex();

        cluster.nodes.passMillis(2500);

        assertThat(cluster.store().size()).isZero();
        assertThat(cluster.lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void aLeaseWithTooManyKeysEndsInPartsThatAnyLeaderContinues() {
        cluster.grant(7, 60);
        attach(900, "x".repeat(1000));
        long revision = KeyValue.revision(cluster.store().find(LeaseKeys.of(7).toByteArray()));

        Supplier<ClientReply> revoked = cluster.send(revocation());
        Supplier<ClientReply> renewed = cluster.send(renewal()
                .addConditions(KeyCondition.newBuilder().setKey(LeaseKeys.of(7)).setRevision(revision)));
        Supplier<ClientReply> used = cluster.send(transaction(put("late", "").setLease(7)));

        assertThat(renewed.get().getTransaction().getHeld()).isFalse();
        assertThat(used.get().getTransaction().getHeld()).isFalse();
        assertThat(cluster.line(revoked.get().getIndex())).endsWith("SET ~lease/0000000000000007 ended UNTIL 2");
        assertThat(cluster.store().size()).isGreaterThan(100);
        cluster.nodes.kill(cluster.nodes.leader());
        cluster.nodes.passMillis(10_000);
        assertThat(cluster.store().size()).isZero();
    }

    @Test
    void oneSweepEndsOnlyAsManyLeasesAsFitItsLimitAndTheNextOnesFollowAtOnce() {
        for (int lease = 7; lease < 12; lease++) {
            cluster.grant(lease, 2);
            TransactionRequest.Builder puts = transaction();
            for (int i = 0; i < 300; i++) {
                puts.addSteps(put(lease + "/" + i, "").setLease(lease));
            }
            cluster.run(puts);
        }
        long before = cluster.lastIndex();

        cluster.nodes.await(() -> cluster.lastIndex() > before);
        assertThat(cluster.lastIndex()).isEqualTo(before + 1);
        cluster.nodes.passMillis(50);
        assertThat(cluster.store().size()).isZero();
    }

    @Test
    void largeLeasesEndNoFasterThan50000KeysASecond() {
        for (int lease = 7; lease < 10; lease++) {
            cluster.grant(lease, 2);
            TransactionRequest.Builder puts = transaction();
            for (int i = 0; i < 2_000; i++) {
                puts.addSteps(put(lease + "/" + i, "").setLease(lease));
            }
            cluster.run(puts);
        }
        long before = cluster.lastIndex();

        cluster.nodes.await(() -> cluster.lastIndex() > before);
        cluster.nodes.passMillis(35);
        assertThat(cluster.lastIndex()).isEqualTo(before + 1);
        cluster.nodes.passMillis(100);
        assertThat(cluster.store().size()).isZero();
    }

    /** The writes outrun a sweep that parses one budget of unapplied entries, and then pauses for 5 ms. */
    @Test
    @Tag("full")
    void aLeaseEndsOnTimeWhileBulkWritesKeepComing() {
        cluster.grant(7, 2);
        attach(1, "");
        long endNanos = cluster.nodes.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(2_030);
        cluster.nodes.passMillis(1_900);
        long before = cluster.lastIndex();

        cluster.nodes.hold("applier");
        ByteString large = copyFromUtf8("v".repeat(400_000));
        for (int key = 0; cluster.nodes.clock().nanoTime() < endNanos; key++) {
            cluster.send(transaction(step(StepKind.SET, "bulk" + key).setValue(large)));
            if (key % 4 == 3) {
                cluster.nodes.passMillis(1);
            }
        }

        assertThat(LongStream.rangeClosed(before + 1, cluster.lastIndex())
                        .filter(index -> cluster.line(index).endsWith(DEL_LEASE)))
                .hasSize(1);
    }

    private void attach(int keys, String suffix) {
        TransactionRequest.Builder puts = transaction();
        for (int i = 0; i < keys; i++) {
            puts.addSteps(put(i + suffix, "").setLease(7));
        }
        cluster.run(puts);
    }

    private static KeyStep.Builder write(StepKind kind, String value) {
        return step(kind, "k").setValue(copyFromUtf8(value));
    }

    private static KeyStep.Builder transfer(StepKind kind, String source, String target) {
        return step(kind, target).setSource(copyFromUtf8(source));
    }

    private String lineOf(KeyStep.Builder step) {
        return cluster.line(cluster.run(step).getIndex());
    }

    private static TransactionRequest.Builder renewal() {
        return onLease(7, step(StepKind.EXPIRE, "").setMillisFromNow(2000).setKeeps(true));
    }

    private static TransactionRequest.Builder revocation() {
        return onLease(7, step(StepKind.DELETE, ""));
    }
}
