package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.cluster.FoundingClaims;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerRepairs;
import io.tenure.cluster.PeerSender;
import io.tenure.cluster.RepairMessage;
import io.tenure.config.Settings;
import io.tenure.gateway.ClientQueues;
import io.tenure.gateway.ClientRing;
import io.tenure.gateway.PauseCheck;
import io.tenure.gateway.Write;
import io.tenure.kv.store.Applier;
import io.tenure.kv.store.HashJob;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.txn.LeaseEnding;
import io.tenure.model.ApplyBatch;
import io.tenure.model.CopyMark;
import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.model.status.PlacementState;
import io.tenure.model.status.Published;
import io.tenure.model.status.RenewalCounts;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Event;
import io.tenure.raft.FoundingClaim;
import io.tenure.raft.HardState;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Outcome;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Persist;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftLog;
import io.tenure.raft.RaftView;
import io.tenure.raft.Recovered;
import io.tenure.raft.TimeReading;
import io.tenure.replica.check.CheckFindings;
import io.tenure.replica.check.ConsistencyCheck;
import io.tenure.replica.dump.NodeListener;
import io.tenure.replica.members.FormatConversion;
import io.tenure.replica.members.FoundingAgreement;
import io.tenure.replica.members.MemberPublisher;
import io.tenure.replica.members.MemberRequests;
import io.tenure.replica.placement.ConfirmingNodes;
import io.tenure.replica.placement.LeaderPlacement;
import io.tenure.replica.users.UserLines;
import io.tenure.replica.users.UserRequests;
import io.tenure.replica.write.ClientRequests;
import io.tenure.replica.write.PendingRequests;
import io.tenure.replica.write.ReplicaState;
import io.tenure.replica.write.SessionIssuer;
import io.tenure.security.SessionIds;
import io.tenure.security.Users;
import io.tenure.stage.Inbox;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.wal.JournalFixture;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RaftAgentTest {
    private static final String SETTINGS = """
            nodeId: 0
            clusterId: test
            members:
              - {id: 0, peer: "127.0.0.1:1", client: "127.0.0.1:2"}
              - {id: 1, peer: "127.0.0.1:3", client: "127.0.0.1:4"}
              - {id: 2, peer: "127.0.0.1:5", client: "127.0.0.1:6"}
            """;

    private final PeerInbox peers = new PeerInbox(List.of(1, 2), 16, () -> {});
    private final LogQueues log = new LogQueues(new Wakeups(), new AtomicLong(), TimeReading.ZERO);
    private final Inbox<Persist> journal = log.persists;
    private final PeerRepairs repairs = log.repairs;
    private final AtomicLong persistedSeq = log.persistedSeq;
    private final ClientRing clients = new ClientRing(1 << 16, 1 << 20);
    private final Inbox<ApplyBatch> applier = new Inbox<>(16, () -> {});
    private final Inbox<Response> replies = new Inbox<>(RaftQueues.RESPONSES_MAX, () -> {});
    private final List<PeerMessage> sent = new ArrayList<>();
    private final List<Integer> reconnected = new ArrayList<>();
    private final AtomicLong clock = new AtomicLong();
    private final StateMachine store = new StateMachine();
    private final RaftAgent agent = agent();

    /**
     * A follower can learn of a commit while its files still hold older entries at those indexes. A repairing peer is
     * served from the files, and must not be sent those entries as committed.
     */
    @Test
    void aRepairingPeerIsOfferedOnlyCommittedEntriesThatAreSynced() {
        List<Entry> entries = List.of(LineEncoder.noOp(1), LineEncoder.set("x", "1", 0, 0, 1));
        peers.offer(1, new Message.AppendEntry(1, EntryId.NONE, entries, 2, 0, 0, 1));
        agent.doWork();
        assertThat(agent.core().view().commitIndex()).isEqualTo(2);
        assertThat(commitIndexOfferedForRepair()).isZero();

        journal.drain(persist -> persistedSeq.set(persist.seq()), 16);
        assertThat(persistedSeq).hasPositiveValue();
        agent.doWork();
        assertThat(commitIndexOfferedForRepair()).isEqualTo(2);
    }

    @Test
    void entriesOfAnotherFoundingAreDroppedWithTheirConnection() {
        Message.AppendEntry first = new Message.AppendEntry(1, EntryId.NONE, List.of(LineEncoder.noOp(1)), 1, 0, 0, 1);
        Message.AppendEntry second =
                new Message.AppendEntry(2, new EntryId(1, 1), List.of(LineEncoder.noOp(2)), 1, 0, 0, 1);
        peers.offer(1, first.with(new FoundingClaim(7, FoundingClaim.COMMITTED)));
        agent.doWork();
        peers.offer(2, second.with(new FoundingClaim(8, FoundingClaim.COMMITTED)));
        agent.doWork();
        assertThat(agent.core().view().log().lastIndex()).isOne();
        assertThat(reconnected).containsExactly(2);

        peers.offer(2, second);
        agent.doWork();
        assertThat(agent.core().view().log().lastIndex())
                .as("a missing ID matches any")
                .isEqualTo(2);
    }

    @Test
    void aLateReplyToAFinishedRepairIsDroppedButAnUnknownMessageIsABug() {
        peers.offer(2, new RepairMessage.Reply(0, 0, null, null, null));
        agent.doWork();
        peers.offer(2, new PeerMessage() {});
        assertThatThrownBy(agent::doWork).hasMessageStartingWith("unhandled message");
    }

    /** A flood from one peer must not cause an election. */
    @Test
    void aFloodFromOnePeerDoesNotBlockTheLeadersMessages() {
        PeerMessage flood = RepairMessage.Request.entries(1);
        int taken = 0;
        while (peers.offer(2, flood)) {
            taken++;
        }
        assertThat(taken).isPositive();

        assertThat(peers.offer(1, new Message.AppendEntry(1, EntryId.NONE, List.of(), 0, 0, 0, 1)))
                .isTrue();
        agent.doWork();

        assertThat(agent.core().view().leader()).isEqualTo(1);
    }

    /**
     * The session ID must be issued at once. Later, the term may have changed, and the new leader could issue the same
     * ID.
     */
    @Test
    void aSessionIsOpenedAtOnceEvenIfTheAppliersQueueIsFull() {
        lead();
        clients.offerOpenSession(77, SessionIds.NO_USER);
        agent.doWork();
        ApplyBatch nothing = new ApplyBatch(0, 0, false, 1, null, List.of(), null, List.of(), List.of(), List.of());
        while (applier.hasRoom()) {
            applier.offer(nothing);
        }
        Message.AppendEntry round = (Message.AppendEntry) sent.get(sent.size() - 1);
        peers.offer(1, ack(round));
        agent.doWork();

        Reply reply = onlyReply();
        assertThat(reply.outcome()).isEqualTo(Outcome.DONE);
        assertThat(SessionIds.termOf(reply.session()))
                .isEqualTo(agent.core().view().currentTerm());
    }

    /**
     * Otherwise the leader would keep an unreplicated entry, and with that longer log deny its vote to every candidate.
     */
    @Test
    void aLeaderPausedBeyondItsLeaseStepsDownBeforeAcceptingWrites() {
        lead();
        clock.addAndGet(10_000_000_000L);
        Write write = new Write();
        write.begin(Operation.SET, 1, 1, 1);
        clients.offerWrite(77, write, Users.ANY_VERSION);
        agent.doWork();

        assertThat(onlyReply().outcome()).isEqualTo(Outcome.NOT_LEADER);
        assertThat(agent.core().view().log().lastIndex()).isEqualTo(1);
    }

    /** Otherwise these keys would wait until all other expired keys are deleted. */
    @Test
    void expiredKeysWhoseDeletionWasRefusedAreRetriedFirst() {
        lead();
        store.startLoad();
        for (int key = 1000; key < 2000; key++) {
            store.load(KeyValue.stamp(KeyValue.of("k" + key, "v"), 1, 1));
        }
        store.finishLoad(1);
        List<String> lines = new ArrayList<>();
        Consumer<Input> step = input -> {
            if (input instanceof Input.Propose propose) {
                Entry line = propose.entries().entry(0);
                lines.add(new String(line.bytes(), line.offset(), "TXN DEL k1000".length(), StandardCharsets.UTF_8));
            } else {
                agent.core().step(clock.get(), input);
            }
        };
        PendingRequests pending = new PendingRequests(
                agent.core().view(), state(agent.core().view()).issuer(), response -> {});
        ClientRequests requests =
                new ClientRequests(state(agent.core().view()), 1024, 0, pending, new RenewalCounts(), clock::get, step);
        Runnable turn = () -> {
            requests.take(clock.addAndGet(10_000_000), clients, 1);
            agent.core().finishTurn();
        };

        for (int turns = 0; turns < 10 && lines.size() < 2; turns++) {
            turn.run();
        }
        requests.onRefused(Input.NO_TICKET, Outcome.BUSY);
        turn.run();

        assertThat(lines).containsExactly("TXN DEL k1000", "TXN DEL k1250", "TXN DEL k1000");
    }

    @Test
    void aConversionThatALeadershipTransferHasDroppedIsRetriedInTheSameTerm() {
        lead();
        new Applier(store, clock::get, applier, replies, new Inbox<>(2, () -> {}), new Silent())
                .apply(1, List.of(LineEncoder.noOp(0)));
        Raft core = agent.core();
        RaftView raft = core.view();
        FormatConversion conversion = state(raft).conversion();
        Consumer<Input> step = input -> core.step(clock.get(), input);

        step.accept(new Input.Transfer(Input.NO_TICKET, 1, Long.MAX_VALUE));
        conversion.proceed(step);
        assertThat(raft.log().lastIndex()).as("during the transfer").isOne();

        step.accept(new Input.LinkLost(1)); // This abandons the transfer.
        conversion.proceed(step);
        conversion.proceed(step);
        assertThat(LongStream.rangeClosed(2, raft.log().lastIndex()).mapToObj(raft.log()::entry))
                .map(JournalFixture::line)
                .containsExactly("FORMAT 2 0\n", "FORMAT 3 0\n", "FORMAT 4 0\n", "FORMAT 5 0\n", "FORMAT 6 0\n");
    }

    @Test
    void aLargeValueIsEncodedIncrementallyAndLaterWritesWaitForIt() {
        leadConvertedLog();
        offerSet(77, " ".repeat(1 << 20).getBytes(StandardCharsets.UTF_8));
        offerSet(78, new byte[] {'v'});
        agent.doWork();
        assertThat(agent.core().view().log().lastIndex()).isEqualTo(1);

        for (int turns = 0; agent.doWork() > 0; turns++) {
            assertThat(turns).isLessThan(100);
        }
        assertThat(agent.core().view().log().entry(2).length()).isEqualTo("SET k  0\n".length() + (2 << 20));
        assertThat(agent.core().view().log().entry(3).number()).isEqualTo(78);
    }

    @Test
    void aRetryInTheSameBatchAsItsWriteIsNotAppendedAgain() {
        lead();
        for (long number : new long[] {77, 77, 79, 78, 79, 78}) {
            offerSet(number, new byte[] {'v'});
        }
        agent.doWork();
        assertThat(agent.core()
                        .view()
                        .log()
                        .entries(2, agent.core().view().log().lastIndex()))
                .extracting(Entry::number)
                .containsExactly(77L, 79L, 78L);
    }

    @Test
    void aHalfEncodedWriteIsRefusedIfTheTermEnds() {
        leadConvertedLog();
        offerSet(77, " ".repeat(1 << 20).getBytes(StandardCharsets.UTF_8));
        agent.doWork();
        peers.offer(1, new Message.AppendEntry(1, new EntryId(1, 0), List.of(), 1, 0, 0, 1));
        agent.doWork();

        assertThat(onlyReply().outcome()).isEqualTo(Outcome.NOT_LEADER);
        assertThat(agent.core().view().log().lastIndex()).isEqualTo(1);
    }

    @Test
    void aRetryThatArrivesWhileItsTransactionIsHalfEvaluatedIsNotAppendedAgain() {
        beginLongTransaction();
        offerLongTransaction(78);
        for (int turns = 0; agent.doWork() > 0; turns++) {
            assertThat(turns).isLessThan(100);
        }
        assertThat(agent.core().view().log().lastIndex()).isEqualTo(2);
        assertThat(new String(agent.core().view().log().entry(2).bytes(), StandardCharsets.UTF_8))
                .isEqualTo("SET n 1 0\n");
        assertThat(replies.isEmpty()).as("nobody is refused").isTrue();
    }

    @Test
    void aHalfEvaluatedTransactionIsRefusedIfTheTermEnds() {
        beginLongTransaction();
        peers.offer(1, new Message.AppendEntry(1, new EntryId(1, 0), List.of(), 1, 0, 0, 1));
        assertThat(agent.doWork()).as("work left").isZero();

        assertThat(onlyReply().outcome()).isEqualTo(Outcome.NOT_LEADER);
        assertThat(agent.core().view().log().lastIndex()).isEqualTo(1);
    }

    private void beginLongTransaction() {
        lead();
        new Applier(store, clock::get, applier, replies, new Inbox<>(2, () -> {}), new Silent())
                .apply(1, List.of(Format.birth(0)));
        offerLongTransaction(77);
        assertThat(agent.doWork()).as("work left").isPositive();
        assertThat(agent.core().view().log().lastIndex()).isEqualTo(1);
    }

    /** The transaction increments a counter, and then reads more keys than one turn allows. */
    private void offerLongTransaction(long ticket) {
        KeyStep read = KeyStep.newBuilder()
                .setKind(StepKind.GET)
                .setKey(ByteString.copyFrom(new byte[4096]))
                .build();
        TransactionRequest.Builder transaction = TransactionRequest.newBuilder()
                .setSession(1)
                .setBirthIndex(1)
                .setNumber(1)
                .addSteps(KeyStep.newBuilder()
                        .setKind(StepKind.ADD)
                        .setKey(ByteString.copyFromUtf8("n"))
                        .setAmount(1))
                .addAllSteps(Collections.nCopies(999, read));
        assertThat(clients.offer(
                        ticket,
                        ClientRequest.newBuilder().setTransaction(transaction).build()))
                .isTrue();
    }

    private void offerSet(long ticket, byte[] value) {
        Write write = new Write();
        write.begin(Operation.SET, 1, 1, ticket);
        write.key().wrap(new byte[] {'k'});
        write.value().wrap(value);
        assertThat(clients.offerWrite(ticket, write, Users.ANY_VERSION)).isTrue();
    }

    private Reply onlyReply() {
        List<Response> responses = new ArrayList<>();
        replies.drain(responses::add, 16);
        assertThat(responses).hasSize(1);
        return (Reply) responses.get(0);
    }

    private void leadConvertedLog() {
        lead();
        store.loadHeader(
                new SnapshotHeader(EntryId.NONE, 0, 0, 0, 0, 0, ClusterState.NONE.with(StorageFormat.FROM_START)));
        store.finishLoad(1);
    }

    /** Elects this node with node 1's vote, and commits its first entry. */
    private void lead() {
        clock.set(10_000_000_000L);
        agent.doWork();
        peers.offer(1, new Message.RequestVoteReply(-1, true, true, 0, List.of()));
        agent.doWork();
        sync();
        peers.offer(1, new Message.RequestVoteReply(0, false, true, 0, List.of()));
        agent.doWork();
        sync();
        peers.offer(1, ack((Message.AppendEntry) sent.get(sent.size() - 1)));
        agent.doWork();
        assertThat(agent.core().view().commitIndex()).isEqualTo(1);
    }

    private void sync() {
        journal.drain(persist -> persistedSeq.set(persist.seq()), 16);
        agent.doWork();
    }

    private static Message.AppendEntryReply ack(Message.AppendEntry append) {
        long last = append.prev().index() + append.entries().size();
        return new Message.AppendEntryReply(append.term(), append.seq(), true, true, last, last, EntryId.NONE, false);
    }

    private long commitIndexOfferedForRepair() {
        peers.offer(2, RepairMessage.Request.entries(1));
        agent.doWork();
        List<PeerRepairs.Question> questions = new ArrayList<>();
        repairs.drainQuestions(questions::add);
        assertThat(questions).hasSize(1);
        return questions.get(0).commitIndex();
    }

    private RaftAgent agent() {
        Settings settings = Settings.parse("node0.yaml", SETTINGS);
        Raft core = new Raft(
                settings.toParameters(),
                new Recovered(HardState.INITIAL, 0, new RaftLog(), TimeReading.ZERO, null, null),
                LineEncoder.FOR_CORE,
                new SplittableRandom(1),
                0);
        RaftView raft = core.view();
        settings.peerIds().forEach(peer -> core.step(0, new Input.KnownEmpty(peer)));
        ClientQueues clientQueues = new ClientQueues(
                clients,
                () -> {},
                transfer -> false,
                replies,
                null,
                new Inbox<>(16, () -> {}),
                null,
                new Inbox<>(16, () -> {}),
                null);
        RaftQueues queues =
                new RaftQueues(peers, new RecordingSender(), new Inbox<>(16, () -> {}), clientQueues, log, applier);
        SnapshotSchedule snapshots = new SnapshotSchedule(1 << 30, 0, EntryId.NONE, 0, 0);
        ReplicaState state = state(raft);
        Published published = new Published();
        FormatConversion conversion = state.conversion();
        RaftAgent.Members members = new RaftAgent.Members(
                new AdminRequests(
                        raft,
                        new MemberRequests(
                                raft, conversion, settings, published.placement(), new SplittableRandom(1), id -> ""),
                        new UserRequests(raft, state.userLines(), conversion, clock::get, true),
                        new ConsistencyCheck(
                                settings,
                                raft,
                                store,
                                index -> new HashJob(index, job -> false),
                                new CheckFindings(0, clock::get),
                                new CopyMark(),
                                0)),
                new MemberPublisher(settings.self().asVoter(), published, queues.sender(), () -> {}),
                new LeaderPlacement(settings, new PlacementState(), queues.sender()),
                new ConfirmingNodes(settings, false, published),
                new FoundingAgreement(FoundingClaims.NONE, 1, () -> {}));
        RaftAgent.Observers observers = new RaftAgent.Observers(
                snapshots,
                published,
                new PauseCheck(clock::get, published, false, _ -> Hello.getDefaultInstance()),
                new Silent());
        return new RaftAgent(settings, core, state, members, observers, clock::get, queues);
    }

    private ReplicaState state(RaftView raft) {
        SessionTable sessions = new SessionTable(16, 16, Long.MAX_VALUE);
        FormatConversion conversion = new FormatConversion(raft, store);
        UserLines userLines = new UserLines(store, () -> Users.NONE, new Published(), 0);
        return new ReplicaState(
                raft,
                store,
                sessions,
                new SessionIssuer(new SplittableRandom(1)),
                userLines,
                conversion,
                LeaseEnding.KEY_BYTES_MAX);
    }

    /** Records the messages instead of delivering them. */
    private final class RecordingSender implements PeerSender {
        @Override
        public boolean send(int peer, PeerMessage message) {
            sent.add(message);
            return true;
        }

        @Override
        public void shutOut(int peer) {}

        @Override
        public void reconnect(int peer) {
            reconnected.add(peer);
        }

        @Override
        public void flush() {}
    }

    private static final class Silent implements NodeListener {
        @Override
        public void event(Event event) {}

        @Override
        public void rpcFailed(int peer) {}

        @Override
        public void applied(long firstIndex, List<Entry> entries, boolean leader) {}

        @Override
        public void received(String operation, String key, String value) {}
    }
}
