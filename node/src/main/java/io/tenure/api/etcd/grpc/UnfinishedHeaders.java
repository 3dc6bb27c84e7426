package io.tenure.api.etcd.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

/**
 * Measures the frames of a connection whose headers are still to be continued. Netty keeps them until the last one has
 * arrived, and does not tell their size.
 */
final class UnfinishedHeaders {
    private static final int PREFACE_BYTES = 24;

    /** A frame begins with three bytes of length, one for its type and one for its flags. */
    private static final int START_BYTES = 5;

    /** The first bytes of the current frame, and how many of them have arrived. The preface counts as a frame. */
    private long start;

    private int startBytes = START_BYTES;
    private int restBytes = PREFACE_BYTES;
    private int bytes;

    int bytes() {
        return bytes;
    }

    /** Looks at the next bytes of the connection, and leaves them unread. */
    void scan(ByteBuf input) {
        for (int at = input.readerIndex(); at < input.writerIndex(); ) {
            if (startBytes < START_BYTES) {
                start = start << Byte.SIZE | input.getUnsignedByte(at++);
                startBytes++;
                restBytes = Http2CodecUtil.FRAME_HEADER_LENGTH - START_BYTES + payloadBytes();
            } else {
                int skipped = Math.min(restBytes, input.writerIndex() - at);
                at += skipped;
                restBytes -= skipped;
                if (restBytes == 0) {
                    endFrame();
                }
            }
        }
    }

    private int payloadBytes() {
        return (int) (start >> Short.SIZE);
    }

    private void endFrame() {
        byte type = (byte) (start >> Byte.SIZE);
        boolean hasHeaders = type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION;
        bytes = hasHeaders && (start & Http2Flags.END_HEADERS) == 0 ? bytes + payloadBytes() : 0;
        start = 0;
        startBytes = 0;
    }
}
