package io.tenure.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.tenure.stage.HeapBytes;
import java.io.IOException;

/**
 * What a protobuf message takes on the heap once it is parsed without its unknown fields. That can be fifty times its
 * encoding, so it is measured in the encoding, which allocates nothing. The estimate errs on the high side.
 */
public final class ParsedSize {
    /** The headers of a message and its cached numbers, or those of a string of bytes and its array. */
    private static final int OBJECT_BYTES = 48;

    private static final int FIELD_BYTES = Long.BYTES;

    /** A list, its read-only view and its first array. */
    private static final int LIST_BYTES = 104;

    /** An element in a list's array, which grows by half. It can be encoded in one byte. */
    private static final int SLOT_BYTES = 12;

    private final int depthMax;
    private long bytes;
    private int elementCount;
    private boolean isTooDeep;

    private ParsedSize(int depthMax) {
        this.depthMax = depthMax;
    }

    /**
     * Reads a message to its end, and skips whatever is nested in more than {@code depthMax} messages.
     *
     * @throws IOException if the encoding is malformed
     */
    public static ParsedSize of(Descriptor type, CodedInputStream encoding, int depthMax) throws IOException {
        ParsedSize size = new ParsedSize(depthMax);
        size.addMessage(type, encoding, 0);
        size.bytes += encoding.getTotalBytesRead();
        return size;
    }

    public long bytes() {
        return bytes;
    }

    /** Counts the messages in lists, and those that have lists, whose repeats the parser may merge by copying. */
    public int elementCount() {
        return elementCount;
    }

    public boolean isTooDeep() {
        return isTooDeep;
    }

    private void addMessage(Descriptor type, CodedInputStream in, int depth) throws IOException {
        bytes += OBJECT_BYTES + (long) FIELD_BYTES * type.getFields().size();
        FieldDescriptor previous = null;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null && field.isRepeated()) {
                bytes += SLOT_BYTES + (field.equals(previous) ? 0 : LIST_BYTES);
            }
            previous = field;
            if (field != null && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                addDelimited(field, in, depth);
            } else {
                in.skipField(tag);
            }
        }
    }

    private void addDelimited(FieldDescriptor field, CodedInputStream in, int depth) throws IOException {
        int length = in.readRawVarint32();
        boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        if (isMessage && depth < depthMax) {
            elementCount += field.isRepeated() || hasList(field.getMessageType()) ? 1 : 0;
            int outer = in.pushLimit(length);
            addMessage(field.getMessageType(), in, depth + 1);
            in.popLimit(outer);
            return;
        }
        in.skipRawBytes(length);
        isTooDeep |= isMessage;
        // One character beyond Latin-1 makes a string use two bytes for each.
        boolean isText = field.getJavaType() == FieldDescriptor.JavaType.STRING;
        bytes += field.isPackable()
                ? (long) SLOT_BYTES * length
                : OBJECT_BYTES + HeapBytes.ofArray(isText ? 2L * length : length) - length;
    }

    private static boolean hasList(Descriptor type) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRepeated()) {
                return true;
            }
        }
        return false;
    }
}
