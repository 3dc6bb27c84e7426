package io.tenure.transport.client;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameException;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.transport.ParsedSize;
import java.io.IOException;

/**
 * Measures the large requests of one connection before they are parsed. A frame of empty steps takes fifty times its
 * size, and a node would run out of memory before it could refuse the request. Confined to the network thread.
 */
final class RequestMeasure {
    /** A request with more than {@link Limits#KEYS_A_REQUEST_MAX} keys is longer. */
    private static final int MEASURED_BYTES_MIN = 2 * Limits.KEYS_A_REQUEST_MAX;

    /** The largest valid transaction grows by half as much. */
    private static final long GROWTH_BYTES_MAX = 16 << 20;

    /** Deeper than any request can be. */
    private static final int DEPTH_MAX = 16;

    private static final Descriptor REQUEST = ClientRequest.getDescriptor();

    private final boolean isLimited;
    private long lastBytes;

    /** A forwarding node has no limit. It has bounded its requests itself, and all its clients share the connection. */
    RequestMeasure(FrameDecoder decoder, boolean isForwarder) {
        isLimited = !isForwarder;
        decoder.inspectWith(MEASURED_BYTES_MIN, this::measure);
    }

    /** Loads protobuf's descriptors, which takes too long for the network thread. */
    static void prepare() {
        var _ = REQUEST.getFields();
    }

    /** The memory of the last request that was large enough to be measured. */
    long lastBytes() {
        return lastBytes;
    }

    private void measure(ByteBuf frame) {
        int frameBytes = frame.readableBytes();
        CodedInputStream encoding = frame.nioBufferCount() == 1
                ? CodedInputStream.newInstance(frame.nioBuffer())
                : CodedInputStream.newInstance(new ByteBufInputStream(frame));
        try {
            lastBytes = ParsedSize.of(REQUEST, encoding, DEPTH_MAX).bytes();
        } catch (IOException e) {
            throw new FrameException("a frame that is not the expected message: " + e.getMessage(), e);
        }
        if (isLimited && lastBytes - frameBytes > GROWTH_BYTES_MAX) {
            throw new FrameException("a request of " + frameBytes + " bytes that would take " + lastBytes
                    + " once it is parsed; a request may have at most " + Limits.ATOMIC_KEYS_MAX + " keys");
        }
    }
}
