package io.tenure.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.MemberCodec;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.NodeStatus;
import io.tenure.model.status.Placement;
import io.tenure.protocol.FixedReasons;
import io.tenure.protocol.HealthFindings;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.BackupReply;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.NamedNumber;
import io.tenure.protocol.proto.NodeReport;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.RefusalCode;
import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SlowWrite;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.raft.MemberView;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.Role;
import io.tenure.raft.Timing;
import io.tenure.security.UserText;
import io.tenure.stage.Clock;
import io.tenure.storage.entry.KeyValue;
import java.util.List;
import java.util.Map;

/** Builds the responses to clients in the wire protocol. */
final class Responses {
    private static final NodeStatus BEFORE_FIRST = new NodeStatus(
            Role.FOLLOWER, -1, Reply.NO_LEADER, false, 0, 0, 0, DiskSpace.UNKNOWN, MemoryUse.UNKNOWN, null);
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Up to this many clients may retry as often as they like, so they are not told their number. */
    private static final int FEW_CONNECTIONS = 200;

    /** An outcome as clients see it: its value on the wire, and a human-readable reason. */
    private record Explained(Outcome outcome, String reason) {}

    private final ClusterView cluster;
    private final ReplicaView replica;
    private final LocalRead localRead;
    private final Clock clock;
    private final int sessionWindow;
    private int redirects;
    private int connections;

    Responses(ClusterView cluster, ReplicaView replica, LocalRead localRead, Clock clock, int sessionWindow) {
        this.cluster = cluster;
        this.replica = replica;
        this.localRead = localRead;
        this.clock = clock;
        this.sessionWindow = sessionWindow;
    }

    void countConnections(int added) {
        connections += added;
    }

    long clusterMillis() {
        return replica.published().clusterMillis();
    }

    private int crowd() {
        return connections > FEW_CONNECTIONS ? connections : 0;
    }

    int nodeId() {
        return cluster.nodeId();
    }

    /** The published status, or that of an idle follower if none has been published yet. */
    NodeStatus status() {
        NodeStatus status = replica.published().status();
        return status == null ? BEFORE_FIRST : status;
    }

    ClientReply backup(long requestId, Response.BackupPart part) {
        return newReply(requestId, Outcome.DONE, status().term(), status().leader())
                .setBackup(BackupReply.newBuilder()
                        .setDownload(part.download())
                        .setBehind(part.isBehind())
                        .setTotalBytes(part.totalBytes())
                        .setData(UnsafeByteOperations.unsafeWrap(part.data())))
                .build();
    }

    ClientReply administered(long requestId, Response.Administered result) {
        try {
            return newReply(requestId, Outcome.DONE, result.term(), cluster.nodeId())
                    .mergeFrom(result.reply())
                    .build();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the Raft agent has made an invalid response", e);
        }
    }

    /** The keys and values stay in the history stage's array, so that the network thread does not copy them here. */
    ClientReply past(long requestId, Response.Past result) {
        CodedInputStream reply = UnsafeByteOperations.unsafeWrap(result.reply()).newCodedInput();
        reply.enableAliasing(true);
        try {
            return newReply(requestId, Outcome.DONE, status().term(), status().leader())
                    .setHistory(HistoryReply.parser().parseFrom(reply))
                    .build();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the history stage has made an invalid response", e);
        }
    }

    boolean isRemoved() {
        return cluster.members().isRemoved();
    }

    ClientReply removed(long requestId) {
        return refused(requestId, new Explained(Outcome.NOT_LEADER, removedText()), status().term(), Reply.NO_LEADER);
    }

    private String removedText() {
        return "node " + cluster.nodeId() + " has been removed from the cluster";
    }

    /**
     * Returns where a removed node redirects a client. It knows no leader, so it names the remaining voters in
     * rotation.
     */
    private int hintOfRemovedNode() {
        List<Integer> others =
                cluster.members().current().idsOf(member -> member.isInNewHalf() && member.id() != cluster.nodeId());
        return others.isEmpty() ? Reply.NO_LEADER : others.get(Math.floorMod(redirects++, others.size()));
    }

    ClientReply scripted(long requestId, ScriptReply reply) {
        return newReply(requestId, Outcome.DONE, status().term(), status().leader())
                .setScript(reply)
                .build();
    }

    ClientReply notLeader(long requestId) {
        return notDone(requestId, Outcome.NOT_LEADER, "");
    }

