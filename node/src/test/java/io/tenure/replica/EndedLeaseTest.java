package io.tenure.replica;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.tenure.replica.EtcdStepsCluster.onLease;
import static io.tenure.replica.EtcdStepsCluster.put;
import static io.tenure.replica.EtcdStepsCluster.step;
import static io.tenure.replica.EtcdStepsCluster.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Message;
import io.tenure.raft.lease.KeyPrefixes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nobody sees the keys that are left of a lease which ends in several log entries, and other keys are served. */
final class EndedLeaseTest {
    private static final int KEYS = 900;
    private static final String LAST = key(KEYS - 1);

    /** It lies between the last two keys of the lease. */
    private static final String BETWEEN = "k" + (1000 + KEYS - 1);

    private final EtcdStepsCluster cluster = new EtcdStepsCluster();

    private static String key(int number) {
        return "k" + (1000 + number) + "x".repeat(1000);
    }

    @BeforeEach
    void fill() {
        cluster.grant(7, 60);
        cluster.run(IntStream.range(0, KEYS)
                .mapToObj(i -> put(key(i), "").setLease(7))
                .toArray(KeyStep.Builder[]::new));
        cluster.run(put(BETWEEN, "v"));
    }

    private static TransactionRequest.Builder revocation() {
        return onLease(7, step(StepKind.DELETE, ""));
    }

    /** Lets the first part be applied, and no further entry reach a follower. */
    private void stopAfterTheFirstPart() {
        cluster.run(revocation());
        cluster.nodes.filter((from, to, message) -> !(message instanceof Message.AppendEntry append)
                || append.entries().isEmpty());
    }

    private ClientReply get(String key) {
        return cluster.nodes.ask(
                ClientRequest.newBuilder().setGet(GetRequest.newBuilder().setKey(copyFromUtf8(key))));
    }

    private ClientReply scan(String start, String end) {
        KeySpan.Builder span =
                KeySpan.newBuilder().setStart(copyFromUtf8(start)).setEnd(copyFromUtf8(end));
        return cluster.nodes.ask(ClientRequest.newBuilder()
                .setScan(ScanRequest.newBuilder().setSpan(span).setLimit(1)));
    }

    @Test
    void onlyReadsOfTheKeysThatAreLeftWait() {
        stopAfterTheFirstPart();
        ClientReply many = cluster.nodes.ask(ClientRequest.newBuilder()
                .setGetMany(GetManyRequest.newBuilder()
                        .addKeys(copyFromUtf8(key(0)))
                        .addKeys(copyFromUtf8(LAST))));

        assertThat(List.of(get(LAST), many, scan("k", "l")))
                .map(ClientReply::getOutcome)
                .containsOnly(Outcome.BUSY);
        assertThat(List.of(get(key(0)), get(BETWEEN), scan(BETWEEN, BETWEEN + "a")))
                .map(ClientReply::getOutcome)
                .containsOnly(Outcome.DONE);

        cluster.nodes.filter((from, to, message) -> true);
        cluster.nodes.await(() -> cluster.store().rangeBeingDeleted() == null);
        assertThat(scan("k", "l").getScan().getCount()).isOne();
    }

    @Test
    void aTransactionWaitsAlsoBeforeTheFirstPartIsApplied() {
        List<ClientReply> replies = cluster.runUnapplied(
                revocation(),
                transaction(step(StepKind.MOVE, "a").setSource(copyFromUtf8(LAST))),
                transaction(step(StepKind.DELETE_RANGE, LAST).setEnd(copyFromUtf8("l"))),
                transaction(step(StepKind.APPEND, BETWEEN).setValue(copyFromUtf8("+"))));

        assertThat(replies)
                .map(ClientReply::getOutcome)
                .containsExactly(Outcome.DONE, Outcome.BUSY, Outcome.BUSY, Outcome.DONE);
    }

    @Test
    void aTransactionWaitsAfterTheFirstPartIsApplied() {
        cluster.run(revocation());

        assertThat(cluster.send(transaction(step(StepKind.GET, LAST))).get().getOutcome())
                .isEqualTo(Outcome.BUSY);
    }

    /** Otherwise, the holder of a read lease or a new leader could still serve the keys that the part does not name. */
    @Test
    void aPartCountsAsAChangeOfAllKeys() {
        cluster.grant(8, 60);
        long whole =
                cluster.run(put("a", "ended").setLease(8), put("b", "ended")).getIndex();
        long part = cluster.run(revocation()).getIndex();
        KeyPrefixes other = KeyPrefixes.of(List.of(copyFromUtf8(BETWEEN).toByteArray()));

        assertThat(cluster.entry(part).keyHashes()).isEmpty();
        assertThat(cluster.entry(part).concerns(other)).isTrue();
        assertThat(cluster.entry(whole).keyHashes()).hasSize(2);
        assertThat(cluster.entry(whole).concerns(other)).isFalse();
    }

    @Test
    void aSnapshotBetweenTwoPartsHidesTheRest() {
        stopAfterTheFirstPart();
        StateMachine source = cluster.store();
        StateMachine loaded = new StateMachine();

        loaded.startLoad();
        source.keys().page(new byte[0], HiddenKeys.visibleEnd(null), KEYS, false).stream()
                .map(source::find)
                .forEach(loaded::load);
        loaded.load(source.find(LeaseKeys.of(7).toByteArray()));
        loaded.finishLoad(source.appliedIndex());

        assertThat(loaded.isBeingDeleted(copyFromUtf8(LAST).toByteArray())).isTrue();
        assertThat(loaded.isBeingDeleted(copyFromUtf8(BETWEEN).toByteArray())).isFalse();
    }
}
