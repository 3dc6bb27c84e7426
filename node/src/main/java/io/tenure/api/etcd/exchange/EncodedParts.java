package io.tenure.api.etcd.exchange;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;

/**
 * Encodes a message a part at a time, however deeply its long lists are nested. The parts are not messages, because the
 * length of a Range inside a Txn precedes all of its keys.
 */
final class EncodedParts {
    private record Field(int number, Iterator<?> messages) {}

    private final int partBytes;
    private final ArrayDeque<Field> unwritten = new ArrayDeque<>();
    private final Message head;

    EncodedParts(Message message, int partBytes) {
        this.partBytes = partBytes;
        head = takeApart(message);
    }

    /** The fields that precede all parts. Protobuf allows any order of fields. */
    Message head() {
        return head;
    }

    /** Returns about {@code partBytes}. A part is longer if it ends with a large value. */
    ByteString next() {
        ByteString.Output part = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(part);
        try {
            while (!unwritten.isEmpty() && out.getTotalBytesWritten() < partBytes) {
                writeNext(unwritten.element(), out);
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return part.toByteString();
    }

    private void writeNext(Field field, CodedOutputStream out) throws IOException {
        if (!field.messages().hasNext()) {
            unwritten.remove();
            return;
        }
        Message message = (Message) field.messages().next();
        out.writeTag(field.number(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(message.getSerializedSize());
        (message.getSerializedSize() <= partBytes ? message : takeApart(message)).writeTo(out);
    }

    /** Puts the fields that are messages before all that is unwritten, and returns the others. */
    private Message takeApart(Message message) {
        Message.Builder rest = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                List<?> messages = value instanceof List<?> list ? list : List.of(value);
                unwritten.addFirst(new Field(field.getNumber(), messages.iterator()));
                rest.clearField(field);
            }
        });
        return rest.build();
    }
}