    ClientReply invalid(long requestId, String reason) {
        return notDone(requestId, Outcome.INVALID, reason);
    }

    ClientReply reusedId(long requestId, long index) {
        String reason = "not done: this request ID was already used for a different write, at log index " + index
                + ". Repeat that write exactly, or give this one a new ID";
        return invalid(requestId, reason).toBuilder()
                .setRefusalCode(RefusalCode.REQUEST_ID_REUSED)
                .build();
    }

    ClientReply denied(long requestId, String reason) {
        return notDone(requestId, Outcome.DENIED, reason);
    }

    ClientReply deniedOnOldData(long requestId, String reason) {
        return notDone(
                requestId,
                Outcome.NOT_LEADER,
                "it has not been in sync with a leader recently, and as far as it knows, " + reason);
    }

    ClientReply foreignSession(long requestId) {
        return notDone(requestId, Outcome.SESSION_EXPIRED, "the session belongs to another caller");
    }

    ClientReply usersChanged(long requestId) {
        return busy(requestId, "the users are being changed, so the request must be checked again");
    }

    ClientReply busy(long requestId, String reason) {
        return notDone(requestId, Outcome.BUSY, reason);
    }

    private ClientReply notDone(long requestId, Outcome outcome, String reason) {
        return refused(requestId, new Explained(outcome, reason), status().term(), status().leader());
    }

    private ClientReply refused(long requestId, Explained explained, long term, int leader) {
        boolean staysFull = explained.outcome == Outcome.DISK_FULL
                && replica.published().shortage().hasLasted();
        return newReply(requestId, explained.outcome, term, isRemoved() ? hintOfRemovedNode() : leader)
                .setRefusalCode(staysFull ? RefusalCode.STAYS_FULL : RefusalCode.REFUSAL_CODE_UNSPECIFIED)
                .setReason(explained.reason)
                .setClientConnections(crowd())
                .build();
    }

    ClientReply immediateRead(long requestId, Tickets.Shape shape, ImmediateRead read) {
        ClientReply.Builder reply;
        if (read.usedLeaderLease()) {
            reply = newReply(requestId, Outcome.DONE, read.leaseTerm(), cluster.nodeId());
        } else {
            NodeStatus status = status();
            reply = newReply(requestId, Outcome.DONE, status.term(), status.leader());
        }
        return withKeyValue(reply.setIndex(read.index()).setAgeMillis(read.ageMillis()), shape, read.keyValue());
    }

    /** Refuses a bounded-staleness read because the local data is too old and no leader has responded. */
    private ClientReply tooOld(long requestId, Reply reply, long ageMillis) {
        String age = ageMillis == LocalRead.UNKNOWN_AGE
                ? " does not know how stale its data is"
                : " has data that is " + ageMillis + " ms old, which is staler than the read allows";
        String reason = "node " + cluster.nodeId() + age + ", and no leader has responded to it";
        return refused(requestId, new Explained(Outcome.NOT_CURRENT, reason), reply.term(), reply.leader());
    }

    ClientReply longRead(Tickets.Slot slot, LongRead read) {
        Reply reply = read.reply();
        ClientReply.Builder builder = newReply(slot.requestId, Outcome.DONE, reply.term(), reply.leader());
        return atIndex(builder, slot.kind, reply)
                .addAllVersions(read.versions())
                .build();
    }

    private static ClientReply.Builder atIndex(ClientReply.Builder builder, Tickets.Kind kind, Reply read) {
        builder.setIndex(read.index());
        return kind == Tickets.Kind.GET_SESSION ? builder.setAgeMillis(LocalRead.UNKNOWN_AGE) : builder;
    }

    private ClientReply withFound(ClientReply.Builder reply, Tickets.Shape shape, List<byte[]> found) {
        if (shape != Tickets.Shape.MANY) {
            return withKeyValue(reply, shape, found.get(0));
        }
        found.forEach(keyValue -> reply.addVersions(TxnResultCodec.version(keyValue, clusterMillis())));
        return reply.build();
    }

    private ClientReply withKeyValue(ClientReply.Builder reply, Tickets.Shape shape, byte[] keyValue) {
        if (keyValue == null) {
            return reply.build();
        }
        ByteString value = TxnResultCodec.value(keyValue);
        // A key without a revision is from the time when the store held only text.
        if (shape == Tickets.Shape.TEXT && KeyValue.revision(keyValue) > 0 && !RequestValidator.isText(value)) {
            return invalid(
                    reply.getId(),
                    "the value of key \"" + OneLine.of(KeyValue.key(keyValue), Limits.REASON_CHARS_MAX)
                            + "\" is not valid UTF-8; read it as bytes (getBytes, kv get --raw)");
        }
        return reply.setFound(true)
                .setValue(value)
                .setRevision(KeyValue.revision(keyValue))
                .build();
    }

