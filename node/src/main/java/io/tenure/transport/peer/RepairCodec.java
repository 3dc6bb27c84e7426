package io.tenure.transport.peer;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.cluster.RepairMessage;
import io.tenure.protocol.proto.RepairReply;
import io.tenure.protocol.proto.RepairRequest;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.SnapshotChunk;
import io.tenure.storage.entry.ConfigurationText;
import java.util.List;

/** The part of {@link PeerCodec} for repair messages. It is stateless and thread-safe. */
final class RepairCodec {
    private RepairCodec() {}

    static RepairRequest encode(RepairMessage.Request request) {
        return RepairRequest.newBuilder()
                .setFirstIndex(request.firstIndex())
                .setLastIncludedIndex(request.snapshot().index())
                .setLastIncludedTerm(request.snapshot().term())
                .setOffset(request.offset())
                .setLowestIndex(request.lowestIndex())
                .build();
    }

    static PeerMessage decode(RepairRequest request) throws MalformedFrameException {
        String what = "RepairRequest";
        FieldChecks.index(what, "first_index", request.getFirstIndex());
        EntryId snapshot =
                FieldChecks.id(what, "last_included", request.getLastIncludedIndex(), request.getLastIncludedTerm());
        FieldChecks.atLeast(what, "offset", request.getOffset(), 0);
        FieldChecks.index(what, "lowest_index", request.getLowestIndex());
        return new RepairMessage.Request(
                request.getFirstIndex(), snapshot, request.getOffset(), request.getLowestIndex());
    }

    /** The result shares the bytes of the entries and the chunk, without copying them. */
    static RepairReply encode(RepairMessage.Reply reply) {
        RepairReply.Builder encoded = RepairReply.newBuilder()
                .setTerm(reply.term())
                .setCommitIndex(reply.commitIndex())
                .setFirstIndex(reply.log().firstIndex())
                .setPreviousTerm(reply.log().previousTerm())
                .setLastIncludedTerm(EntryId.NONE.term())
                .setRepairing(reply.copy().repairing())
                .setDamaged(reply.copy().damaged())
                .setSnapshotIndex(reply.copy().snapshotIndex());
        if (!reply.log().entries().isEmpty()) {
            encoded.setBatch(BatchCodec.encode(reply.log().entries()));
        }
        if (reply.members() != null) {
            encoded.setConfiguration(ConfigurationText.withPosition(reply.members()));
        }
        SnapshotChunk chunk = reply.chunk();
        if (chunk != null) {
            encoded.setLastIncludedIndex(chunk.last().index())
                    .setLastIncludedTerm(chunk.last().term())
                    .setTotalBytes(chunk.totalBytes())
                    .setOffset(chunk.offset())
                    .setData(UnsafeByteOperations.unsafeWrap(chunk.bytes()));
        }
        return encoded.build();
    }

    static PeerMessage decode(RepairReply reply) throws MalformedFrameException {
        String what = "RepairReply";
        FieldChecks.term(what, "term", reply.getTerm(), EntryId.NONE.term());
        FieldChecks.index(what, "commit_index", reply.getCommitIndex());
        FieldChecks.index(what, "first_index", reply.getFirstIndex());
        long previousTerm = reply.hasPreviousTerm() ? reply.getPreviousTerm() : EntryId.NONE.term();
        FieldChecks.term(what, "previous_term", previousTerm, EntryId.NONE.term());
        // Entries may have a higher term than the sender, whose term comes from its metadata and can lag behind its
        // log.
        List<Entry> entries =
                reply.hasBatch() ? BatchCodec.decode(reply.getBatch(), EntryId.NONE.term(), Long.MAX_VALUE) : List.of();
        SnapshotChunk chunk = null;
        EntryId last = FieldChecks.id(what, "last_included", reply.getLastIncludedIndex(), reply.getLastIncludedTerm());
        if (last.index() > 0) {
            SnapshotCodec.checkPiece(what, reply.getOffset(), reply.getData().size(), reply.getTotalBytes());
            chunk = new SnapshotChunk(
                    last,
                    reply.getTotalBytes(),
                    reply.getOffset(),
                    reply.getData().toByteArray());
        }
        FieldChecks.index(what, "snapshot_index", reply.getSnapshotIndex());
        RepairMessage.Copy copy =
                new RepairMessage.Copy(reply.getRepairing(), reply.getDamaged(), reply.getSnapshotIndex());
        return new RepairMessage.Reply(
                reply.getTerm(),
                reply.getCommitIndex(),
                new RepairMessage.Entries(reply.getFirstIndex(), previousTerm, entries),
                chunk,
                copy,
                reply.getConfiguration().isEmpty() ? null : FieldChecks.configuration(what, reply.getConfiguration()));
    }
}
