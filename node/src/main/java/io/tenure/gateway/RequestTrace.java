package io.tenure.gateway;

import com.google.protobuf.ByteString;
import io.tenure.model.ByteStrings;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.entry.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Formats the requests that a leader receives for {@code dump.txt}, but only those within its rate limit. Confined to
 * the network thread.
 */
final class RequestTrace {
    /** The most bytes of keys and values that are formatted for one request. More would delay heartbeats. */
    private static final int BYTES_PER_REQUEST_MAX = 128 << 10;

    /** A long value is cut off here if it is not UTF-8 so far, because it is unreadable, and costly to format. */
    private static final int BINARY_BYTES_MAX = 64;

    private final RequestListener listener;

    /**
     * Whether a write of this frame was over the rate limit. The frame's later writes are then skipped too, which saves
     * a reading of the clock for each.
     */
    private boolean isFrameOverLimit;

    RequestTrace(RequestListener listener) {
        this.listener = listener;
    }

    void get(byte[] key) {
        if (listener.takesNext()) {
            listener.received("GET", new String(key, StandardCharsets.UTF_8), null);
        }
    }

    void getMany(List<ByteString> keys) {
        traceEach(keys, ByteString::size, key -> listener.received("GET", key.toStringUtf8(), null));
    }

    void write(Write write) {
        if (isFrameOverLimit) {
            listener.leaveOut(1);
        } else if (listener.takesNext()) {
            String value = write.operation().hasValue() ? shown(write.value()) : null;
            listener.received(write.operation().word(), text(write.key()), value);
        } else {
            isFrameOverLimit = true;
        }
    }

    /** Call it before the writes of each frame. */
    void beginFrame() {
        isFrameOverLimit = false;
    }

    void transaction(List<KeyStep> steps) {
        traceEach(steps, KeyStep::getSerializedSize, this::trace);
    }

    private <T> void traceEach(List<T> parts, ToIntFunction<T> bytesOf, Consumer<T> trace) {
        long bytes = 0;
        for (int i = 0; i < parts.size(); i++) {
            if (bytes > BYTES_PER_REQUEST_MAX) {
                listener.leaveOut(parts.size() - i);
                return;
            }
            if (!listener.takesNext()) {
                return;
            }
            trace.accept(parts.get(i));
            bytes += Math.min(RequestListener.VALUE_BYTES_MAX, bytesOf.applyAsInt(parts.get(i)));
        }
    }

    private void trace(KeyStep step) {
        if (!EtcdSteps.hasKey(step)) {
            return;
        }
        String value = switch (step.getKind()) {
            case SET, PUT, APPEND, SET_RANGE, ADD_DECIMAL -> shown(step.getValue());
            case ADD -> Long.toString(step.getAmount());
            default -> null;
        };
        listener.received(
                step.getKind() == StepKind.DELETE
                        ? Operation.DEL.word()
                        : step.getKind().name(),
                step.getKey().toStringUtf8(),
                value);
    }

    private String shown(ByteString value) {
        ByteStrings bytes = ByteStrings.in(value.substring(0, Math.min(value.size(), RequestListener.VALUE_BYTES_MAX)));
        return shown(new UnsafeBuffer(bytes.array(), bytes.offset(), bytes.end() - bytes.offset()));
    }

    private String shown(DirectBuffer value) {
        if (value.capacity() <= RequestListener.SHORT_BYTES_MAX) {
            return text(value);
        }
        byte[] start = start(value, BINARY_BYTES_MAX);
        if (LineFormat.isText(start, 0, start.length)) {
            if (listener.takesLong()) {
                return text(value);
            }
            start = start(value, RequestListener.SHORT_BYTES_MAX);
        }
        return new String(start, StandardCharsets.UTF_8) + "...";
    }

    private static byte[] start(DirectBuffer value, int bytesMax) {
        int end = bytesMax;
        while (end > 0 && (value.getByte(end) & 0xc0) == 0x80) {
            end--; // Do not cut a UTF-8 character in half.
        }
        byte[] start = new byte[end];
        value.getBytes(0, start);
        return start;
    }

    private static String text(DirectBuffer utf8) {
        return utf8.getStringWithoutLengthUtf8(0, Math.min(utf8.capacity(), RequestListener.VALUE_BYTES_MAX));
    }
}
