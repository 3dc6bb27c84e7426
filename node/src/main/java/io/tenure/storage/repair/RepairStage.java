package io.tenure.storage.repair;

import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.cluster.RepairMessage;
import io.tenure.raft.EntryId;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.SnapshotChunk;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the data that a corrupt data directory lacks from one peer after another. The Raft core does not run
 * meanwhile, so the node cannot vote, promise or acknowledge as if the corrupt entries had never existed. It also
 * serves peers that are repairing, so that an intact copy of an entry is found wherever it is.
 *
 * <p>One request is in flight at a time, with a timeout that adapts to the peer. A peer that helps is asked again, and
 * a snapshot transfer resumes after a lost response. The stage waits indefinitely for unreachable peers. If all peers
 * have responded and the repair cannot succeed ({@link RepairFeasibility}), it throws {@link StorageException}.
 */
public final class RepairStage implements Stage {
    private static final Logger LOGGER = LoggerFactory.getLogger(RepairStage.class);

    /** The pause between two rounds of requests to the peers. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long DISK_FULL_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARN_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * All peers must keep refusing for this long before the repair fails, because their own repairs may recover the
     * data.
     */
    private static final long HOPELESS_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int READ_BYTES = 256 << 10;
    private static final int MESSAGES_PER_TURN = 256;
    private static final int ROUNDS_BEFORE_SNAPSHOT = 5;

    /**
     * The rounds of requests after which a snapshot is requested, if the peers' entries cannot be verified as the
     * originals.
     */
    private static final int REFUSED_ROUNDS_BEFORE_SNAPSHOT = 25;

    /** After this many unanswered requests for one chunk, the snapshot transfer restarts with another peer. */
    private static final int CHUNK_REQUESTS_MAX = 6;

    private static final int PROBLEMS_LOGGED_MAX = 3;

    private final Repair repair;
    private final RepairMembers members;
    private final VoterSurvey survey;
    private final List<RepairPeer> peers = new ArrayList<>();
    private final Clock clock;
    private final PeerInbox inbox;
    private final PeerSender sender;
    private final Runnable done;

    /** The position in {@link #peers} of the peer that is being asked. */
    private int current;

    /** The number of rounds through all peers since the last progress. */
    private int rounds;

    private long askAtNanos;
    private long warnAgainNanos;
    private long hopelessSinceNanos = NEVER;

    /** The snapshot that the current peer is sending, or {@link EntryId#NONE}. */
    private EntryId snapshot = EntryId.NONE;

    private long snapshotOffset;
    private boolean reportedFull;
    private boolean finished;

    /** {@code done} runs on the stage's thread once the repair is complete and the directory is unlocked. */
    public RepairStage(
            Repair repair, RepairMembers members, Clock clock, PeerInbox inbox, PeerSender sender, Runnable done) {
        this.repair = repair;
        this.members = members;
        this.survey = members.newSurvey();
        members.others().forEach(id -> peers.add(new RepairPeer(id)));
        this.clock = clock;
        this.inbox = inbox;
        this.sender = sender;
        this.done = done;
        this.askAtNanos = clock.nanoTime();
        this.warnAgainNanos = askAtNanos;
    }

    @Override
    public String roleName() {
        return "repair";
    }

    @Override
    public long wakeAtNanos() {
        if (finished) {
            return NEVER;
        }
        return repair.isWaitingForSpace() ? askAtNanos : Math.min(nextNanos(), warnAgainNanos);
    }

    /** Returns when the current request times out, or when the next one is due. */
    private long nextNanos() {
        return isAsking() ? peers.get(current).dueNanos() : askAtNanos;
    }

    private boolean isAsking() {
        return !peers.isEmpty() && peers.get(current).isWaiting();
    }

    @Override
    public int doWork() {
        if (finished) {
            return 0;
        }
        members.requireNotRemoved();
        inbox.drain(this::onMessage, MESSAGES_PER_TURN);
        if (repair.isDone()) {
            finished = true;
            repair.close();
            LOGGER.info("all corrupt data is repaired");
            done.run();
            return 0;
        }
        long now = clock.nanoTime();
        if (repair.isWaitingForSpace()) {
            awaitSpace(now);
        } else {
            advance(now);
        }
        sender.flush();
        return inbox.isEmpty() && !repair.isDone() ? 0 : 1;
    }

    @Override
    public void onClose() {
        if (!finished) {
            repair.close();
        }
    }

