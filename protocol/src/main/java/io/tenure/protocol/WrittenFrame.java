package io.tenure.protocol;

import io.netty.buffer.ByteBuf;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;

/** Encodes the {@code ClientReply} for a successful write as a frame, without the protobuf runtime. */
final class WrittenFrame {
    private static final int ID = 1 << 3;
    private static final int OUTCOME = 2 << 3;
    private static final int NODE_ID = 4 << 3;
    private static final int TERM = 5 << 3;
    private static final int LEADER_ID = 6 << 3;
    private static final int INDEX = 8 << 3;

    private static final int TRANSACTION = 15 << 3 | 2;

    private static final int FOLLOWING = ClientReply.FOLLOWING_FIELD_NUMBER << 3;
    private static final int HELD = 1 << 3;
    private static final int CHANGED = 2 << 3;
    private static final int SETTLED = 3 << 3;
    private static final int STEPS = 6 << 3 | 2;
    private static final int TIME_MILLIS = 8 << 3;
    private static final int STEP_CHANGED = 2 << 3;
    private static final int STEP_REVISION = 3 << 3;

    /** The size limit of a reply: 14 fields, each with a one-byte tag and a varint. */
    private static final int MESSAGE_BYTES_MAX = 14 * 11;

    private WrittenFrame() {}

    /**
     * Writes the frame for {@code count} plain SETs with consecutive IDs and indexes to the end of {@code buffer},
     * which grows if need be.
     */
    static void append(ByteBuf buffer, long requestId, int nodeId, long term, int leaderId, long index, int count) {
        int header = begin(buffer, requestId, nodeId, term, leaderId, index);
        field(buffer, FOLLOWING, count - 1);
        end(buffer, header);
    }

    /** Writes the frame for a successful transaction whose only step was a SET without a TTL. */
    static void appendJudgedSet(
            ByteBuf buffer, long requestId, int nodeId, long term, int leaderId, long index, long timeMillis) {
        int header = begin(buffer, requestId, nodeId, term, leaderId, index);
        int transaction = beginPart(buffer, TRANSACTION);
        field(buffer, HELD, 1);
        field(buffer, CHANGED, 1);
        field(buffer, SETTLED, 1);
        int step = beginPart(buffer, STEPS);
        field(buffer, STEP_CHANGED, 1);
        field(buffer, STEP_REVISION, index);
        endPart(buffer, step);
        field(buffer, TIME_MILLIS, timeMillis);
        endPart(buffer, transaction);
        end(buffer, header);
    }

    /** Starts a frame, and returns the position of its header. */
    private static int begin(ByteBuf buffer, long requestId, int nodeId, long term, int leaderId, long index) {
        buffer.ensureWritable(Frames.HEADER_BYTES + MESSAGE_BYTES_MAX);
        int header = buffer.writerIndex();
        buffer.writerIndex(header + Frames.HEADER_BYTES);
        field(buffer, ID, requestId);
        field(buffer, OUTCOME, Outcome.DONE_VALUE);
        field(buffer, NODE_ID, nodeId);
        field(buffer, TERM, zigZag(term));
        field(buffer, LEADER_ID, zigZag(leaderId));
        field(buffer, INDEX, index);
        return header;
    }

    private static void end(ByteBuf buffer, int header) {
        buffer.setInt(header, buffer.writerIndex() - header - Frames.HEADER_BYTES);
    }

    /** Starts a nested message of less than 128 bytes, and returns the position of its length. */
    private static int beginPart(ByteBuf buffer, int tag) {
        return buffer.writeByte(tag).writeByte(0).writerIndex() - 1;
    }

    private static void endPart(ByteBuf buffer, int lengthAt) {
        buffer.setByte(lengthAt, buffer.writerIndex() - lengthAt - 1);
    }

    private static long zigZag(long value) {
        return (value << 1) ^ (value >> 63);
    }

    /** Writes a varint field, but omits the default value 0, as protobuf does. */
    private static void field(ByteBuf buffer, int tag, long value) {
        if (value != 0) {
            varint(buffer, tag);
            varint(buffer, value);
        }
    }

    private static void varint(ByteBuf buffer, long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            buffer.writeByte((int) ((rest & 0x7f) | 0x80));
        }
        buffer.writeByte((int) rest);
    }
}
