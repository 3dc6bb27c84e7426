package io.tenure.replica;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Entry;
import io.tenure.security.Identity;
import io.tenure.storage.disk.Disk;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Three nodes in memory, and the native transactions that the etcd port would send them. */
final class EtcdStepsCluster {
    final ClusterInMemory nodes = new ClusterInMemory();
    private final SessionOpened session;
    private long number;

    EtcdStepsCluster() {
        this(MemoryBounds.NONE);
    }

    EtcdStepsCluster(MemoryBounds memory) {
        this(memory, disk -> disk);
    }

    EtcdStepsCluster(MemoryBounds memory, UnaryOperator<Disk> diskWrapper) {
        this(starting -> {
            starting.limit(memory);
            starting.wrapDisks(diskWrapper);
        });
    }

    EtcdStepsCluster(Consumer<ClusterInMemory> beforeStart) {
        beforeStart.accept(nodes);
        IntStream.range(0, 3).forEach(id -> nodes.start(ClusterInMemory.settings(id, "")));
        nodes.settle();

        session = nodes.openSession();
    }

    static KeyStep.Builder step(StepKind kind, String key) {
        return KeyStep.newBuilder().setKind(kind).setKey(copyFromUtf8(key));
    }

    static KeyStep.Builder put(String key, String value) {
        return step(StepKind.PUT, key).setValue(copyFromUtf8(value));
    }

    static TransactionRequest.Builder transaction(KeyStep.Builder... steps) {
        return TransactionRequest.newBuilder()
                .addAllSteps(List.of(steps).stream().map(KeyStep.Builder::build).toList());
    }

    static TransactionRequest.Builder onLease(long lease, KeyStep.Builder step) {
        return transaction(step.setKey(LeaseKeys.of(lease))).setUsesHiddenKeys(true);
    }

    StateMachine store() {
        return nodes.node(nodes.leader()).store();
    }

    long lastIndex() {
        return nodes.node(nodes.leader()).raft().log().lastIndex();
    }

    Entry entry(long index) {
        return nodes.node(nodes.leader()).raft().log().entry(index);
    }

    /** Returns a line of the leader's log, without its term. */
    String line(long index) {
        Entry entry = entry(index);
        String line = new String(entry.bytes(), entry.offset(), entry.length(), StandardCharsets.UTF_8);
        return line.substring(0, line.lastIndexOf(' ')).replace("\\xff".repeat(8) + "tenure/", "~");
    }

    /** Queues a transaction at the leader. The supplier runs the cluster until the response arrives. */
    Supplier<ClientReply> send(TransactionRequest.Builder transaction) {
        transaction
                .setSession(session.getSession())
                .setBirthIndex(session.getBirthIndex())
                .setNumber(++number);
        return nodes.send(
                nodes.leader(), Identity.ROOT, ClientRequest.newBuilder().setTransaction(transaction));
    }

    ClientReply run(TransactionRequest.Builder transaction) {
        ClientReply reply = send(transaction).get();
        assertThat(reply.getOutcome()).as(reply.getReason()).isEqualTo(Outcome.DONE);
        return reply;
    }

    ClientReply run(KeyStep.Builder... steps) {
        return run(transaction(steps));
    }

    void grant(long lease, long seconds) {
        ByteString value = LeaseKeys.value(seconds, "");
        run(onLease(lease, step(StepKind.SET, "").setValue(value).setMillisFromNow(1000 * seconds)));
    }

    /** Runs the requests while no node applies anything, so that the leader evaluates them on unapplied entries. */
    List<ClientReply> runUnapplied(TransactionRequest.Builder... transactions) {
        nodes.hold("applier");
        List<Supplier<ClientReply>> replies = List.of(transactions).stream()
                .map(each -> {
                    Supplier<ClientReply> reply = send(each);
                    nodes.passMillis(1);
                    return reply;
                })
                .toList();
        nodes.hold(null);
        return replies.stream().map(Supplier::get).toList();
    }
}
