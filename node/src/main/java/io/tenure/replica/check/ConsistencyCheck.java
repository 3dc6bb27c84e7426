package io.tenure.replica.check;

import io.tenure.cluster.CheckMessage;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.kv.store.HashJob;
import io.tenure.model.CopyMark;
import io.tenure.model.StoreReader;
import io.tenure.model.request.Response;
import io.tenure.protocol.proto.CheckFrame;
import io.tenure.protocol.proto.CheckReply;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.MemberCheck;
import io.tenure.protocol.proto.StateHash;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Hashes this member's data when the leader asks, and records the result of the comparison. On the leader, it also runs
 * a {@link CheckCoordinator}. It never changes Raft state, and relies on heartbeats instead of a timer. Confined to the
 * Raft agent's thread.
 */
public final class ConsistencyCheck {
    private static final long POLL_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    /**
     * The most checks that a node requests after startup, or for a copy. Without a limit, a node that cannot hash its
     * data would keep all others hashing.
     */
    private static final int ATTEMPTS_MAX = 3;

    private record Outgoing(int to, CheckFrame frame) {}

    private record Copy(long index, List<Integer> members) {}

    private final int self;
    private final long everyNanos;
    private final RaftView raft;
    private final StoreReader store;
    private final LongFunction<HashJob> hashAt;
    private final CheckFindings findings;
    private final CopyMark copyMark;
    private final List<Outgoing> outbox = new ArrayList<>();

    private final CompletableFuture<Long> outvoted = new CompletableFuture<>();

    /** The last result that this member has received, from the leader of any term; or null. */
    private CheckFrame lastResult;

    private boolean isOutvoted;

    /** The copy for which this member has last asked for a check, and the members at that time. */
    private Copy askedFor;

    private long now;
    private long polledNanos;
    private long checkedNanos;
    private int attemptsLeft;
    /** The term to which {@link #jobNumber} and {@link #resultNumber} belong. */
    private long term = -1;

    private long jobNumber;
    private long resultNumber;
    /** The latest hash computation; null until the leader of this term has asked for one. */
    private HashJob job;

    private int askedBy;
    private HashJob.State reported;
    /** The leader's side of the check; null unless this node leads. */
    private CheckCoordinator coordinator;

    public ConsistencyCheck(
            Settings settings,
            RaftView raft,
            StoreReader store,
            LongFunction<HashJob> hashAt,
            CheckFindings findings,
            CopyMark copyMark,
            long startNanos) {
        this.self = settings.nodeId();
        this.everyNanos = TimeUnit.MILLISECONDS.toNanos(settings.check().everyMillis());
        this.raft = raft;
        this.store = store;
        this.hashAt = hashAt;
        this.findings = findings;
        this.copyMark = copyMark;
        now = startNanos;
        checkedNanos = startNanos;
        polledNanos = startNanos;
        attemptsLeft = ATTEMPTS_MAX;
    }

    /** Serves {@code kv check}. This node must be the leader. */
    public Response serve(long ticket, CheckRequest request) {
        followCore();
        // A leader that its own check has outvoted stops before its client has the result.
        boolean hasResult = lastResult != null
                && request.getTerm() != term
                && request.getTerm() == lastResult.getTerm()
                && request.getNumber() > 0
                && request.getNumber() <= lastResult.getNumber();
        CheckReply served = hasResult
                ? CheckReply.newBuilder()
                        .setNext(request)
                        .setResult(lastResult.getResult())
                        .build()
                : coordinator.serve(request);
        ClientReply reply = ClientReply.newBuilder().setCheck(served).build();
        return new Response.Administered(ticket, term, reply.toByteArray());
    }

    /**
     * Completes with the index of a check, once a majority that can continue without this member has other data. The
     * replica must then be closed, and its data must not be used again.
     */
    public CompletableFuture<Long> outvoted() {
        return outvoted;
    }

    /** Handles a peer's message about the check. Call it before the Raft core gets any message that arrived later. */
    public void receive(long nowNanos, int from, CheckFrame frame) {
        now = nowNanos;
        followCore();
        if (frame.getTerm() != term) {
            return;
        }
        if (frame.hasHashAtIndex()) {
            onHashRequest(from, frame);
        } else if (frame.hasResult()) {
            onResult(frame);
        } else if (frame.hasHash() && coordinator != null) {
            coordinator.onHash(from, frame.getNumber(), frame.getHash());
        } else if (frame.hasWantedAtIndex() && coordinator != null && everyNanos > 0) {
            coordinator.onWanted(from, frame.getWantedAtIndex());
        }
    }