    private void advance(long now) {
        if (now - warnAgainNanos >= 0) {
            warnAgainNanos = now + WARN_AGAIN_NANOS;
            LOGGER.warn(
                    "this node is repairing its files from its peers, and serves"
                            + " no requests until it is done: {}. It needs {}; {}",
                    problems(),
                    feasibility().wanted(),
                    feasibility().responses());
        }
        if (isAsking() && now - nextNanos() >= 0) {
            peers.get(current).onTimeout();
            onUnanswered(now, now);
        }
        if (!isAsking() && now - askAtNanos >= 0) {
            ask(now);
        }
        if (!repair.isDone()) {
            stopIfHopeless(now);
        }
    }

    /**
     * Retries a step that failed on a full disk periodically, because another process may free disk space. Waiting
     * loses no data.
     */
    private void awaitSpace(long now) {
        if (!reportedFull) {
            reportedFull = true;
            askAtNanos = now + DISK_FULL_PAUSE_NANOS;
            LOGGER.warn("the repair is waiting for free disk space");
        } else if (now - askAtNanos >= 0) {
            askAtNanos = now + DISK_FULL_PAUSE_NANOS;
            reportedFull = !repair.retry();
            if (!reportedFull) {
                LOGGER.info("the disk has free space again; the repair continues");
                askAtNanos = now;
            }
        }
    }

    private void ask(long now) {
        if (peers.isEmpty()) {
            askAtNanos = now + PAUSE_NANOS;
            return;
        }
        RepairPeer peer = peers.get(current);
        if (areGone() && repair.dropCovered()) {
            LOGGER.info("dropped the oldest log segments: one is corrupt and no peer"
                    + " has its entries, but the snapshot covers them");
            onProgress(peer, now);
        } else if (sender.send(peer.id, request(need()))) {
            peer.onAsked(now);
        } else {
            peer.onUnreachable(now);
            onUnanswered(now, now + peer.timeoutNanos());
        }
    }

    /**
     * Retries a snapshot chunk with the same peer, to keep the earlier chunks. Any other request goes to the next peer.
     */
    private void onUnanswered(long now, long againNanos) {
        boolean again = !snapshot.equals(EntryId.NONE) && peers.get(current).unanswered() < CHUNK_REQUESTS_MAX;
        if (again) {
            askAtNanos = againNanos;
        } else {
            askNextPeer(now);
        }
    }

    private void askNextPeer(long now) {
        endTransfer();
        askAtNanos = now;
        current++;
        if (current == peers.size()) {
            current = 0;
            rounds++;
            peers.forEach(RepairPeer::clearIntact);
            askAtNanos = now + PAUSE_NANOS;
        }
    }

    /** Whether probably no peer can provide the entries. Unreachable peers get several rounds to respond first. */
    private boolean areGone() {
        long lacking = peers.stream().filter(RepairPeer::lacksEntries).count();
        boolean areRefused = peers.stream().allMatch(peer -> peer.refusal() != null);
        return lacking == peers.size()
                || (lacking > 0 && rounds >= ROUNDS_BEFORE_SNAPSHOT)
                || (areRefused && rounds >= REFUSED_ROUNDS_BEFORE_SNAPSHOT);
    }

    /**
     * Builds the next request. If no peer has the entries, it alternates between them and a snapshot, which would
     * replace the log.
     */
    private RepairMessage.Request request(MissingData need) {
        if (need instanceof MissingData.Majority majority) {
            RepairPeer peer = peers.get(current);
            long index = peer.indexToShow(majority.lastIndex());
            return RepairMessage.Request.entries(repair.needsSurvey() ? survey.indexToAsk(peer.id, index) : index);
        }
        boolean entriesAreDue = snapshot.equals(EntryId.NONE) && (!areGone() || rounds % 2 == 0);
        return need instanceof MissingData.Entries entries && entriesAreDue
                ? RepairMessage.Request.entries(peers.get(current).firstIndexToAsk(entries.firstIndex()))
                : new RepairMessage.Request(0, snapshot, snapshotOffset, repair.lowestSnapshotIndex());
    }

    /**
     * Returns what to request. While no peer provides a needed snapshot, every other round requests the missing entries
     * instead.
     */
    private MissingData need() {
        List<MissingData> needs = repair.needs();
        boolean entriesAreDue = snapshot.equals(EntryId.NONE) && rounds % 2 == 1;
        return needs.get(needs.get(0) instanceof MissingData.Snapshot && needs.size() > 1 && entriesAreDue ? 1 : 0);
    }

