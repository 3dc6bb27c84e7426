package io.tenure.fuzz;

import com.google.protobuf.ByteString;
import io.tenure.cluster.RepairMessage;
import io.tenure.protocol.proto.CheckFrame;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.Publication;
import io.tenure.protocol.proto.Publications;
import io.tenure.raft.DiskRoom;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.SnapshotChunk;
import io.tenure.raft.TransferCause;
import io.tenure.raft.lease.OldLease;
import io.tenure.raft.lease.Release;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.transport.peer.PeerCodec;
import java.util.ArrayList;
import java.util.List;

/** Generates well-formed peer frames. Terms and indexes are small, so that they often match the receiver's log. */
public final class PeerFrames {
    private static final int INDEX_MAX = 24;
    private static final int ENTRIES_MAX = 4;

    private final Choices choices;
    private final int from;
    private final PeerCodec codec;

    public PeerFrames(Choices choices, int from) {
        this.choices = choices;
        this.from = from;
        this.codec = new PeerCodec(from);
    }

    /** Returns a well-formed frame with a term from 0 to {@code termMax}. */
    public PeerFrame next(int termMax) {
        long term = choices.below(termMax + 1);
        return codec.encode(
                switch (choices.below(16)) {
                    case 0, 1 -> append(term);
                    case 2 -> reply(term);
                    case 3 -> new Message.RequestVote(term, choices.flip(), id(term));
                    case 4 -> snapshot(term);
                    case 5 -> snapshotReply(term);
                    case 6 -> repairRequest();
                    case 7 -> repairReply(term);
                    case 8 -> new Message.TimeoutNow(term, release(term), TransferCause.OTHER);
                    case 9 -> new Message.LeaseRelease(term, release(choices.below((int) term + 1)));
                    case 12 ->
                        choices.flip()
                                ? new Message.ReadIndex(term, 1 + choices.below(8))
                                : new Message.Synced(term, choices.below(INDEX_MAX), choices.flip());
                    case 13 ->
                        new Message.ReadIndexReply(
                                term, 1 + choices.below(8), choices.below(INDEX_MAX) - 1L, choices.below(INDEX_MAX));
                    case 10 -> new Message.RequestVote(term, false, id(term), term > 0 ? release(term - 1) : null);
                    case 14 -> new Message.Pulse(term, choices.below(256), choices.below(3), 1 + choices.below(64), 0);
                    case 15 ->
                        new Message.PulseReply(term, choices.below(64), choices.flip(), (long) choices.below(8) << 15);
                    default -> voteReply(term);
                });
    }

    /** A frame of the consistency check, with a term of at most {@code termMax}. */
    public PeerFrame check(int termMax) {
        CheckFrame.Builder frame =
                CheckFrame.newBuilder().setTerm(choices.below(termMax + 1)).setNumber(choices.below(4));
        switch (choices.below(4)) {
            case 0 -> frame.setHashAtIndex(choices.below(INDEX_MAX));
            case 1 -> frame.setWantedAtIndex(choices.below(INDEX_MAX));
            case 2 -> frame.getHashBuilder().setStateValue(choices.below(6)).setVersion(choices.below(3));
            default ->
                frame.getResultBuilder()
                        .addMembersBuilder()
                        .setNodeId(choices.below(4))
                        .setStateValue(choices.below(4));
        }
        return PeerFrame.newBuilder().setCheck(frame).build();
    }

    /** A frame of Redis publications. Its messages are random bytes, and so mostly malformed. */
    public PeerFrame publications() {
        Publications.Builder frame =
                Publications.newBuilder().setLost(choices.onceIn(8)).setAcknowledgedBytes(choices.below(256) << 12);
        for (int left = choices.below(ENTRIES_MAX + 1); left > 0; left--) {
            frame.addParts(Publication.newBuilder()
                    .setMessage(ByteString.copyFrom(choices.bytes(40)))
                    .setContinued(choices.flip()));
        }
        return PeerFrame.newBuilder().setPublications(frame).build();
    }

