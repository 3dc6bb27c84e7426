package io.tenure.fuzz;

import io.tenure.raft.Configuration;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Output;
import io.tenure.raft.Parameters;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Persist;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftLog;
import io.tenure.raft.RaftView;
import io.tenure.raft.Recovered;
import io.tenure.raft.Role;
import io.tenure.raft.SnapshotChunk;
import io.tenure.raft.TimeReading;
import io.tenure.raft.Timing;
import io.tenure.raft.lease.ClockDrift;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.transport.peer.MalformedFrameException;
import io.tenure.transport.peer.PeerCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Pattern;

/**
 * The Raft core of node 1 in a cluster of three, with eight log entries, driven by a fuzzer.
 *
 * <p>Some well-formed messages could only come from a Byzantine peer (docs/guarantees.md, "Assumptions"), and may stop
 * the core with a known error. Any other exception is a bug, and so is an outgoing message that a peer would refuse.
 */
public final class CoreUnderFuzz {
    /** The ID of the fuzzed node. */
    public static final int SELF = 1;

    private static final long TERM = 3;
    private static final long TERM_MAX = Integer.MAX_VALUE - 64;
    private static final long COMMITTED = 5;
    private static final long MILLI = 1_000_000;
    private static final int ELECTION_STEPS_MAX = 20;

    private static final Pattern BYZANTINE_ERROR =
            Pattern.compile("leader \\d+ contradicts committed entry \\d+|node \\d+ leads term \\d+ too"
                    + "|truncation at \\d+ of committed \\d+");

    private final Raft core;
    private final RaftView raft;
    private final PeerCodec codec = new PeerCodec(SELF);
    private final Map<Long, Long> committedTerms = new HashMap<>();
    private final List<Output.DiskTask> diskTasks = new ArrayList<>();
    private final List<Output.Send> sent = new ArrayList<>();
    private long nowNanos = 1_000 * MILLI;
    private long term;
    private long committed;
    private boolean stopped;

    public CoreUnderFuzz() {
        RaftLog log = new RaftLog();
        log.append(LineEncoder.noOp(1));
        for (int i = 2; i <= 8; i++) {
            log.append(LineEncoder.set("k" + i, "v" + i, 7, i, i < 5 ? 1 : i < 7 ? 2 : TERM));
        }
        Parameters parameters = new Parameters(
                SELF,
                Configuration.ofVoters(List.of(0, 1, 2)),
                new Timing(50 * MILLI, 350, 400 * MILLI, 700 * MILLI),
                Parameters.TimingMode.OTHER,
                false,
                new ClockDrift(0.01),
                false,
                false,
                3000 * MILLI,
                1 << 20,
                8 << 20,
                64 << 20,
                64 << 20,
                1 << 20,
                10_000,
                Parameters.SENT_MAX);
        core = new Raft(
                parameters,
                new Recovered(
                        new HardState(TERM, HardState.NO_VOTE, 350), COMMITTED, log, TimeReading.ZERO, null, null),
                LineEncoder.FOR_CORE,
                RandomGeneratorFactory.of("L64X128MixRandom").create(1),
                nowNanos);
        raft = core.view();
        for (long index = 1; index <= COMMITTED; index++) {
            committedTerms.put(index, log.term(index));
        }
        committed = COMMITTED;
        term = raft.currentTerm();
    }

    /** Returns whether a Byzantine message has stopped the core. */
    public boolean isStopped() {
        return stopped;
    }

    public void receive(int from, PeerMessage message) {
        if (message instanceof Message ofCore) {
            step(new Input.Receive(from, ofCore));
        }
    }

    /** Advances the clock by {@code millis} or to the core's next timer, whichever comes first. */
    public void pass(int millis) {
        nowNanos = Math.max(nowNanos, Math.min(raft.wakeAtNanos(), nowNanos + millis * MILLI)) + 1;
        step(new Input.Tick());
    }

    /** Proposes a client's write, if this node is the leader. */
    public void propose() {
        if (raft.role() == Role.LEADER) {
            step(new Input.Propose(1, LineEncoder.set("k", "v", 9, 1, raft.currentTerm())));
            step(new Input.Offer(raft.log().lastIndex()));
        }
    }

    /** Reports that the connection to a peer was lost. */
    public void lose(int peer) {
        step(new Input.LinkLost(peer));
    }

