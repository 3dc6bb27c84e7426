package io.tenure.transport.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.tls.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The bytes that a client of HTTP/1 has sent. It decodes them only on demand, so pipelined requests cost no more than
 * their bytes. After a {@link BadHttpException}, the start of the next request is unknown, and the connection must be
 * closed. Confined to one thread.
 */
public final class HttpInput {
    /** What a parsed header or trailer takes besides its text. Its line has at least four bytes. */
    private static final int HEADER_BYTES = 128;

    /** A head is in memory three times: in the decoder, as text, and parsed. */
    private static final int HEAD_COPIES = 3;

    private static final int SHOWN_CHARS_MAX = 100;

    private final String portName;
    private final int lineBytesMax;
    private final int headersBytesMax;
    private final List<Object> decoded = new ArrayList<>(2);
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    private ByteBuf piece = Unpooled.EMPTY_BUFFER;

    /** Null between requests, because it keeps a buffer of the size of its longest line. */
    private Decoder decoder;

    /** Null until the request line is read. */
    private HttpRequest head;

    private long headBytes;

    /** What the decoder has taken since the last piece of the body. It keeps trailers until they are complete. */
    private int framingBytes;

    private boolean isAmidBody;

    /** Null unless the input is malformed. The part of a body that precedes the fault is returned first. */
    private BadHttpException fault;

    /** Errors call the port "the {@code portName}". */
    public HttpInput(String portName, int lineBytesMax, int headersBytesMax) {
        this.portName = portName;
        this.lineBytesMax = lineBytesMax;
        this.headersBytesMax = headersBytesMax;
    }

    public void append(ByteBuf received) {
        bytes = bytes.isReadable() ? bytes.discardSomeReadBytes() : Unpooled.buffer(received.readableBytes());
        bytes.writeBytes(received);
    }

    /** The bytes that wait to be decoded. */
    public int waitingBytes() {
        return bytes.readableBytes();
    }

    /** Roughly the memory in use, with that of the head until {@link #dropHead}. */
    public long heldBytes() {
        long headerCount = head == null ? 0 : head.headers().size();
        return HEAD_COPIES * headBytes
                + HEADER_BYTES * (headerCount + framingBytes / 4)
                + bytes.capacity()
                + piece.capacity();
    }

    /** Whether the end of the current request's body is still to be decoded. */
    public boolean isAmidBody() {
        return isAmidBody;
    }

    /** Whether a part of a further request has arrived. Clients may send empty lines between requests. */
    public boolean hasBegunHead() {
        return bytes.isReadable() || (decoder != null && head != null);
    }

    /** Whether the request line has been read, and names the method HEAD. The rest may be malformed. */
    public boolean isHeadMethod() {
        return head != null && head.method().equals(HttpMethod.HEAD);
    }

    /** Returns the head of the next request, or null if it is incomplete. The last body must have been decoded. */
    public HttpRequest nextHead() {
        piece = Unpooled.EMPTY_BUFFER;
        while (head == null && bytes.isReadable() && isLineEnd(bytes.getByte(bytes.readerIndex()))) {
            bytes.skipBytes(1);
        }
        int before = bytes.readableBytes();
        boolean isComplete = decode();
        headBytes += head == null ? 0 : before - bytes.readableBytes();
        if (isComplete) {
            checkVersion(head.protocolVersion());
            checkFraming(head.headers());
        }
        return isComplete ? head : null;
    }

    private static boolean isLineEnd(byte next) {
        return next == '\r' || next == '\n';
    }

    /** Frees the head, which the decoder would keep while a body streams. It must precede the next head. */
    public void dropHead() {
        if (head != null) {
            head.headers().clear();
        }
        head = null;
        headBytes = 0;
    }

    /** Returns the next bytes of the body, which may be none. What the caller leaves unread is returned again. */
    public ByteBuf body() {
        if (!piece.isReadable()) {
            piece = Unpooled.EMPTY_BUFFER;
            if (isAmidBody) {
                int before = bytes.readableBytes();
                boolean hasResult = decode();
                framingBytes = hasResult ? 0 : Math.min(framingBytes + before - bytes.readableBytes(), headersBytesMax);
            }
        }
        return piece;
    }

