package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.PublishParts;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.Reservation;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.SubscriptionQuery;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.TransferRequest;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.replica.PubSubInMemory.Listener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscriber gets all messages in the leader's order, or is disconnected before it gets one that follows a gap. */
@Tag("full")
final class MessageOrderTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final ByteString CHANNEL = ByteString.copyFromUtf8(PubSubInMemory.CHANNEL);

    private final PubSubInMemory nodes = new PubSubInMemory();
    private final ClusterInMemory cluster = nodes.cluster;
    private List<Listener> listeners;
    private SessionOpened session;
    private long writes;
    private int leader;
    private int second;
    private int third;

    @BeforeEach
    void start() {
        IntStream.range(0, 3).forEach(nodes::start);
        session = cluster.openSession();
        // The first transaction upgrades the storage format.
        cluster.await(() -> cluster.ask(ClientRequest.newBuilder().setTransaction(step(StepKind.SET)))
                        .getOutcome()
                == Outcome.DONE);
        cluster.passMillis(100);
        leader = cluster.leader();
        second = (leader + 1) % 3;
        third = (leader + 2) % 3;
        listeners = IntStream.range(0, 3).mapToObj(nodes::subscribe).toList();
    }

    private TransactionRequest.Builder step(StepKind kind) {
        return TransactionRequest.newBuilder()
                .setSession(session.getSession())
                .setBirthIndex(session.getBirthIndex())
                .setNumber(++writes)
                .addSteps(KeyStep.newBuilder().setKind(kind).setKey(KEY));
    }

    private static PublishRequest.Builder message(String text) {
        return PublishRequest.newBuilder()
                .addMessages(ChannelMessage.newBuilder().setChannel(CHANNEL).setText(ByteString.copyFromUtf8(text)));
    }

    private PublishRequest.Builder write(String text) {
        return message(text).setTransaction(step(StepKind.SET));
    }

    private static List<ClientRequest> parts(PublishRequest.Builder request) {
        return PublishParts.split(ClientRequest.newBuilder().setPublish(request).build());
    }

    private List<ClientReply> send(int node, PublishRequest.Builder request) {
        return nodes.send(node, parts(request));
    }

    private ClientReply await(List<ClientReply> replies) {
        cluster.await(() -> !replies.isEmpty());
        return replies.get(0);
    }

    private ClientReply call(int node, PublishRequest.Builder request) {
        return await(send(node, request));
    }

    private List<ClientReply> transfer(int from, int to) {
        return nodes.send(
                from,
                List.of(ClientRequest.newBuilder()
                        .setTransfer(TransferRequest.newBuilder().setTarget(to))
                        .build()));
    }

    private void transferAndWait(int from, int to) {
        assertThat(await(transfer(from, to)).getOutcome()).isEqualTo(Outcome.DONE);
        cluster.passMillis(1);
    }

    private void assertReceived(int node, boolean isConnected, String... messages) {
        assertThat(listeners.get(node).messages).as("messages on node %d", node).containsExactly(messages);
        assertThat(listeners.get(node).isConnected)
                .as("connected to node %d", node)
                .isEqualTo(isConnected);
    }

    private void assertAllReceived(String... messages) {
        IntStream.range(0, 3).forEach(node -> assertReceived(node, true, messages));
    }

    @Test
    void messagesLeaveInTheOrderOfEvaluationEvenIfAReadIsConfirmedLate() {
        send(leader, write("first"));
        send(leader, message("read").setTransaction(step(StepKind.GET)));
        send(leader, message("alone"));
        assertThat(call(leader, write("last")).getReceiversList()).containsExactly(3);
        assertAllReceived("first", "read", "alone", "last");
        assertThat(nodes.memory.usedBytes()).isZero();
    }

    @Test
    void aWriteThatWaitsForAScriptPublishesAfterIt() {
        Reservation.Builder reservation = Reservation.newBuilder().setId(1);
        cluster.ask(ClientRequest.newBuilder()
                .setTransaction(step(StepKind.GET).setForScript(true).setReservation(reservation)));
        List<ClientReply> delayed = send(leader, write("delayed"));
        send(
                leader,
                message("script")
                        .setTransaction(step(StepKind.SET)
                                .setForScript(true)
                                .setReservation(reservation.setAction(Reservation.Action.END))));
        await(delayed);
        assertAllReceived("script", "delayed");
    }

    @Test
    void aRetryAndAFailedConditionPublishNothing() {
        for (String text : List.of("deletes", "changes nothing")) {
            PublishRequest.Builder request = message(text).setTransaction(step(StepKind.DELETE));
            call(leader, request);
            assertThat(call(leader, request).getReceiversList()).isEmpty();
        }
        call(
                leader,
                message("failed")
                        .setTransaction(step(StepKind.SET)
                                .addConditions(
                                        KeyCondition.newBuilder().setKey(KEY).setPresent(true))));
        assertAllReceived("deletes", "changes nothing");
    }

    @Test
    void aLongMessageArrivesWholeOrNotAtAllAndIsNotLogged() {
        long lastIndex = cluster.node(leader).raft().log().lastIndex();
        String text = "0123456".repeat(100_000);
        List<ClientRequest> parts = new ArrayList<>(parts(message(text)));
        assertThat(parts).allMatch(part -> part.getSerializedSize() < Limits.clientFrameBytesMax(0));
        await(nodes.send(leader, parts));
        parts.remove(1);
        assertThat(await(nodes.send(leader, parts)).getOutcome()).isEqualTo(Outcome.BUSY);
        assertAllReceived(text);
        assertThat(cluster.node(leader).raft().log().lastIndex()).isEqualTo(lastIndex);
    }

    @Test
    void aClientCannotForgeANotification() {
        PublishRequest.Builder forged = message("k");
        forged.getMessagesBuilder(0).setChannel(ByteString.copyFromUtf8("__keyevent@0__:del"));
        assertThat(call(leader, forged).getOutcome()).isEqualTo(Outcome.INVALID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostMessageDisconnectsOnlyTheSubscribersOfTheNodeThatMissedIt(boolean anotherFollows) {
        nodes.isLost = note -> note.to() == third
                && note.content().getOrdered().getMessagesCount() > 0
                && note.content().getOrdered().getSequence() == 1;
        List<ClientReply> lost = send(leader, message("lost"));
        if (anotherFollows) {
            send(leader, message("later"));
        }
        assertThat(await(lost).getReceiversList()).containsExactly(2);
        assertReceived(third, false);
        assertThat(listeners.get(second).isConnected).isTrue();
    }

    @Test
    void aSilentNodeDelaysOnlyOnePublisherAndDisconnectsItsSubscribers() {
        nodes.isDelayed = note -> note.to() == third;
        call(leader, message("slow"));
        long beforeNanos = cluster.clock().nanoTime();
        assertThat(call(leader, message("fast")).getReceiversList()).containsExactly(2);
        CompletableFuture<?> query = nodes.pubSub(leader).ask(SubscriptionQuery.getDefaultInstance());
        cluster.await(query::isDone);
        // The bound allows for one heartbeat interval, but not for the 500 ms wait for a silent node.
        assertThat(cluster.clock().nanoTime() - beforeNanos).isLessThan(200_000_000);
        cluster.passMillis(10_000);
        assertReceived(third, false);
        assertReceived(second, true, "slow", "fast");
    }

    @Test
    void theRestartOfAFollowerDisconnectsNobodyElse() {
        nodes.kill(third);
        call(leader, message("down"));
        nodes.start(third);
        call(leader, message("up"));
        assertReceived(leader, true, "down", "up");
        assertReceived(second, true, "down", "up");
    }

    @Test
    void aLeaderThatDiesAfterACommitDisconnectsAllSubscribers() {
        nodes.isDelayed = note -> true;
        PublishRequest.Builder committed = write("committed");
        send(leader, committed);
        cluster.passMillis(1);
        nodes.kill(leader);
        nodes.isDelayed = note -> false;
        cluster.passMillis(1);
        assertReceived(third, false);

        Listener withoutLeader = nodes.subscribe(third);
        ClientReply retry = call(cluster.leader(), committed);
        call(cluster.leader(), message("later"));
        assertThat(retry.getTransaction().getHeld()).isTrue();
        assertThat(retry.getReceiversList()).isEmpty();
        assertThat(withoutLeader.messages).isEmpty();
        assertThat(withoutLeader.isConnected).isFalse();
    }

    @Test
    void aLeadershipTransferKeepsAllSubscribersEvenIfTheNewLeadersMessageArrivesFirst() {
        nodes.isDelayed = note -> note.from() == leader && note.to() == third;
        send(leader, write("old"));
        cluster.passMillis(1);
        transferAndWait(leader, second);
        List<ClientReply> next = send(second, write("new"));
        cluster.passMillis(1);
        assertReceived(third, true);
        nodes.isDelayed = note -> false;
        await(next);
        nodes.kill(leader);
        cluster.passMillis(10_000);
        assertAllReceived("old", "new");
        assertThat(nodes.memory.usedBytes()).isZero();
    }

    @Test
    void aLeadershipTransferDeliversAllPendingMessages() {
        String text = "x".repeat(1 << 20);
        PublishRequest.Builder many = write(text);
        IntStream.range(1, 16).forEach(i -> many.addMessages(many.getMessages(0)));
        List<ClientReply> replies = send(leader, many);
        cluster.await(() -> !listeners.get(leader).messages.isEmpty());
        transferAndWait(leader, second);
        assertThat(await(replies).getReceiversList()).hasSize(16).containsOnly(3);
    }

    @Test
    void aNodeThatMissedAWholeTermDisconnectsItsSubscribers() {
        nodes.isLost = note -> note.from() == second && note.to() == third;
        transferAndWait(leader, second);
        send(second, message("missed"));
        cluster.passMillis(1);
        transferAndWait(second, leader);
        call(leader, message("later"));
        assertReceived(third, false);
        assertReceived(second, true, "missed", "later");
    }

    @Test
    void aLeaderThatStepsDownWithAWriteOfUnknownOutcomeDisconnectsAllSubscribers() {
        // Heartbeats pass at first, so that a majority confirms the message which waits behind the write.
        cluster.filter((from, to, message) -> !(message instanceof Message.AppendEntry append)
                || append.entries().isEmpty());
        List<ClientReply> unknown = send(leader, write("may commit later"));
        List<ClientReply> behind = send(leader, message("waits beyond the lease"));
        cluster.passMillis(100);
        cluster.filter((from, to, message) -> to != leader);
        assertThat(await(behind).getOutcome()).isEqualTo(Outcome.NOT_LEADER);
        assertThat(await(unknown).getOutcome()).isEqualTo(Outcome.UNKNOWN);
        cluster.passMillis(1);
        IntStream.range(0, 3).forEach(node -> assertReceived(node, false));
    }

    @Test
    void aLeaderPublishesNothingBeforeItsFirstCommit() {
        long term = cluster.node(leader).raft().currentTerm();
        List<Long> terms = new ArrayList<>();
        nodes.isLost = note -> !terms.add(note.content().getOrdered().getTerm());
        cluster.filter((from, to, message) -> to != second
                || cluster.node(second).raft().role() != Role.LEADER
                || !(message instanceof Message.AppendEntryReply));
        transfer(leader, second);
        cluster.await(() -> cluster.node(second).raft().role() == Role.LEADER);
        List<ClientReply> replies = send(second, message("without a lease"));
        cluster.passMillis(1);
        assertThat(replies).as("it waits for a majority").isEmpty();
        assertThat(await(replies).getOutcome()).isNotEqualTo(Outcome.DONE);
        assertThat(terms).doesNotContain(term + 1);
        assertThat(listeners).allMatch(listener -> listener.messages.isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void noSubscriberSeesAGapThroughRandomFaults(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Listener> all = new ArrayList<>(listeners);
        List<PublishRequest.Builder> requests = new ArrayList<>();
        for (int round = 0; round < 300; round++) {
            requests.add(write(Integer.toString(round)));
            send(random.nextInt(4) == 0 ? random.nextInt(3) : cluster.leader(), requests.get(round));
            int[] turns = {random.nextInt(8)};
            cluster.await(() -> turns[0]-- == 0);
            injectFault(random);
            all.add(nodes.subscribe(random.nextInt(3)));
        }
        heal();
        cluster.passMillis(5000);

        // A retry reveals whether the first attempt was committed, and at which index.
        Map<Long, String> byIndex = new TreeMap<>();
        for (PublishRequest.Builder request : requests) {
            ClientReply retry = cluster.ask(ClientRequest.newBuilder().setTransaction(request.getTransaction()));
            assertThat(retry.getOutcome()).isEqualTo(Outcome.DONE);
            if (retry.getTransaction().getTimeMillis() == 0) {
                byIndex.put(retry.getIndex(), request.getMessages(0).getText().toStringUtf8());
            }
        }
        List<String> committed = List.copyOf(byIndex.values());
        assertThat(all)
                .filteredOn(listener -> listener.messages.size() > 1)
                .hasSizeGreaterThan(100)
                .allSatisfy(listener -> assertThat(committed).containsSequence(listener.messages));
    }

    private void injectFault(SplittableRandom random) {
        int node = random.nextInt(3);
        switch (random.nextInt(40)) {
            case 0 -> {
                heal();
                nodes.kill(node);
                nodes.start(node);
            }
            case 1 -> cluster.filter((from, to, message) -> to != node);
            case 2 -> nodes.isLost = note -> note.to() == node;
            case 3, 4 -> nodes.isDelayed = note -> note.from() == node;
            case 5, 6, 7 -> transfer(cluster.leader(), node);
            case 8, 9, 10, 11, 12, 13 -> heal();
            case 14, 15, 16, 17, 18 -> cluster.passMillis(random.nextInt(800));
            default -> {}
        }
    }

    private void heal() {
        cluster.filter((from, to, message) -> true);
        nodes.isLost = note -> false;
        nodes.isDelayed = note -> false;
    }
}
