package io.tenure.api.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes that a client of HTTP/1 has sent. It decodes them only on demand, so pipelined requests cost no more than
 * their bytes. After an exception, the start of the next request is unknown. Confined to the port's loop.
 */
final class HttpInput {
    /** The limit of the request line, and of all headers together. */
    static final int HEAD_BYTES_MAX = 8 << 10;

    /** A header line of four bytes takes about 128 once it is parsed. */
    private static final int HEADER_GROWTH = 32;

    private final Decoder decoder = new Decoder();
    private final List<Object> decoded = new ArrayList<>(2);
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    private ByteBuf piece = Unpooled.EMPTY_BUFFER;

    /** What the decoder has taken since its last result. It keeps headers and trailers until they are complete. */
    private int swallowedBytes;

    private boolean isAmidBody;

    /** Null unless the input is malformed. The part of a body that precedes the fault is returned first. */
    private BadCallException fault;

    void append(ByteBuf received) {
        bytes = bytes.isReadable() ? bytes.discardSomeReadBytes() : Unpooled.buffer(received.readableBytes());
        bytes.writeBytes(received);
    }

    /** The bytes that wait to be decoded. */
    int waitingBytes() {
        return bytes.readableBytes();
    }

    long heldBytes() {
        return bytes.capacity() + piece.capacity() + (long) HEADER_GROWTH * swallowedBytes;
    }

    /** Whether the end of the current request's body is still to be decoded. */
    boolean isAmidBody() {
        return isAmidBody;
    }

    /** Whether a part of a further request has arrived. Clients may send empty lines between requests. */
    boolean hasBegunHead() {
        return bytes.isReadable() || swallowedBytes > 0;
    }

    /** Returns the head of the next request, or null if it is incomplete. The last body must have been decoded. */
    HttpRequest nextHead() throws BadCallException {
        piece = Unpooled.EMPTY_BUFFER;
        while (swallowedBytes == 0 && bytes.isReadable() && isLineEnd(bytes.getByte(bytes.readerIndex()))) {
            bytes.skipBytes(1);
        }
        return decode();
    }

    private static boolean isLineEnd(byte next) {
        return next == '\r' || next == '\n';
    }

    /** Returns the next bytes of the body, which may be none. What the caller leaves unread is returned again. */
    ByteBuf body() throws BadCallException {
        if (!piece.isReadable()) {
            piece = Unpooled.EMPTY_BUFFER;
            if (isAmidBody) {
                decode();
            }
        }
        return piece;
    }

    /** Decodes until there is a result or the bytes run out, and returns the result if it is a head. */
    private HttpRequest decode() throws BadCallException {
        try {
            for (int before = -1;
                    fault == null && decoded.isEmpty() && bytes.isReadable() && before != bytes.readableBytes(); ) {
                before = bytes.readableBytes();
                decoder.decodeSome(bytes, decoded);
                swallowedBytes = Math.min(swallowedBytes + before - bytes.readableBytes(), HEAD_BYTES_MAX);
            }
            HttpRequest head = null;
            for (Object result : decoded) {
                take((HttpObject) result);
                head = result instanceof HttpRequest request ? request : head;
            }
            if (fault != null && !piece.isReadable()) {
                throw fault;
            }
            return head;
        } finally {
            decoded.forEach(ReferenceCountUtil::release);
            decoded.clear();
            bytes = bytes.isReadable() ? bytes : Unpooled.EMPTY_BUFFER;
        }
    }

    private void take(HttpObject result) {
        if (result.decoderResult().isFailure()) {
            isAmidBody = true;
            fault = BadCallException.invalid("this is the etcd port of Tenure, and the request is not valid HTTP: "
                    + BadCallException.shown(
                            String.valueOf(result.decoderResult().cause().getMessage())));
            return;
        }
        swallowedBytes = 0;
        isAmidBody = !(result instanceof LastHttpContent);
        if (result instanceof HttpContent content) {
            // The content is a view of bytes that the next append may move.
            piece = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(content.content()));
        }
    }

    void clear() {
        bytes = Unpooled.EMPTY_BUFFER;
        piece = Unpooled.EMPTY_BUFFER;
    }

    /** In a pipeline, Netty's decoder would decode all requests that have arrived. */
    private static final class Decoder extends HttpRequestDecoder {
        Decoder() {
            super(new HttpDecoderConfig()
                    .setMaxInitialLineLength(HEAD_BYTES_MAX)
                    .setMaxHeaderSize(HEAD_BYTES_MAX));
        }

        void decodeSome(ByteBuf in, List<Object> out) {
            try {
                decode(null, in, out);
            } catch (Exception e) {
                throw new IllegalStateException("the decoder reports bad input as a result, and must not throw", e);
            }
        }
    }
}