    /** Decodes until there is a result or the bytes run out, and returns whether there was one. */
    private boolean decode() {
        try {
            int before = -1;
            while (fault == null && decoded.isEmpty() && bytes.isReadable() && before != bytes.readableBytes()) {
                before = bytes.readableBytes();
                decoder = decoder == null ? new Decoder() : decoder;
                decoder.decodeSome();
            }
            decoded.forEach(result -> take((HttpObject) result));
            if (fault != null && !piece.isReadable()) {
                throw fault;
            }
            return !decoded.isEmpty();
        } finally {
            decoded.forEach(ReferenceCountUtil::release);
            decoded.clear();
            bytes = bytes.isReadable() ? bytes : Unpooled.EMPTY_BUFFER;
        }
    }

    private void take(HttpObject result) {
        if (result.decoderResult().isFailure()) {
            fault = malformed(result.decoderResult().cause());
            isAmidBody = true;
            return;
        }
        isAmidBody = !(result instanceof LastHttpContent);
        decoder = isAmidBody ? decoder : null;
        if (result instanceof HttpContent content && content.content().isReadable()) {
            // The content is a view of bytes that the next append may move.
            piece = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(content.content()));
        }
    }

    private BadHttpException malformed(Throwable cause) {
        if (isAmidBody) {
            return badRequest("the chunked body is not valid HTTP");
        } else if (cause instanceof TooLongHttpLineException) {
            return new BadHttpException(
                    HttpResponseStatus.REQUEST_URI_TOO_LONG,
                    "the request line is longer than " + lineBytesMax + " bytes");
        } else if (cause instanceof TooLongHttpHeaderException) {
            return new BadHttpException(
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    "the headers are longer than " + headersBytesMax + " bytes");
        } else if (head == null) {
            return badRequest("this is the " + portName + ", and the request line is not valid HTTP");
        }
        String why = Tokens.redact(String.valueOf(cause.getMessage()));
        return badRequest("the headers are not valid: " + OneLine.of(why, SHOWN_CHARS_MAX));
    }

    private void checkVersion(HttpVersion version) {
        if (!version.protocolName().equals("HTTP")) {
            throw badRequest("this is the " + portName + ", and the request line names another protocol");
        } else if (version.majorVersion() != 1) {
            throw new BadHttpException(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED, "use HTTP/1.1 or HTTP/1.0");
        }
    }

    /** Refuses a request whose end a proxy might see elsewhere than Netty does. */
    private void checkFraming(HttpHeaders headers) {
        if (headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
            if (!tokens(headers, HttpHeaderNames.TRANSFER_ENCODING).equals(List.of("chunked"))) {
                throw new BadHttpException(
                        HttpResponseStatus.NOT_IMPLEMENTED, "only Transfer-Encoding: chunked is supported");
            }
        } else if (isAmidBody && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
            // Netty assumes a body after the handshake of an early WebSocket draft.
            throw badRequest("a body needs Content-Length or Transfer-Encoding: chunked");
        }
    }

    private static BadHttpException badRequest(String why) {
        return new BadHttpException(HttpResponseStatus.BAD_REQUEST, why);
    }

    /** Returns the elements of all lines of a comma-separated header, in lower case. */
    public static List<String> tokens(HttpHeaders headers, CharSequence name) {
        return tokens(String.join(",", headers.getAll(name)));
    }

    /** Returns the elements of a comma-separated list, in lower case. */
    public static List<String> tokens(String list) {
        return Stream.of(list.split(",", -1))
                .map(token -> token.strip().toLowerCase(Locale.ROOT))
                .filter(token -> !token.isEmpty())
                .toList();
    }

    /** Frees everything, because no further request is read. */
    public void clear() {
        dropHead();
        decoder = null;
        framingBytes = 0;
        bytes = Unpooled.EMPTY_BUFFER;
        piece = Unpooled.EMPTY_BUFFER;
    }

    /** In a pipeline, Netty's decoder would decode all requests that have arrived. */
    private final class Decoder extends HttpRequestDecoder {
        Decoder() {
            super(new HttpDecoderConfig().setMaxInitialLineLength(lineBytesMax).setMaxHeaderSize(headersBytesMax));
        }

        void decodeSome() {
            try {
                decode(null, bytes, decoded);
            } catch (Exception e) {
                throw new IllegalStateException("the decoder reports bad input as a result, and must not throw", e);
            }
        }

        @Override
        protected HttpMessage createMessage(String[] requestLine) throws Exception {
            head = (HttpRequest) super.createMessage(requestLine);
            return head;
        }
    }
}
