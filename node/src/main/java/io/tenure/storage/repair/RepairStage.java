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
 * have responded and none can help, it throws {@link StorageException}.
 */
public final class RepairStage implements Stage {
    private static final Logger LOGGER = LoggerFactory.getLogger(RepairStage.class);

    /** Pause before all peers are asked again, and before the disk is looked at again. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long ROOM_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TELL_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** So long all answers must have been without hope, and were given again: what is repaired elsewhere may help. */
    private static final long HOPELESS_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int READ_BYTES = 256 << 10;
    private static final int MESSAGES_A_TURN = 256;
    private static final int ROUNDS_BEFORE_SNAPSHOT = 5;

    /** The same if peers have the entries, but nothing tells whether they are the ones that stood here. */
    private static final int REFUSED_ROUNDS_BEFORE_SNAPSHOT = 25;

    /** Requests for one piece of a snapshot before another peer is asked for the whole. */
    private static final int PIECE_REQUESTS_MAX = 6;

    private static final int PROBLEMS_TOLD = 3;

    private final Repair repair;
    private final RepairMembers members;
    private final List<RepairPeer> peers = new ArrayList<>();
    private final Clock clock;
    private final PeerInbox inbox;
    private final PeerSender sender;
    private final Runnable done;

    /** Place of the peer that is asked now. */
    private int at;

    /** Times that all peers were asked without any help. */
    private int rounds;

    private long askAtNanos;
    private long tellAgainNanos;
    private long hopelessSinceNanos = NEVER;

    /** The snapshot that comes from the peer that is asked now; {@link EntryId#NONE} if none does. */
    private EntryId snapshot = EntryId.NONE;

    private long snapshotOffset;
    private boolean toldFull;
    private boolean finished;

    /** Makes the stage; {@code done} runs in its turn once nothing is lacking, after the folder was given back. */
    public RepairStage(
            Repair repair, RepairMembers members, Clock clock, PeerInbox inbox, PeerSender sender, Runnable done) {
        this.repair = repair;
        this.members = members;
        members.others().forEach(id -> peers.add(new RepairPeer(id)));
        this.clock = clock;
        this.inbox = inbox;
        this.sender = sender;
        this.done = done;
        this.askAtNanos = clock.nanoTime();
        this.tellAgainNanos = askAtNanos;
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
        return repair.isWaitingForRoom() ? askAtNanos : Math.min(nextNanos(), tellAgainNanos);
    }

    /** When it goes on though nothing comes. */
    private long nextNanos() {
        return isAsking() ? peers.get(at).dueNanos() : askAtNanos;
    }

    private boolean isAsking() {
        return !peers.isEmpty() && peers.get(at).isWaiting();
    }

