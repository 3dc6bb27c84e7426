package io.tenure.protocol;

import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.StepKind;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The writes of one frame, parsed without the protobuf runtime. The frame is a {@code SetBatch}, a {@code SetRequest},
 * or a compare-and-set: a transaction that sets one key if the key has a certain revision. Other requests, and unusual
 * encodings of these three, are parsed as messages. A thread has one instance, which the next frame overwrites; use
 * {@link #copy} to keep it.
 *
 * <p>The fast path for compare-and-set, which starts here, raises their rate by 18% with 1,024 in flight, and saves 29%
 * of the CPU time of the leader's network thread. These are medians of 98 pairs of 200 ms, in which a cluster under
 * {@code bench.jar load} had it on and off.
 */
public final class SetFrame {
    /** The expected revision of an unconditional write. */
    public static final long ANY_REVISION = -1;

    /** The confirming node of a request that names none. */
    public static final int NO_NODE = -1;

    /** Longer frames are parsed as messages, which bounds the array that each thread keeps. */
    private static final int BYTES_MAX = 256 << 10;

    /** The leader encodes a compare-and-set in a single step, so it must be short. */
    private static final int COMPARE_AND_SET_BYTES_MAX = 16 << 10;

    private static final int BATCH = ClientRequest.SET_BATCH_FIELD_NUMBER << 3 | 2;
    private static final int KEY_OR_VALUE = 4 << 3 | 2;
    private static final int CONFIRMING_NODE = ClientRequest.CONFIRMING_NODE_FIELD_NUMBER << 3;
    private static final int SENT_MILLIS = ClientRequest.SENT_MILLIS_FIELD_NUMBER << 3;
    private static final int ID = 1 << 3;
    private static final int SET = 2 << 3 | 2;
    private static final int SESSION = 1 << 3 | 1;
    private static final int BIRTH_INDEX = 2 << 3;
    private static final int NUMBER = 3 << 3;
    private static final int KEY = 4 << 3 | 2;
    private static final int VALUE = 5 << 3 | 2;

    private static final int TRANSACTION = 7 << 3 | 2;
    private static final int CONDITION = 5 << 3 | 2;
    private static final int CONDITION_KEY = 1 << 3 | 2;
    private static final int CONDITION_REVISION = 4 << 3;
    private static final int STEP = 6 << 3 | 2;
    private static final int STEP_KIND = 1 << 3;
    private static final int STEP_KEY = 2 << 3 | 2;
    private static final int STEP_VALUE = 3 << 3 | 2;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** The high bit of each of eight bytes, which is 0 in ASCII. */
    private static final long NOT_ASCII = 0x8080_8080_8080_8080L;

    private static final int BYTES_INITIAL = 256;

    private long id;
    private long session;
    private long birthIndex;
    private long number;
    private long revision;
    private byte[] bytes = new byte[BYTES_INITIAL];
    private int frameLength;
    private int confirmingNode;
    private long sentMillis;

    // The positions in bytes of the first key, its value, the second key, and so on.
    private final int[] starts = new int[2 * Limits.BATCH_WRITES_MAX];
    private final int[] lengths = new int[2 * Limits.BATCH_WRITES_MAX];
    private int texts;

    SetFrame() {}

    /**
     * Whether the frame of {@code length} bytes at {@code index} may be one of these writes, judging by its first
     * bytes.
     */
    static boolean begins(ByteBuf buffer, int index, int length) {
        int at = index;
        int end = index + length;
        if (at < end && buffer.getByte(at) == ID) {
            at++;
            while (at < end && buffer.getByte(at) < 0) {
                at++;
            }
            at++;
        }
        int tag = at < end ? buffer.getUnsignedByte(at) : 0;
        return tag == TRANSACTION
                ? length <= COMPARE_AND_SET_BYTES_MAX
                : (tag == SET || tag == BATCH) && length <= BYTES_MAX;
    }

    /**
     * Reads a frame if its encoding is plain: the fields are in order, there are no others, and keys and values are
     * UTF-8. If it returns false, the contents of this instance mean nothing.
     */
    boolean read(ByteBuf buffer, int index, int length) {
        if (bytes.length < length) {
            bytes = new byte[Math.max(length, Math.min(BYTES_MAX, 2 * bytes.length))];
        }
        buffer.getBytes(index, bytes, 0, length);
        frameLength = length;
        Cursor cursor = new Cursor(bytes, length);
        id = cursor.varint(ID);
        long tag = cursor.tag();
        int operationLength = cursor.length();
        cursor.end = cursor.at + operationLength;
        if (!readOperation(cursor, tag) || cursor.left() > 0) {
            return false;
        }
        cursor.end = length;
        confirmingNode = NO_NODE;
        if (cursor.nextLong(CONFIRMING_NODE)) {
            confirmingNode = (int) cursor.varint();
            cursor.failed |= confirmingNode < 0;
        }
        sentMillis = cursor.nextLong(SENT_MILLIS) ? cursor.varint() : 0;
        return !cursor.failed && cursor.left() == 0 && isAllText();
    }

    private boolean readOperation(Cursor cursor, long tag) {
        session = cursor.fixed64(SESSION);
        birthIndex = cursor.varint(BIRTH_INDEX);
        number = cursor.varint(NUMBER);
        revision = ANY_REVISION;
        texts = 0;
        if (tag == SET) {
            readText(cursor, KEY);
            readText(cursor, VALUE);
            return true;
        }
        return tag == BATCH ? readBatch(cursor) : tag == TRANSACTION && readCompareAndSet(cursor);
    }

    private boolean readBatch(Cursor cursor) {
        int total = 0;
        while (texts < starts.length && cursor.isAt(KEY_OR_VALUE)) {
            total += readText(cursor, KEY_OR_VALUE);
        }
        return texts > 0 && texts % 2 == 0 && total <= Limits.BATCH_WRITES_BYTES_MAX;
    }

    private boolean readCompareAndSet(Cursor cursor) {
        int conditionLength = cursor.next(CONDITION) ? cursor.length() : 0;
        int leftBehindCondition = cursor.left() - conditionLength;
        int comparedLength = cursor.next(CONDITION_KEY) ? cursor.length() : 0;
        int comparedAt = cursor.skip(comparedLength);
        // The revision is zigzag-encoded, so an odd value is negative.
        long zigZag = cursor.next(CONDITION_REVISION) ? cursor.varint() : 1;
        revision = zigZag >>> 1;
        boolean isOneSet = (zigZag & 1) == 0
                && cursor.left() == leftBehindCondition
                && cursor.next(STEP)
                && cursor.length() == cursor.left()
                && cursor.varint(STEP_KIND) == StepKind.SET_VALUE;
        readText(cursor, STEP_KEY);
        readText(cursor, STEP_VALUE);
        return isOneSet
                && Arrays.equals(
                        bytes, starts[0], starts[0] + lengths[0], bytes, comparedAt, comparedAt + comparedLength);
    }

    /** Records the position of a key or value, which is empty if its field is absent, and returns its length. */
    private int readText(Cursor cursor, int tag) {
        int length = cursor.next(tag) ? cursor.length() : 0;
        starts[texts] = cursor.skip(length);
        lengths[texts++] = length;
        return length;
    }

    private boolean isAllText() {
        for (int i = 0; i < texts; i++) {
            if (!isAscii(starts[i], starts[i] + lengths[i])
                    && !UnsafeByteOperations.unsafeWrap(bytes, starts[i], lengths[i])
                            .isValidUtf8()) {
                return false;
            }
        }
        return true;
    }

    private boolean isAscii(int start, int end) {
        long all = 0;
        int at = start;
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            all |= (long) LONGS.get(bytes, at);
        }
        for (; at < end; at++) {
            all |= bytes[at];
        }
        return (all & NOT_ASCII) == 0;
    }

    /** Returns an instance that the next frame does not overwrite. */
    public SetFrame copy() {
        SetFrame copy = new SetFrame();
        copy.read(Unpooled.wrappedBuffer(bytes), 0, frameLength);
        return copy;
    }

    /** The number of writes. Each has the next {@link #id} and the next {@link #number}. */
    public int count() {
        return texts / 2;
    }

    /** Returns the follower that is to confirm the writes early, as in {@code ClientRequest}, or {@link #NO_NODE}. */
    public int confirmingNode() {
        return confirmingNode;
    }

    /** Returns the client's time, as in {@code ClientRequest}. */
    public long sentMillis() {
        return sentMillis;
    }

    /** Returns the ID of the first request, as in {@code ClientRequest}. */
    public long id() {
        return id;
    }

    /** Returns the session ID, as in {@code SetRequest}. */
    public long session() {
        return session;
    }

    /** Returns the log index at which the session was opened, as in {@code SetRequest}. */
    public long birthIndex() {
        return birthIndex;
    }

    /** Returns the first write's number within its session, as in {@code SetRequest}. */
    public long number() {
        return number;
    }

    /**
     * Returns the revision that the key must have: 0 if it must be absent, or {@link #ANY_REVISION} for a plain SET.
     */
    public long revision() {
        return revision;
    }

    /** The array that contains the keys and values. */
    public byte[] bytes() {
        return bytes;
    }

    public int keyStart(int write) {
        return starts[2 * write];
    }

    public int keyLength(int write) {
        return lengths[2 * write];
    }

    public int valueStart(int write) {
        return starts[2 * write + 1];
    }

    public int valueLength(int write) {
        return lengths[2 * write + 1];
    }

    /**
     * Reads fields one after the other. A truncated or malformed frame marks the cursor as failed, and further reads
     * return 0.
     */
    private static final class Cursor {
        private final byte[] bytes;
        private int end;
        private int at;
        private boolean failed;

        Cursor(byte[] bytes, int end) {
            this.bytes = bytes;
            this.end = end;
        }

        int left() {
            return end - at;
        }

        /** Reads a tag of one or two bytes. */
        long tag() {
            int from = at;
            long tag = varint();
            failed |= at - from > 2;
            return tag;
        }

        boolean isAt(int tag) {
            return at < end && bytes[at] == tag;
        }

        /** Consumes the tag if it comes next, and returns whether it did. */
        boolean next(int tag) {
            boolean comes = isAt(tag);
            at += comes ? 1 : 0;
            return comes;
        }

        /** Like {@link #next}, for a tag of two bytes. */
        boolean nextLong(int tag) {
            boolean comes = left() >= 2 && bytes[at] == (byte) (tag | 0x80) && bytes[at + 1] == tag >>> 7;
            at += comes ? 2 : 0;
            return comes;
        }

        /** Reads an optional varint field, or returns 0 if it is absent. */
        long varint(int tag) {
            return next(tag) ? varint() : 0;
        }

        /** Reads an optional fixed64 field, or returns 0 if it is absent. */
        long fixed64(int tag) {
            if (!next(tag)) {
                return 0;
            }
            int from = skip(Long.BYTES);
            long value = 0;
            for (int i = Long.BYTES - 1; i >= 0 && !failed; i--) {
                value = (value << 8) | (bytes[from + i] & 0xff);
            }
            return value;
        }

        /** Reads the length of a length-delimited field, which must fit into the frame. */
        int length() {
            long length = varint();
            failed |= length < 0 || length > left();
            return failed ? 0 : (int) length;
        }

        /** Skips {@code count} bytes, and returns the position of the first. */
        int skip(int count) {
            int from = at;
            failed |= count > left();
            at += failed ? 0 : count;
            return from;
        }

        private long varint() {
            long value = 0;
            for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
                byte each = bytes[at++];
                value |= (long) (each & 0x7f) << shift;
                if (each >= 0) {
                    return value;
                }
            }
            failed = true;
            return 0;
        }
    }
}
