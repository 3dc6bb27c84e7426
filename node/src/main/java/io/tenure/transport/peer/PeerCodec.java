package io.tenure.transport.peer;

import static io.tenure.transport.peer.FieldChecks.atLeast;
import static io.tenure.transport.peer.FieldChecks.id;
import static io.tenure.transport.peer.FieldChecks.index;
import static io.tenure.transport.peer.FieldChecks.malformed;
import static io.tenure.transport.peer.FieldChecks.millis;
import static io.tenure.transport.peer.FieldChecks.term;

import io.tenure.cluster.CheckMessage;
import io.tenure.cluster.Ping;
import io.tenure.cluster.Pong;
import io.tenure.cluster.RepairMessage;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.AppendEntry;
import io.tenure.protocol.proto.AppendEntryReply;
import io.tenure.protocol.proto.Batch;
import io.tenure.protocol.proto.CheckFrame;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.RequestVote;
import io.tenure.protocol.proto.RequestVoteReply;
import io.tenure.protocol.proto.Synced;
import io.tenure.raft.Configuration;
import io.tenure.raft.DiskRoom;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.FoundingClaim;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.TimeReading;
import io.tenure.raft.lease.OldLease;
import io.tenure.raft.lease.Release;
import io.tenure.storage.entry.ConfigurationText;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts peer messages to and from the frames of {@code peer.proto}. The text of entries is never encoded again.
 * Decoding validates everything, so the core gets only messages that a correct peer could have sent. Any thread may
 * decode, but only one at a time may encode.
 */
public final class PeerCodec {
    private final int self;

    /** The builder is reused, because every received batch causes a reply. */
    private final PeerFrame.Builder frame = PeerFrame.newBuilder();

    private final AppendEntryReply.Builder appended = AppendEntryReply.newBuilder();

    /** The entries that were encoded last. The next follower is usually sent the same ones. */
    private List<Entry> lastEntries;

    private Batch lastBatch;

    /** Makes the codec of the node {@code self}, whose id goes into what it encodes. */
    public PeerCodec(int self) {
        this.self = self;
    }

    /** The frame for {@code message}. It refers to the entries' bytes, which nobody may change. */
    public PeerFrame encode(PeerMessage message) {
        frame.clear();
        switch (message) {
            case Message.AppendEntry append -> frame.setAppendEntry(encode(append));
            case Message.AppendEntryReply reply -> frame.setAppendEntryReply(encode(reply));
            case Message.Pulse pulse -> frame.setPulse(PulseCodec.encode(pulse));
            case Message.PulseReply reply -> frame.setPulseReply(PulseCodec.encode(reply));
            case Message.RequestVote request -> frame.setRequestVote(encode(request));
            case Message.RequestVoteReply reply -> frame.setRequestVoteReply(encode(reply));
            case Message.InstallSnapshot install -> frame.setInstallSnapshot(SnapshotCodec.encode(self, install));
            case Message.InstallSnapshotReply reply -> frame.setInstallSnapshotReply(SnapshotCodec.encode(reply));
            case RepairMessage.Request request -> frame.setRepairRequest(RepairCodec.encode(request));
            case RepairMessage.Reply reply -> frame.setRepairReply(RepairCodec.encode(reply));
            case Message.TimeoutNow timeout -> frame.setTimeoutNow(ReleaseCodec.encode(self, timeout));
            case Message.LeaseRelease released -> frame.setLeaseRelease(ReleaseCodec.encode(released));
            case Message.ReadIndex question -> frame.setReadIndex(ReadIndexCodec.encode(question));
            case Message.ReadIndexReply reply -> frame.setReadIndexReply(ReadIndexCodec.encode(reply));
            case Message.Synced synced ->
                frame.setSynced(Synced.newBuilder()
                        .setTerm(synced.term())
                        .setIndex(synced.index())
                        .setIsOffer(synced.isOffer()));
            case CheckMessage check -> frame.setCheck(check.frame());
            case Ping ping -> frame.setReadIndex(ReadIndexCodec.encode(ping));
            case Pong pong -> frame.setReadIndexReply(ReadIndexCodec.encode(pong));
            default -> throw new IllegalArgumentException("no frame for " + message);
        }
        return frame.build();
    }