    private RepairFeasibility feasibility() {
        return new RepairFeasibility(need(), repair.lowestSnapshotIndex(), peers, members);
    }

    private void stopIfHopeless(long now) {
        RepairFeasibility feasibility = feasibility();
        if (!feasibility.isHopeless() || (repair.needsSurvey() && survey.mayElect())) {
            hopelessSinceNanos = NEVER;
        } else if (hopelessSinceNanos == NEVER) {
            hopelessSinceNanos = now;
        } else if (now - hopelessSinceNanos >= HOPELESS_NANOS
                && peers.stream().allMatch(peer -> peer.hasRefusedAfter(hopelessSinceNanos))) {
            throw new StorageException("Corrupt data: " + problems() + ". " + feasibility.reason()
                    + ". Nothing was truncated. To recover: restore an intact copy of the corrupt file" + whereTo()
                    + copiesHere()
                    + " (\"tenure rejoin\" does not help, because it fetches the entries from the same members.) If there is"
                    + " no intact copy, restore a backup, as docs/backup.md#restore-a-backup describes");
        }
    }

    /**
     * Returns the advice on which nodes to restore: a majority if the extent of the loss is unknown, and otherwise just
     * one.
     */
    private String whereTo() {
        return need() instanceof MissingData.Majority
                ? " on the members whose copy is corrupt, until a majority is intact, and restart those nodes."
                : " from a copy of the data directory, on this node or on another member whose copy is corrupt,"
                        + " and restart that node. The others repair themselves from it.";
    }

    /** Returns a hint for the operator about stray copies of the log, which a misconfigured logrotate may have left. */
    private String copiesHere() {
        try {
            List<String> copies = repair.source().copies();
            return copies.isEmpty()
                    ? ""
                    : " The data directory also contains " + String.join(", ", copies)
                            + ". If that is the log, rename it back.";
        } catch (IOException e) {
            LOGGER.warn("can't look for copies of the log", e);
            return "";
        }
    }

    private String problems() {
        List<String> problems = repair.problems();
        int reported = Math.min(PROBLEMS_LOGGED_MAX, problems.size());
        long more = repair.problemCount() - reported;
        return String.join("; ", problems.subList(0, reported)) + (more > 0 ? "; and " + more + " more" : "");
    }

    /** Updates the peers after a membership change. The current peer stays current, unless it was removed. */
    private void followMembers() {
        List<Integer> ids = members.others();
        RepairPeer asked = peers.isEmpty() ? null : peers.get(current);
        peers.removeIf(peer -> !ids.contains(peer.id));
        ids.stream()
                .filter(id -> peers.stream().noneMatch(peer -> peer.id == id))
                .toList()
                .forEach(id -> peers.add(new RepairPeer(id)));
        current = Math.max(0, peers.indexOf(asked));
        if (!peers.contains(asked)) {
            endTransfer();
        }
        sender.follow(members.view());
    }

    private void onMessage(int from, PeerMessage message) {
        boolean isNewer = message instanceof RepairMessage.Reply reply && members.onReport(reply.members());
        if (members.onHeard(from) || isNewer) {
            followMembers();
        }
        if (message instanceof RepairMessage.Request request) {
            serve(from, request);
        } else if (message instanceof RepairMessage.Reply reply) {
            peers.stream().filter(peer -> peer.id == from).forEach(peer -> onReply(peer, reply));
        }
    }

    private void serve(int peer, RepairMessage.Request request) {
        RepairSource source = repair.source();
        boolean ofLog = request.firstIndex() > 0;
        boolean isCorrupt = ofLog ? source.isCorrupt(request.firstIndex()) : source.isSnapshotCorrupt();
        // A node that waits for an intact majority sends valid data, but must not count towards such a majority.
        boolean waits = repair.needs().stream().anyMatch(MissingData.Majority.class::isInstance);
        RepairMessage.Copy copy = new RepairMessage.Copy(true, isCorrupt || waits, source.snapshotIndex());
        sender.send(
                peer,
                new RepairMessage.Reply(
                        source.term(),
                        source.committed(),
                        ofLog ? source.read(request.firstIndex(), READ_BYTES) : RepairMessage.Entries.NONE,
                        ofLog ? null : source.readSnapshot(peer, request.snapshot(), request.offset(), READ_BYTES),
                        copy));
    }