    ClientReply page(Tickets.Slot slot, Response.Page page) {
        return newReply(slot.requestId, Outcome.DONE, page.term(), page.leader())
                .setIndex(page.index())
                .setAgeMillis(slot.kind == Tickets.Kind.GET_SESSION ? LocalRead.UNKNOWN_AGE : 0)
                .setScan(TxnResultCodec.page(page, clusterMillis()))
                .setDeletesRanges(true)
                .build();
    }

    ClientReply changes(long requestId, long index, WatchReply changes) {
        NodeStatus status = status();
        return newReply(requestId, Outcome.DONE, status.term(), status.leader())
                .setIndex(index)
                .setWatch(changes)
                .build();
    }

    ClientReply cannotFollow(long requestId) {
        return notDone(
                requestId,
                Outcome.NOT_CURRENT,
                "node " + cluster.nodeId()
                        + " has not been in sync with a leader recently, or has not reached the position of the watch");
    }

    /** Adds what an idle client would otherwise ask for in a status request. */
    ClientReply withMembership(ClientReply reply) {
        return reply.toBuilder()
                .setConfigurationIndex(cluster.members().committed().position().index())
                .setCommitIndex(status().commitIndex())
                .setClientConnections(crowd())
                .build();
    }

    static ClientReply evaluated(long requestId, int nodeId, Response.Evaluated evaluated) {
        return ClientReply.newBuilder()
                .setId(requestId)
                .setOutcome(Outcome.DONE)
                .setNodeId(nodeId)
                .setTerm(evaluated.term())
                .setLeaderId(evaluated.leader())
                .setIndex(evaluated.index())
                .setTransaction(TxnResultCodec.encode(evaluated.result(), evaluated.index()))
                .build();
    }

    ClientReply provisional(long requestId, Response.Provisional appended) {
        ClientReply.Builder reply = newReply(requestId, Outcome.PROVISIONAL, appended.term(), cluster.nodeId())
                .setIndex(appended.index())
                .setFollowing(appended.count() - 1);
        if (appended.result() != null) {
            reply.setTransaction(TxnResultCodec.encode(appended.result(), appended.index()));
        }
        return reply.build();
    }

    ClientReply applied(long requestId, Response.Applied applied) {
        NodeStatus status = status();
        return newReply(requestId, Outcome.DONE, status.term(), status.leader())
                .setIndex(applied.index())
                .setIndexTerm(applied.indexTerm())
                .build();
    }

    ClientReply of(Tickets.Slot slot, Reply reply) {
        if (slot.kind == Tickets.Kind.GET_BOUNDED && reply.outcome() == io.tenure.raft.Outcome.LEADER_SILENT) {
            return tooOld(slot.requestId, reply, localRead.ageMillisNow());
        }
        if (reply.outcome() != io.tenure.raft.Outcome.DONE) {
            return refused(slot.requestId, explain(reply.outcome()), reply.term(), reply.leader());
        }
        ClientReply.Builder builder = newReply(slot.requestId, Outcome.DONE, reply.term(), reply.leader());
        return switch (slot.kind) {
            case GET, GET_SESSION, GET_BOUNDED ->
                withFound(atIndex(builder, slot.kind, reply), slot.shape, reply.found());
            case WRITE -> builder.setIndex(reply.index()).build();
            case AWAIT_APPLIED, BACKUP, ADMIN, HISTORY ->
                throw new IllegalArgumentException(slot.kind + " has its own kind of response");
            case TRANSFER -> withLeaderAddress(builder, reply.leader()).build();
            case OPEN_SESSION ->
                builder.setClientConnections(crowd())
                        .setSession(SessionOpened.newBuilder()
                                .setSession(reply.session())
                                .setBirthIndex(reply.index())
                                .setWindow(sessionWindow))
                        .build();
        };
    }