    /**
     * The message in {@code frame}, which came from the peer {@code from}.
     *
     * @throws MalformedFrameException if no correct peer {@code from} could have sent it
     */
    public PeerMessage decode(int from, PeerFrame frame) throws MalformedFrameException {
        return switch (frame.getMessageCase()) {
            case REQUEST_VOTE -> decode(from, frame.getRequestVote());
            case REQUEST_VOTE_REPLY -> decode(frame.getRequestVoteReply());
            case APPEND_ENTRY -> decode(from, frame.getAppendEntry());
            case APPEND_ENTRY_REPLY -> decode(frame.getAppendEntryReply());
            case INSTALL_SNAPSHOT -> SnapshotCodec.decode(from, frame.getInstallSnapshot());
            case INSTALL_SNAPSHOT_REPLY -> SnapshotCodec.decode(frame.getInstallSnapshotReply());
            case REPAIR_REQUEST -> RepairCodec.decode(frame.getRepairRequest());
            case REPAIR_REPLY -> RepairCodec.decode(frame.getRepairReply());
            case TIMEOUT_NOW -> ReleaseCodec.decode(from, frame.getTimeoutNow());
            case LEASE_RELEASE -> ReleaseCodec.decode(from, frame.getLeaseRelease());
            case READ_INDEX -> ReadIndexCodec.decode(frame.getReadIndex());
            case READ_INDEX_REPLY -> ReadIndexCodec.decode(frame.getReadIndexReply());
            case PULSE -> PulseCodec.decode(frame.getPulse());
            case PULSE_REPLY -> PulseCodec.decode(frame.getPulseReply());
            case SYNCED -> decode(frame.getSynced());
            case CHECK -> decode(frame.getCheck());
            case PUBLICATIONS -> throw new MalformedFrameException("publications are no message for the Raft agent");
            case COMPRESSED_BLOCK -> throw new MalformedFrameException("a compressed block in place of a message");
            case MESSAGE_NOT_SET -> throw new MalformedFrameException("a peer frame without a message");
        };
    }

    private static Message decode(Synced synced) throws MalformedFrameException {
        String what = "Synced";
        term(what, synced.getTerm());
        index(what, "index", synced.getIndex());
        return new Message.Synced(synced.getTerm(), synced.getIndex(), synced.getIsOffer());
    }

    private static CheckMessage decode(CheckFrame check) throws MalformedFrameException {
        String what = "CheckFrame";
        term(what, check.getTerm());
        atLeast(what, "number", check.getNumber(), 0);
        index(what, "hash_at_index", check.getHashAtIndex());
        index(what, "wanted_at_index", check.getWantedAtIndex());
        index(what, "index", check.getResult().getIndex());
        if (check.getResult().getMembersCount() > Configuration.MEMBERS_MAX) {
            throw malformed(what, "a result with more than " + Configuration.MEMBERS_MAX + " members");
        }
        return new CheckMessage(check);
    }

    private RequestVote encode(Message.RequestVote request) {
        RequestVote.Builder encoded = RequestVote.newBuilder()
                .setTerm(request.term())
                .setCandidateId(self)
                .setPreVote(request.preVote())
                .setLastLogIndex(request.last().index())
                .setLastLogTerm(request.last().term());
        if (request.release() != null) {
            encoded.setRelease(ReleaseCodec.encode(request.release()));
        }
        return encoded.build();
    }

    private static Message decode(int from, RequestVote request) throws MalformedFrameException {
        String what = "RequestVote";
        term(what, request.getTerm());
        if (request.getCandidateId() != from) {
            throw malformed(what, "candidate_id " + request.getCandidateId() + " on the link of node " + from);
        }
        EntryId last = id(what, "last_log", request.getLastLogIndex(), request.getLastLogTerm());
        if (last.term() > request.getTerm()) {
            throw malformed(what, "last_log_term " + last.term() + " above term " + request.getTerm());
        }
        Release release = request.hasRelease() ? ReleaseCodec.decode(what, request.getRelease()) : null;
        if (release != null && release.term() >= request.getTerm()) {
            throw malformed(what, "a release of term " + release.term() + " in term " + request.getTerm());
        }
        return new Message.RequestVote(request.getTerm(), request.getPreVote(), last, release);
    }