    private void onReply(RepairPeer peer, RepairMessage.Reply reply) {
        if (repair.isDone() || repair.isWaitingForSpace()) {
            return;
        }
        MissingData need = need();
        RepairMessage.Entries log = reply.log();
        if (log.firstIndex() == 0) {
            onSnapshotReply(peer, reply, need);
        } else if (need instanceof MissingData.Majority) {
            onHealthReply(peer, reply);
        } else if (need instanceof MissingData.Entries wanted
                && log.firstIndex() == peer.firstIndexToAsk(wanted.firstIndex())) {
            long now = clock.nanoTime();
            peer.onReply(now);
            if (repair.offer(log, reply.commitIndex())) {
                endTransfer();
                onProgress(peer, now);
            } else if (!repair.isWaitingForSpace()) {
                peer.onRefusal(reply, wanted.firstIndex(), now);
                onNoHelp(peer, now);
            }
        }
    }

    /**
     * Handles a response to the health check. The node discards its lost state only once a majority has shown that it
     * is intact.
     */
    private void onHealthReply(RepairPeer peer, RepairMessage.Reply reply) {
        long now = clock.nanoTime();
        peer.onReply(now);
        if (repair.needsSurvey() && members.othersLeadByNewest()) {
            repair.onOthersLead();
            onProgress(peer, now);
            return;
        }
        boolean isSurvey = repair.needsSurvey();
        if (isSurvey && survey.onReply(peer.id, reply)) {
            return;
        }
        peer.onRefusal(reply, reply.log().firstIndex(), now);
        peer.onHealthReply(reply);
        boolean isMajority =
                members.areQuorumWithoutSelf(id -> peers.stream().anyMatch(each -> each.id == id && each.isIntact()));
        if (isSurvey && isMajority) {
            repair.onOthersLead();
            onProgress(peer, now);
        } else if (isSurvey && survey.areOthersDependent(members.view().current())) {
            repair.onOthersDependent(members.reportedIndex());
            onProgress(peer, now);
        } else if (isMajority) {
            LOGGER.warn(
                    "a majority of the members is intact, so this node discards what it has lost ({}) and rejoins",
                    problems());
            repair.discardLostState();
            onProgress(peer, now);
        } else {
            onNoHelp(peer, now);
        }
    }

    private void onSnapshotReply(RepairPeer peer, RepairMessage.Reply reply, MissingData need) {
        long now = clock.nanoTime();
        boolean isTransferring = !snapshot.equals(EntryId.NONE);
        SnapshotChunk chunk = reply.chunk();
        if (isTransferring && (peer != peers.get(current) || (chunk != null && !isNext(chunk)))) {
            return; // The response is a duplicate, or late.
        }
        peer.onReply(now);
        if (chunk != null && chunk.last().index() >= repair.lowestSnapshotIndex() && take(chunk)) {
            onProgress(peer, now);
        } else if (!repair.isWaitingForSpace()) {
            endTransfer();
            if (need instanceof MissingData.Snapshot) {
                peer.onRefusal(reply, 0, now);
            }
            onNoHelp(peer, now);
        }
    }

    /**
     * Whether the chunk continues the current transfer, or starts a new one because the peer has replaced its snapshot.
     */
    private boolean isNext(SnapshotChunk chunk) {
        return chunk.last().equals(snapshot) ? chunk.offset() == snapshotOffset : chunk.offset() == 0;
    }

    /** Stores the chunk, and returns whether it was useful. */
    private boolean take(SnapshotChunk chunk) {
        long wanted = repair.offerSnapshot(chunk);
        boolean continues = wanted > 0 && wanted < chunk.totalBytes();
        snapshot = continues ? chunk.last() : EntryId.NONE;
        snapshotOffset = continues ? wanted : 0;
        return wanted > 0;
    }

    private void endTransfer() {
        snapshot = EntryId.NONE;
        snapshotOffset = 0;
    }

    /** Directs the next request to the peer that has just helped. */
    private void onProgress(RepairPeer helpful, long now) {
        rounds = 0;
        hopelessSinceNanos = NEVER;
        askAtNanos = now;
        peers.get(current).stopWaiting();
        current = peers.indexOf(helpful);
        peers.forEach(RepairPeer::clearRefusal);
    }

    private void onNoHelp(RepairPeer peer, long now) {
        if (peer == peers.get(current)) {
            askNextPeer(now);
        }
    }
}