    /** Reports that a peer refuses connections. */
    public void hint(int peer) {
        step(new Input.PeerGone(peer));
    }

    /** Reports that a peer is connected again. */
    public void link(int peer) {
        step(new Input.LinkUp(peer));
    }

    /** Requests a leadership transfer. */
    public void transfer(int target) {
        step(new Input.Transfer(2, target, Long.MAX_VALUE));
    }

    /** Completes all pending log writes. */
    public void persist() {
        long seq = 0;
        for (Persist next = core.takePersist(); next != null; next = core.takePersist()) {
            seq = next.seq();
        }
        if (seq > 0) {
            step(new Input.Persisted(seq));
        }
    }

    /** Completes or fails the pending log reads and snapshot tasks. */
    public void answerDisk(Choices choices) {
        for (Output.DiskTask task : List.copyOf(diskTasks)) {
            if (task instanceof Output.StoreChunk store) {
                SnapshotChunk chunk = store.chunk();
                step(new Input.ChunkStored(chunk.last(), chunk.offset() + chunk.bytes().length, choices.flip()));
            } else if (task instanceof Output.SnapshotFetch fetch) {
                boolean found = choices.flip() && raft.log().base().index() > 0;
                step(new Input.SnapshotFetched(
                        fetch.peer(),
                        found ? new SnapshotChunk(raft.log().base(), 100, fetch.offset(), new byte[10]) : null));
            } else if (task instanceof Output.Fetch fetch) {
                step(new Input.Fetched(fetch.peer(), fetch.firstIndex(), List.of()));
            }
        }
        diskTasks.clear();
    }

    /** Makes this node the leader by granting it all votes. */
    public void elect() {
        for (int i = 0; i < ELECTION_STEPS_MAX && raft.role() != Role.LEADER && !stopped; i++) {
            sent.clear();
            nowNanos = Math.max(nowNanos, raft.wakeAtNanos());
            step(new Input.Tick());
            persist();
            for (Output.Send send : List.copyOf(sent)) {
                if (send.message() instanceof Message.RequestVote request && !stopped) {
                    long voterTerm = request.preVote() ? raft.currentTerm() : request.term();
                    receive(
                            send.to(),
                            new Message.RequestVoteReply(
                                    voterTerm, request.preVote(), true, request.term(), List.of()));
                    persist();
                }
            }
        }
    }

    /** Describes the state that a malformed frame must not change. */
    public String state() {
        return raft.role() + " of term " + raft.currentTerm() + ", vote " + raft.votedFor() + ", log up to "
                + raft.log().last() + ", committed " + raft.commitIndex() + ", leader " + raft.leader();
    }

    private void step(Input input) {
        if (stopped) {
            return;
        }
        try {
            core.step(nowNanos, input);
            Output output = core.finishTurn();
            // Only a forged message can raise the term this high, where further elections would overflow it.
            stopped = raft.currentTerm() > TERM_MAX;
            if (!stopped) {
                check(output);
            }
        } catch (IllegalStateException e) {
            if (!BYZANTINE_ERROR.matcher(String.valueOf(e.getMessage())).matches()) {
                throw e;
            }
            stopped = true;
        }
    }

    private void check(Output output) {
        for (Output.Send send : output.messages()) {
            sent.add(send);
            requireAcceptable(send);
        }
        diskTasks.addAll(output.diskTasks());
        core.takeTruncation();
        require(raft.currentTerm() >= term, "the term went back");
        term = raft.currentTerm();
        require(raft.commitIndex() >= committed, "the commit index went back");
        committed = raft.commitIndex();
        require(committed <= raft.log().lastIndex(), "committed beyond the log");
        EntryId base = raft.log().base();
        long previous = base.term();
        for (long index = base.index() + 1; index <= committed; index++) {
            long entryTerm = raft.log().term(index);
            require(entryTerm >= previous, "terms go back in the log");
            previous = entryTerm;
            Long before = committedTerms.putIfAbsent(index, entryTerm);
            require(before == null || before == entryTerm, "a committed entry changed");
        }
    }

    private void requireAcceptable(Output.Send send) {
        try {
            Message read = (Message) new PeerCodec(send.to()).decode(SELF, codec.encode(send.message()));
            require(read.term() == send.message().term(), "a message changed on its way");
        } catch (MalformedFrameException e) {
            throw new AssertionError("node " + send.to() + " would refuse " + send.message(), e);
        }
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message + ": " + state());
        }
    }
}