    private static RequestVoteReply encode(Message.RequestVoteReply reply) {
        RequestVoteReply.Builder encoded = RequestVoteReply.newBuilder()
                .setTerm(reply.term())
                .setPreVote(reply.preVote())
                .setVoteGranted(reply.granted())
                .setRequestTerm(reply.requestTerm())
                .setDataBytesMax(reply.dataBytesMax());
        if (reply.time().millis() > 0) {
            encoded.setTimeTerm(reply.time().term()).setTimeMillis(reply.time().millis());
        }
        long longestMillis = 0;
        for (OldLease lease : reply.oldLeases()) {
            longestMillis = Math.max(longestMillis, lease.remainingMillis());
            encoded.addOldLeases(io.tenure.protocol.proto.OldLease.newBuilder()
                    .setHolder(lease.holder())
                    .setTerm(lease.term())
                    .setEpoch(lease.epoch())
                    .setRemainingMillis(lease.remainingMillis()));
        }
        reply.configurations().forEach(each -> encoded.addConfigurations(ConfigurationText.withPosition(each)));
        return encoded.setLongestOldLeaseMillis(longestMillis).build();
    }

    private static Message decode(RequestVoteReply reply) throws MalformedFrameException {
        String what = "RequestVoteReply";
        // Allow term -1, because a voter that has never seen a term may answer a pre-vote.
        term(what, "term", reply.getTerm(), -1);
        term(what, "request_term", reply.getRequestTerm(), 0);
        atLeast(what, "data_bytes_max", reply.getDataBytesMax(), 0);
        if (reply.getOldLeasesCount() > Limits.OLD_LEASES_MAX) {
            throw malformed(
                    what, reply.getOldLeasesCount() + " old leases; at most " + Limits.OLD_LEASES_MAX + " are allowed");
        }
        List<OldLease> leases = new ArrayList<>(reply.getOldLeasesCount());
        long longestMillis = 0;
        for (io.tenure.protocol.proto.OldLease lease : reply.getOldLeasesList()) {
            atLeast(what, "holder", lease.getHolder(), OldLease.UNKNOWN);
            atLeast(what, "term of an old lease", lease.getTerm(), -1);
            atLeast(what, "epoch", lease.getEpoch(), 0);
            millis(what, "remaining_millis", lease.getRemainingMillis());
            longestMillis = Math.max(longestMillis, lease.getRemainingMillis());
            leases.add(new OldLease(lease.getHolder(), lease.getTerm(), lease.getEpoch(), lease.getRemainingMillis()));
        }
        if (reply.getLongestOldLeaseMillis() != longestMillis) {
            throw malformed(
                    what,
                    "longest_old_lease_millis " + reply.getLongestOldLeaseMillis() + " where the longest is "
                            + longestMillis);
        }
        return new Message.RequestVoteReply(
                reply.getTerm(),
                reply.getPreVote(),
                reply.getVoteGranted(),
                reply.getRequestTerm(),
                leases,
                TimeReading.of(reply.getTimeTerm(), FieldChecks.timeMillis(what, reply.getTimeMillis())),
                configurations(reply),
                reply.getDataBytesMax());
    }

    private static List<Configuration> configurations(RequestVoteReply reply) throws MalformedFrameException {
        if (reply.getConfigurationsCount() > 2) {
            throw malformed(
                    "RequestVoteReply", reply.getConfigurationsCount() + " configurations; at most 2 are allowed");
        }
        List<Configuration> configurations = new ArrayList<>();
        for (String text : reply.getConfigurationsList()) {
            configurations.add(FieldChecks.configuration("RequestVoteReply", text));
        }
        return configurations;
    }

    private AppendEntry encode(Message.AppendEntry append) {
        AppendEntry.Builder encoded = AppendEntry.newBuilder()
                .setTerm(append.term())
                .setLeaderId(self)
                .setPrevLogIndex(append.prev().index())
                .setPrevLogTerm(append.prev().term())
                .setLeaderCommit(append.leaderCommit())
                .setLeaseMillis(append.leaseMillis())
                .setLeaseEpoch(append.leaseEpoch())
                .setSeq(append.seq())
                .setTimeMillis(append.timeMillis())
                .setUsesDiskReserve(append.usesDiskReserve());
        encoded.setFoundingId(append.founding().id());
        if (!append.founding().isCommitted()) {
            encoded.setFoundingTerm(append.founding().term());
        }
        if (append.echo() != null) {
            encoded.setEchoStamp(append.echo().stamp())
                    .setEchoCommit(append.echo().commitIndex())
                    .setGrantsReadLease(append.echo().grantsReadLease());
        }
        if (!append.entries().isEmpty()) {
            encoded.setBatch(batchOf(append.entries()));
        }
        return encoded.build();
    }

    @SuppressWarnings("ReferenceEquality") // Comparing references is cheap, and encoding again is safe.
    private Batch batchOf(List<Entry> entries) {
        if (entries != lastEntries) {
            lastBatch = BatchCodec.encode(entries);
            lastEntries = entries;
        }
        return lastBatch;
    }