    /**
     * Builds a status response, with metrics and placement only for the monitor privilege. {@code report} is null
     * unless requested.
     */
    ClientReply.Builder nodeStatus(long requestId, List<SlowWrite> slowWrites, NodeReport report, boolean isMonitor) {
        NodeStatus status = status();
        long leftMillis =
                status.leased() ? Math.max(0, (status.leaseEndNanos() - clock.nanoTime()) / NANOS_PER_MILLI) : -1;
        MemberView members = cluster.members();
        String refusal = members.isRemoved() ? "" : replica.peerRefusal().get();
        io.tenure.protocol.proto.NodeStatus.Builder encoded = membership(status)
                .setRole(status.role().name())
                .setTerm(status.term())
                .setLeaderId(status.leader())
                .setLeaseLeftMillis(leftMillis)
                .setLastIndex(status.lastIndex())
                .setAppliedIndex(replica.store().appliedIndex())
                .addAllSlowWrites(slowWrites)
                .setTrouble(
                        members.isRemoved()
                                ? removedText() + "; stop it"
                                : joined(joined(trouble(status), waitingDeletion(status, isMonitor)), refusal));
        if (status.timing() != null) {
            encoded.setTiming(timing(status.timing()));
        }
        if (report != null) {
            encoded.setReport(report);
        }
        Placement placement = replica.published().placement().placement().get();
        if (placement != null && isMonitor) {
            encoded.setPlacement(PlacementCodec.encode(placement));
        }
        if (isMonitor) {
            encoded.addAllPeers(replica.peers().get());
            Map<String, Long> numbers = PlacementCodec.numbersOf(
                    replica.published().placement().health().get());
            replica.metrics().forEach((name, value) -> numbers.put(name, value.getAsLong()));
            numbers.forEach((name, value) ->
                    encoded.addNumbers(NamedNumber.newBuilder().setName(name).setValue(value)));
        }
        return statusReply(requestId, status, encoded);
    }

    /** Returns what every client asks for periodically, which thousands of them must be able to afford. */
    ClientReply.Builder briefStatus(long requestId) {
        NodeStatus status = status();
        return statusReply(requestId, status, membership(status));
    }

    private io.tenure.protocol.proto.NodeStatus.Builder membership(NodeStatus status) {
        MemberView members = cluster.members();
        io.tenure.protocol.proto.NodeStatus.Builder encoded = io.tenure.protocol.proto.NodeStatus.newBuilder()
                .setNodeId(cluster.nodeId())
                .setClusterId(cluster.clusterId())
                .setCommitIndex(status.commitIndex())
                .setRemoved(members.isRemoved())
                .setEarlyCommit(replica.published().earlyCommit())
                .setHasGeoTiming(replica.published().hasGeoTiming())
                .setConfigurationIndex(members.committed().position().index())
                .setNextNodeId(members.committed().nextId());
        for (var member : members.current().members()) {
            if (!member.clientAddress().isEmpty()) {
                encoded.addMembers(MemberCodec.encode(member)
                        .setIncarnation(replica.incarnations().applyAsLong(member.id())));
            }
        }
        return encoded;
    }

    private ClientReply.Builder statusReply(
            long requestId, NodeStatus status, io.tenure.protocol.proto.NodeStatus.Builder encoded) {
        return newReply(requestId, Outcome.DONE, status.term(), status.leader())
                .setStatus(encoded)
                .setClientConnections(crowd());
    }

    private static io.tenure.protocol.proto.Timing timing(Timing timing) {
        return io.tenure.protocol.proto.Timing.newBuilder()
                .setHeartbeatMillis(timing.heartbeatNanos() / NANOS_PER_MILLI)
                .setLeaseMillis(timing.leaseMillis())
                .setElectionTimeoutMinMillis(timing.electionTimeoutMinNanos() / NANOS_PER_MILLI)
                .setElectionTimeoutMaxMillis(timing.electionTimeoutMaxNanos() / NANOS_PER_MILLI)
                .build();
    }

    private ClientReply.Builder newReply(long requestId, Outcome outcome, long term, int leader) {
        ClientReply.Builder builder = ClientReply.newBuilder()
                .setId(requestId)
                .setOutcome(outcome)
                .setNodeId(cluster.nodeId())
                .setTerm(term)
                .setLeaderId(leader);
        return outcome == Outcome.DONE || outcome == Outcome.PROVISIONAL ? builder : withLeaderAddress(builder, leader);
    }

    private ClientReply.Builder withLeaderAddress(ClientReply.Builder builder, int leader) {
        HostPort address = cluster.clientAddresses().get(leader);
        return address == null
                ? builder
                : builder.setLeaderAddress(address.toString())
                        .setLeaderIncarnation(replica.incarnations().applyAsLong(leader));
    }

