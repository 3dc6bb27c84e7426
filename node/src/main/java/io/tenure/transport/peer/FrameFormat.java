package io.tenure.transport.peer;

import com.google.protobuf.ByteString;
import io.tenure.model.ByteStrings;
import io.tenure.protocol.proto.Batch;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.RepairReply;
import io.tenure.raft.Entry;
import io.tenure.storage.entry.Base64Field;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.SessionTag;
import java.util.function.ToIntFunction;

/** Finds the {@link Format} that a frame requires. An older peer would acknowledge entries that it cannot apply. */
final class FrameFormat {
    private FrameFormat() {}

    /**
     * Whether a frame that this node has made is too new for a peer. From format 2 on, that is decided without parsing
     * any line.
     */
    static boolean exceeds(PeerFrame frame, int formatRead) {
        return of(frame, formatRead < Format.SECOND ? Format::of : FrameFormat::withoutParsing) > formatRead;
    }

    private static int withoutParsing(Entry entry) {
        boolean isPlainSet = entry.session() != Entry.NO_SESSION && !SessionTag.isTransactional(entry.session());
        return !isPlainSet && Base64Field.occursIn(entry) ? Format.FOURTH : Format.ofOperation(entry);
    }

    private static int of(PeerFrame frame, ToIntFunction<Entry> formatOf) {
        return switch (frame.getMessageCase()) {
            case APPEND_ENTRY -> of(frame.getAppendEntry().getBatch(), formatOf);
            case INSTALL_SNAPSHOT ->
                ofPiece(
                        frame.getInstallSnapshot().getOffset(),
                        frame.getInstallSnapshot().getData());
            case REPAIR_REPLY -> {
                RepairReply reply = frame.getRepairReply();
                yield Math.max(of(reply.getBatch(), formatOf), ofPiece(reply.getOffset(), reply.getData()));
            }
            default -> Format.FIRST;
        };
    }

    private static int of(Batch batch, ToIntFunction<Entry> formatOf) {
        if (batch.getTags().isEmpty()) {
            return Format.FIRST;
        }
        try {
            return BatchCodec.decode(batch, 0, Long.MAX_VALUE).stream()
                    .mapToInt(formatOf)
                    .max()
                    .orElseThrow();
        } catch (MalformedFrameException e) {
            throw new IllegalArgumentException("a batch that no peer could read", e);
        }
    }

    /**
     * Returns the storage format that a snapshot chunk requires, which only the first chunk shows. That suffices,
     * because no node accepts later chunks without the first.
     */
    private static int ofPiece(long offset, ByteString data) {
        if (offset > 0) {
            return Format.FIRST;
        }
        ByteStrings bytes = ByteStrings.in(data);
        return Format.ofSnapshot(bytes.array(), bytes.offset(), bytes.end());
    }
}