    @Override
    public int doWork() {
        if (finished) {
            return 0;
        }
        members.requireNotRemoved();
        inbox.drain(this::onMessage, MESSAGES_A_TURN);
        if (repair.isDone()) {
            finished = true;
            repair.close();
            LOGGER.info("all corrupt data is repaired");
            done.run();
            return 0;
        }
        long now = clock.nanoTime();
        if (repair.isWaitingForRoom()) {
            awaitRoom(now);
        } else {
            goOn(now);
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

    private void goOn(long now) {
        if (now - tellAgainNanos >= 0) {
            tellAgainNanos = now + TELL_AGAIN_NANOS;
            LOGGER.warn(
                    "this node is repairing its files from its peers, and serves"
                            + " no requests until it is done: {}. It needs {}; {}",
                    problems(),
                    outlook().wanted(),
                    outlook().answers());
        }
        if (isAsking() && now - nextNanos() >= 0) {
            peers.get(at).onOverdue();
            onUnanswered(now, now);
        }
        if (!isAsking() && now - askAtNanos >= 0) {
            ask(now);
        }
        if (!repair.isDone()) {
            stopIfHopeless(now);
        }
    }

    /** Others may make room; nothing is lost meanwhile. */
    private void awaitRoom(long now) {
        if (!toldFull) {
            toldFull = true;
            askAtNanos = now + ROOM_PAUSE_NANOS;
            LOGGER.warn("the repair is waiting for free disk space");
        } else if (now - askAtNanos >= 0) {
            askAtNanos = now + ROOM_PAUSE_NANOS;
            toldFull = !repair.goOn();
            if (!toldFull) {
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
        RepairPeer peer = peers.get(at);
        if (areGone() && repair.dropCovered()) {
            LOGGER.info("dropped the oldest log segments: one is corrupt and no peer"
                    + " has its entries, but the snapshot covers them");
            onProgress(peer, now);
        } else if (sender.send(peer.id, request(need()))) {
            peer.onAsked(now);
        } else {
            peer.onUnreachable(now);
            onUnanswered(now, now + peer.patienceNanos());
        }
    }

    /** A piece of a snapshot is asked for again, as all before it is here; for anything else there are other peers. */
    private void onUnanswered(long now, long againNanos) {
        boolean again = !snapshot.equals(EntryId.NONE) && peers.get(at).unanswered() < PIECE_REQUESTS_MAX;
        if (again) {
            askAtNanos = againNanos;
        } else {
            askNextPeer(now);
        }
    }

    private void askNextPeer(long now) {
        endTransfer();
        askAtNanos = now;
        at++;
        if (at == peers.size()) {
            at = 0;
            rounds++;
            peers.forEach(RepairPeer::forgetThatItGoesOn);
            askAtNanos = now + PAUSE_NANOS;
        }
    }

    /** Whether maybe no peer has the entries any more. Peers that can't be reached are given some time before that. */
    private boolean areGone() {
        long lacking = peers.stream().filter(RepairPeer::lacksEntries).count();
        boolean areRefused = peers.stream().allMatch(peer -> peer.refusal() != null);
        return lacking == peers.size()
                || (lacking > 0 && rounds >= ROUNDS_BEFORE_SNAPSHOT)
                || (areRefused && rounds >= REFUSED_ROUNDS_BEFORE_SNAPSHOT);
    }

    /**
     * If the entries are gone, all are asked for a snapshot, which costs this node its older log, and for the entries, in turn.
     */
    private RepairMessage.Request request(MissingData need) {
        if (need instanceof MissingData.Majority majority) {
            return RepairMessage.Request.entries(peers.get(at).indexToShow(majority.lastIndex()));
        }
        boolean entriesAreDue = snapshot.equals(EntryId.NONE) && (!areGone() || rounds % 2 == 0);
        return need instanceof MissingData.Entries entries && entriesAreDue
                ? RepairMessage.Request.entries(peers.get(at).firstIndexToAsk(entries.firstIndex()))
                : new RepairMessage.Request(0, snapshot, snapshotOffset, repair.lowestSnapshotIndex());
    }

    /** What is wanted now: for want of a snapshot that helps, now and then the entries that are lacking as well. */
    private MissingData need() {
        List<MissingData> needs = repair.needs();
        boolean entriesAreDue = snapshot.equals(EntryId.NONE) && rounds % 2 == 1;
        return needs.get(needs.get(0) instanceof MissingData.Snapshot && needs.size() > 1 && entriesAreDue ? 1 : 0);
    }

    private RepairFeasibility outlook() {
        return new RepairFeasibility(need(), repair.lowestSnapshotIndex(), peers, members);
    }

    private void stopIfHopeless(long now) {
        RepairFeasibility outlook = outlook();
        if (!outlook.isHopeless()) {
            hopelessSinceNanos = NEVER;
        } else if (hopelessSinceNanos == NEVER) {
            hopelessSinceNanos = now;
        } else if (now - hopelessSinceNanos >= HOPELESS_NANOS
                && peers.stream().allMatch(peer -> peer.hasRefusedAfter(hopelessSinceNanos))) {
            throw new StorageException("Corrupt data: " + problems() + ". " + outlook.reason()
                    + ". Nothing was truncated. To recover: restore an intact copy of the corrupt file" + whereTo()
                    + copiesHere()
                    + " (\"tenure rejoin\" does not help, because it fetches the entries from the same members.) If there is"
                    + " no intact copy, restore a backup, as docs/backup.md#restore-a-backup describes");
        }
    }

    /** Who lacks what nobody can tell needs its own copy; what is known to be lacking one copy brings to all. */
    private String whereTo() {
        return need() instanceof MissingData.Majority
                ? " on the members whose copy is corrupt, until a majority is intact, and restart those nodes."
                : " from a copy of the data directory, on this node or on another member whose copy is corrupt,"
                        + " and restart that node. The others repair themselves from it.";
    }

    /** A rotation by mistake leaves the log under another name. */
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
        int told = Math.min(PROBLEMS_TOLD, problems.size());
        long more = repair.problemCount() - told;
        return String.join("; ", problems.subList(0, told)) + (more > 0 ? "; and " + more + " more" : "");
    }

    /** The peer that is being asked keeps its turn, unless it was removed. */
    private void followMembers() {
        List<Integer> ids = members.others();
        RepairPeer asked = peers.isEmpty() ? null : peers.get(at);
        peers.removeIf(peer -> !ids.contains(peer.id));
        ids.stream()
                .filter(id -> peers.stream().noneMatch(peer -> peer.id == id))
                .toList()
                .forEach(id -> peers.add(new RepairPeer(id)));
        at = Math.max(0, peers.indexOf(asked));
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
        boolean isDamaged = ofLog ? source.isDamaged(request.firstIndex()) : source.isSnapshotDamaged();
        // Who waits for a majority has whatever it sends, but is none of those who could go on.
        boolean waits = repair.needs().stream().anyMatch(MissingData.Majority.class::isInstance);
        RepairMessage.Copy copy = new RepairMessage.Copy(true, isDamaged || waits, source.snapshotIndex());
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
        if (repair.isDone() || repair.isWaitingForRoom()) {
            return;
        }
        MissingData need = need();
        RepairMessage.Entries log = reply.log();
        if (log.firstIndex() == 0) {
            onSnapshotReply(peer, reply, need);
        } else if (need instanceof MissingData.Majority) {
            onWord(peer, reply);
        } else if (need instanceof MissingData.Entries wanted
                && log.firstIndex() == peer.firstIndexToAsk(wanted.firstIndex())) {
            long now = clock.nanoTime();
            peer.onReply(now);
            if (repair.offer(log, reply.commitIndex())) {
                endTransfer();
                onProgress(peer, now);
            } else if (!repair.isWaitingForRoom()) {
                peer.onRefusal(reply, wanted.firstIndex(), now);
                onNoHelp(peer, now);
            }
        }
    }

    /** A peer has said how it stands, as this node must not forget anything before a majority has shown that it goes on. */
    private void onWord(RepairPeer peer, RepairMessage.Reply reply) {
        long now = clock.nanoTime();
        peer.onReply(now);
        peer.onRefusal(reply, reply.log().firstIndex(), now);
        peer.onWord(reply);
        if (members.areQuorumWithoutSelf(id -> peers.stream().anyMatch(each -> each.id == id && each.goesOn()))) {
            LOGGER.warn(
                    "a majority of the members is intact, so this node discards what it has lost ({}) and rejoins",
                    problems());
            repair.forget();
            onProgress(peer, now);
        } else {
            onNoHelp(peer, now);
        }
    }

    private void onSnapshotReply(RepairPeer peer, RepairMessage.Reply reply, MissingData need) {
        long now = clock.nanoTime();
        boolean isUnderWay = !snapshot.equals(EntryId.NONE);
        SnapshotChunk chunk = reply.chunk();
        if (isUnderWay && (peer != peers.get(at) || (chunk != null && !isNext(chunk)))) {
            return; // It came twice, or too late.
        }
        peer.onReply(now);
        if (chunk != null && chunk.last().index() >= repair.lowestSnapshotIndex() && take(chunk)) {
            onProgress(peer, now);
        } else if (!repair.isWaitingForRoom()) {
            endTransfer();
            if (need instanceof MissingData.Snapshot) {
                peer.onRefusal(reply, 0, now);
            }
            onNoHelp(peer, now);
        }
    }

    /** Whether it goes on with the snapshot that comes; or begins another, as the peer no longer has that one. */
    private boolean isNext(SnapshotChunk chunk) {
        return chunk.last().equals(snapshot) ? chunk.offset() == snapshotOffset : chunk.offset() == 0;
    }

    /** Whether the piece is of any use. */
    private boolean take(SnapshotChunk chunk) {
        long wanted = repair.offerSnapshot(chunk);
        boolean goesOn = wanted > 0 && wanted < chunk.totalBytes();
        snapshot = goesOn ? chunk.last() : EntryId.NONE;
        snapshotOffset = goesOn ? wanted : 0;
        return wanted > 0;
    }

    private void endTransfer() {
        snapshot = EntryId.NONE;
        snapshotOffset = 0;
    }

    /** The same peer is asked on. */
    private void onProgress(RepairPeer helpful, long now) {
        rounds = 0;
        hopelessSinceNanos = NEVER;
        askAtNanos = now;
        peers.get(at).stopWaiting();
        at = peers.indexOf(helpful);
        peers.forEach(RepairPeer::forgetRefusal);
    }

    private void onNoHelp(RepairPeer peer, long now) {
        if (peer == peers.get(at)) {
            askNextPeer(now);
        }
    }
}