    private Explained explain(io.tenure.raft.Outcome outcome) {
        String node = "node " + cluster.nodeId();
        return switch (outcome) {
            case DONE -> new Explained(Outcome.DONE, "");
            case NOT_LEADER -> new Explained(Outcome.NOT_LEADER, FixedReasons.notLeader(cluster.nodeId()));
            case NO_LEASE ->
                new Explained(Outcome.NO_LEASE, node + " is the leader, but has no valid lease at the moment");
            case BUSY -> new Explained(Outcome.BUSY, node + " has too many requests in flight");
            case UNKNOWN -> new Explained(Outcome.UNKNOWN, node + " lost leadership before it could respond");
            case SESSION_EXPIRED -> new Explained(Outcome.SESSION_EXPIRED, "the session has expired");
            case NUMBER_TOO_OLD ->
                new Explained(Outcome.NUMBER_TOO_OLD, "the request ID is too old: it is below the session's window");
            case LEADER_SILENT ->
                new Explained(Outcome.NOT_CURRENT, node + " knows no leader, or got no response from the leader");
            case OFFER_UNCOMMITTED ->
                new Explained(
                        Outcome.BUSY,
                        node
                                + " has not yet committed a write that the read must reflect; a member may be slow, full or unreachable");
            case BEHIND ->
                new Explained(
                        Outcome.NOT_CURRENT, node + " has not yet applied the log entries that the read must reflect");
            case DISK_FULL -> new Explained(Outcome.DISK_FULL, diskFull());
            // Full memory has no outcome of its own. The reason shows that the disk is not the problem.
            case MEMORY_FULL ->
                new Explained(Outcome.DISK_FULL, status().memory().toString());
            case TARGET_UNKNOWN ->
                new Explained(
                        Outcome.INVALID,
                        "no such member; members are "
                                + cluster.clientAddresses().keySet());
            case TARGET_NOT_VOTER ->
                notTransferred("the target node is a learner, or is being removed; only a voter can lead");
            case TARGET_SILENT ->
                notTransferred("no node that could become the leader has responded to " + node + " recently");
            case TARGET_BEHIND -> notTransferred("the log of the target node is too far behind that of " + node);
            case TARGET_FULL -> notTransferred("the disk of the target node is full");
            case TRANSFER_IN_PROGRESS ->
                notTransferred("a leadership transfer from " + node + " is already in progress");
            case TRANSFER_ABORTED ->
                notTransferred("the target node did not take over in time; " + node + " is still the leader");
            case TRANSFER_UNCONFIRMED ->
                notTransferred(node + " is no longer the leader, but the target node was not elected");
        };
    }

    private static Explained notTransferred(String reason) {
        return new Explained(Outcome.NOT_TRANSFERRED, reason);
    }

    private String diskFull() {
        String trouble = trouble(status());
        return trouble.isEmpty()
                ? "too many disks are full: no majority of the members has free space for a write"
                : trouble;
    }

    /** Describes a shortage of disk space or memory, or returns the empty string. */
    private static String trouble(NodeStatus status) {
        String disk = status.disk().isFull() || status.disk().isScarce()
                ? status.disk().toString()
                : "";
        String memory = status.memory().isNearlyFull() ? status.memory().toString() : "";
        return joined(disk, memory);
    }

    /**
     * Describes a large deletion that full disks hold up, or returns the empty string. A follower of a leader says
     * nothing, because the others may have finished without it. Only a monitor learns the names of keys.
     */
    private String waitingDeletion(NodeStatus status, boolean isMonitor) {
        KeyInterval range = replica.store().rangeBeingDeleted();
        boolean lacksSpace = status.leader() < 0
                ? status.disk().isFull()
                : replica.published().areDisksFull();
        if (range == null || !lacksSpace) {
            return "";
        }
        String end = HiddenKeys.contains(range.end()) ? " on" : " up to " + quoted(range.end());
        return HealthFindings.DELETION_WAITS + ", and until then nobody can read or write its keys"
                + (isMonitor ? ", which are among the keys from " + quoted(range.start()) + end : "");
    }

    private static String quoted(byte[] key) {
        return '"' + UserText.escape(ByteString.copyFrom(key)) + '"';
    }

    private static String joined(String first, String second) {
        return first + (first.isEmpty() || second.isEmpty() ? "" : "; ") + second;
    }
}