    /**
     * Advances the check. Call it once per turn, before the core's messages are sent and its committed entries go to
     * the applier.
     */
    public void turn(long nowNanos, PeerSender sender) {
        now = nowNanos;
        followCore();
        if (isOutvoted) { // The previous turn has sent the result to the other members.
            outvoted.complete(lastResult.getResult().getIndex());
        }
        if (job != null && job.state() != reported) {
            report();
        }
        if (now - polledNanos >= Math.min(POLL_NANOS_MAX, raft.timing().electionTimeoutMaxNanos())) {
            polledNanos = now;
            poll();
        }
        if (coordinator != null) {
            coordinator.turn();
        }
        for (int i = 0; i < outbox.size(); i++) { // The list can grow, because this node responds to its own messages.
            Outgoing next = outbox.get(i);
            if (next.to == self) {
                receive(now, self, next.frame);
            } else {
                sender.send(next.to, new CheckMessage(next.frame));
            }
        }
        outbox.clear();
    }

    private void followCore() {
        if (term != raft.currentTerm()) {
            term = raft.currentTerm();
            replaceJob(0, null);
            resultNumber = 0;
            polledNanos = now; // Postpone the next poll, so that a new leader serves its waiting clients first.
        }
        if (raft.role() != Role.LEADER) {
            coordinator = null;
        } else if (coordinator == null || coordinator.term != term) {
            coordinator = new CheckCoordinator(raft, this::send);
        }
    }

    private void poll() {
        boolean isAutomatic = everyNanos > 0 && raft.configuration().ids().size() > 1;
        long appliedIndex = store.appliedIndex();
        if (coordinator != null && raft.configuration().ids().size() == 1) {
            attemptsLeft = 0; // Nobody can be compared with this node, and a new member asks once it has caught up.
        }
        askAgainIfCopied();
        if (isAutomatic && attemptsLeft > 0 && raft.leader() != Raft.NO_LEADER && appliedIndex > 0) {
            send(
                    raft.leader(),
                    CheckFrame.newBuilder()
                            .setTerm(term)
                            .setWantedAtIndex(appliedIndex)
                            .build());
        }
        if (coordinator != null) {
            coordinator.poll(isAutomatic && now - checkedNanos >= everyNanos);
        }
    }

    /**
     * Copies keep the others from outvoting a wrong member, so each asks for a check at once. It asks again after a
     * change of members, because a dead member that it has replaced made the first check incomplete.
     */
    private void askAgainIfCopied() {
        if (copyMark.isSet()) {
            Copy copy = new Copy(
                    copyMark.copiedIndex(), List.copyOf(raft.configuration().ids()));
            if (!copy.equals(askedFor)) {
                askedFor = copy;
                attemptsLeft = ATTEMPTS_MAX;
            }
        }
    }

    private void onHashRequest(int from, CheckFrame request) {
        if (request.getNumber() > jobNumber) {
            askedBy = from;
            replaceJob(request.getNumber(), hashAt.apply(request.getHashAtIndex()));
        }
        reported = null; // Each request gets a response, which shows the leader that this node is alive.
    }

    private void replaceJob(long number, HashJob next) {
        if (job != null) {
            job.cancel();
        }
        jobNumber = number;
        job = next;
    }

    private void report() {
        reported = job.state();
        StateHash.Builder hash = StateHash.newBuilder()
                .setVersion(HashJob.VERSION)
                .setIsCopy(copyMark.isSet() || raft.isRejoining())
                .setState(
                        switch (reported) {
                            case WAITING -> StateHash.State.WAITING;
                            case HASHING -> StateHash.State.HASHING;
                            case HASHED -> StateHash.State.HASHED;
                            case MISSED -> StateHash.State.MISSED;
                            case SHORT_OF_MEMORY -> StateHash.State.SHORT_OF_MEMORY;
                        });
        if (reported == HashJob.State.HASHED) {
            hash.setHash(job.hash()).setKeys(job.keys()).setExpiringKeys(job.expiringKeys());
        }
        if (askedBy == self && coordinator != null) {
            coordinator.onHash(self, jobNumber, hash.build()); // A direct call lets the check end in this turn.
        } else {
            send(
                    askedBy,
                    CheckFrame.newBuilder()
                            .setTerm(term)
                            .setNumber(jobNumber)
                            .setHash(hash)
                            .build());
        }
    }

    private void onResult(CheckFrame frame) {
        // Ignore a repeated result. And if this process has not hashed for the check, the result may be about the data
        // that it had before a restart.
        if (frame.getNumber() <= resultNumber || frame.getNumber() > jobNumber) {
            return;
        }
        resultNumber = frame.getNumber();
        checkedNanos = now;
        findings.add(now, frame.getResult());
        if (!isOutvoted) {
            lastResult = frame;
            isOutvoted = findings.members(MemberCheck.State.DIFFERENT).contains(self)
                    && !frame.getResult().getUndecided();
        }
        if (findings.members(MemberCheck.State.EQUAL).size()
                == frame.getResult().getMembersCount()) {
            copyMark.onAllEqual(frame.getResult().getIndex());
        }
        if (!findings.members(MemberCheck.State.NOT_CHECKED).contains(self)) {
            attemptsLeft = 0;
        } else if (attemptsLeft > 0 && job.state() != HashJob.State.WAITING) {
            attemptsLeft--;
        }
    }

    private void send(int to, CheckFrame frame) {
        outbox.add(new Outgoing(to, frame));
    }
}