    private static Message decode(int from, AppendEntry append) throws MalformedFrameException {
        String what = "AppendEntry";
        term(what, append.getTerm());
        if (append.getLeaderId() != from) {
            throw malformed(what, "leader_id " + append.getLeaderId() + " on the link of node " + from);
        }
        EntryId prev = id(what, "prev_log", append.getPrevLogIndex(), append.getPrevLogTerm());
        if (prev.term() > append.getTerm()) {
            throw malformed(what, "prev_log_term " + prev.term() + " above term " + append.getTerm());
        }
        index(what, "leader_commit", append.getLeaderCommit());
        millis(what, "lease_millis", append.getLeaseMillis());
        atLeast(what, "lease_epoch", append.getLeaseEpoch(), 0);
        atLeast(what, "seq", append.getSeq(), 1);
        List<Entry> entries =
                append.hasBatch() ? BatchCodec.decode(append.getBatch(), prev.term(), append.getTerm()) : List.of();
        return new Message.AppendEntry(
                append.getTerm(),
                prev,
                entries,
                append.getLeaderCommit(),
                append.getLeaseMillis(),
                append.getLeaseEpoch(),
                append.getSeq(),
                ReadIndexCodec.echoIn(append),
                FieldChecks.timeMillis(what, append.getTimeMillis()),
                append.getUsesDiskReserve(),
                foundingIn(append));
    }

    private static FoundingClaim foundingIn(AppendEntry append) throws MalformedFrameException {
        if (!append.hasFoundingTerm()) {
            return new FoundingClaim(append.getFoundingId(), FoundingClaim.COMMITTED);
        }
        if (append.getFoundingTerm() < 0 || append.getFoundingTerm() > append.getTerm()) {
            throw new MalformedFrameException("AppendEntry has a founding of term " + append.getFoundingTerm());
        }
        return new FoundingClaim(append.getFoundingId(), append.getFoundingTerm());
    }

    private AppendEntryReply encode(Message.AppendEntryReply reply) {
        EntryId hint = reply.hint() == null ? EntryId.NONE : reply.hint();
        return appended.clear()
                .setTerm(reply.term())
                .setSeq(reply.seq())
                .setLeaseGranted(reply.leaseGranted())
                .setSuccess(reply.success())
                .setMatchIndex(reply.matchIndex())
                .setReceivedIndex(reply.receivedIndex())
                .setHintIndex(hint.index())
                .setHintTerm(hint.term())
                .setDiskFull(reply.capacity().full())
                .setStamp(reply.stamp())
                .setSentMillis(reply.sentMillis())
                .setLagging(reply.capacity().lagging())
                .setDataBytesMax(reply.capacity().dataBytesMax())
                .setOutgrown(reply.capacity().outOfMemory())
                .setDiskScarce(reply.capacity().diskRoom() == DiskRoom.SCARCE)
                .setDiskTight(reply.capacity().diskRoom() == DiskRoom.TIGHT)
                .build();
    }

    private static Message decode(AppendEntryReply reply) throws MalformedFrameException {
        String what = "AppendEntryReply";
        term(what, reply.getTerm());
        atLeast(what, "seq", reply.getSeq(), 0);
        atLeast(what, "stamp", reply.getStamp(), 0);
        atLeast(what, "data_bytes_max", reply.getDataBytesMax(), 0);
        index(what, "match_index", reply.getMatchIndex());
        index(what, "received_index", reply.getReceivedIndex());
        if (reply.getMatchIndex() > reply.getReceivedIndex()) {
            throw malformed(
                    what, "match_index " + reply.getMatchIndex() + " above received_index " + reply.getReceivedIndex());
        }
        EntryId hint = id(what, "hint", reply.getHintIndex(), reply.getHintTerm());
        Message.Capacity capacity = new Message.Capacity(
                reply.getDiskFull(),
                reply.getLagging(),
                reply.getDataBytesMax(),
                reply.getOutgrown(),
                reply.getDiskScarce() ? DiskRoom.SCARCE : reply.getDiskTight() ? DiskRoom.TIGHT : DiskRoom.PLENTY);
        return new Message.AppendEntryReply(
                reply.getTerm(),
                reply.getSeq(),
                reply.getLeaseGranted(),
                reply.getSuccess(),
                reply.getMatchIndex(),
                reply.getReceivedIndex(),
                hint,
                reply.getStamp(),
                capacity,
                reply.getSentMillis());
    }
}