    private Message append(long term) {
        EntryId prev = id(term);
        long commit = choices.below(INDEX_MAX);
        return new Message.AppendEntry(
                term,
                prev,
                entries(prev, term),
                commit,
                100L * choices.below(8),
                0,
                1 + choices.below(64),
                choices.onceIn(4) ? new Message.Echo(1 + choices.below(64), commit + choices.below(4)) : null);
    }

    private List<Entry> entries(EntryId prev, long term) {
        List<Entry> entries = new ArrayList<>();
        long entryTerm = Math.max(prev.term(), 0);
        for (int left = choices.below(ENTRIES_MAX + 1); left > 0; left--) {
            entryTerm += choices.below((int) (term - entryTerm) + 1);
            entries.add(
                    choices.onceIn(4)
                            ? LineEncoder.noOp(entryTerm)
                            : LineEncoder.set(
                                    "k" + choices.below(4), "v" + left, 1 + choices.below(3), 1 + left, entryTerm));
        }
        return entries;
    }

    private Message reply(long term) {
        boolean success = choices.flip();
        long match = success ? choices.below(INDEX_MAX) : 0;
        long seq = choices.below(64);
        boolean granted = choices.flip();
        long received = success ? match + choices.below(4) : 0;
        EntryId hint = success ? EntryId.NONE : id(term);
        boolean full = choices.flip();
        long stamp = choices.below(64);
        var capacity = new Message.Capacity(full, choices.flip(), choices.below(64), choices.flip(), DiskRoom.PLENTY);
        return new Message.AppendEntryReply(
                term, seq, granted, success, match, received, hint, stamp, capacity, stamp / 2);
    }

    private Message voteReply(long term) {
        List<OldLease> leases = new ArrayList<>();
        for (int left = choices.below(3); left > 0; left--) {
            leases.add(new OldLease(choices.below(4) - 1, choices.below(4), 0, choices.below(500)));
        }
        boolean preVote = choices.flip();
        return new Message.RequestVoteReply(term, preVote, choices.flip(), term + (preVote ? 1 : 0), leases);
    }

    private Message snapshot(long term) {
        return new Message.InstallSnapshot(term, chunk(term), 100L * choices.below(8), 0, 1 + choices.below(64));
    }

    private SnapshotChunk chunk(long term) {
        byte[] bytes = choices.bytes(8);
        long offset = choices.below(64);
        return new SnapshotChunk(
                new EntryId(1 + choices.below(INDEX_MAX), choices.below((int) term + 1)),
                1 + offset + bytes.length + choices.below(64),
                offset,
                bytes);
    }

    private Message snapshotReply(long term) {
        EntryId last = new EntryId(1 + choices.below(INDEX_MAX), choices.below((int) term + 1));
        return new Message.InstallSnapshotReply(
                term, choices.below(64), choices.flip(), last, choices.below(128) - 1L, choices.flip());
    }

    private PeerMessage repairRequest() {
        return choices.flip()
                ? RepairMessage.Request.entries(1 + choices.below(INDEX_MAX))
                : new RepairMessage.Request(
                        0, choices.flip() ? id(3) : EntryId.NONE, choices.below(64), choices.below(INDEX_MAX));
    }

    private PeerMessage repairReply(long term) {
        RepairMessage.Copy copy = new RepairMessage.Copy(choices.flip(), choices.flip(), choices.below(INDEX_MAX));
        long commitIndex = choices.below(INDEX_MAX);
        if (choices.flip()) {
            EntryId prev = id(term);
            RepairMessage.Entries log = new RepairMessage.Entries(prev.index() + 1, prev.term(), entries(prev, term));
            return new RepairMessage.Reply(term, commitIndex, log, null, copy);
        }
        return new RepairMessage.Reply(term, commitIndex, RepairMessage.Entries.NONE, chunk(term), copy);
    }

    /** Returns a release of the sender's own lease, which is the common case. */
    private Release release(long term) {
        return new Release(from, term, choices.flip() ? Release.ALL_EPOCHS : choices.below(3));
    }

    private EntryId id(long termMax) {
        int index = choices.below(INDEX_MAX);
        return index == 0 ? EntryId.NONE : new EntryId(index, choices.below((int) termMax + 1));
    }
}
