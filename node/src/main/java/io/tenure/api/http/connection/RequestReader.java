package io.tenure.api.http.connection;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads one request with Netty's decoder, and not a byte beyond it, so pipelined requests stay in the socket until
 * their turn. After an {@link HttpException} the start of the next request is unknown, and the connection must be
 * closed.
 */
public final class RequestReader {
    /**
     * The size limit of the request line. It leaves room for three keys of the maximum length with every byte
     * percent-encoded.
     */
    private static final int LINE_BYTES_MAX = 40 << 10;

    private static final int HEADERS_BYTES_MAX = 8 << 10;

    /** The estimated memory overhead of one header line. */
    private static final int HEADER_BYTES = 128;

    /** The request head is in memory three times: in the decoder, as text, and parsed. */
    private static final int HEAD_COPIES = 3;

    private final int bodyBytesMax;
    private final Predicate<Request> takesValue;
    private final Decoder decoder = new Decoder();
    private final List<Object> decoded = new ArrayList<>(2);
    private final ByteString.Output body = ByteString.newOutput();

    /** Null until the request line is read. */
    private HttpRequest head;

    /** The request without its body, or null until the head is read. */
    private Request request;

    private long headBytes;
    private long trailerBytes;
    private boolean isComplete;

    /** {@code takesValue} tells whether the body of a PUT is the value of a key. */
    public RequestReader(int bodyBytesMax, Predicate<Request> takesValue) {
        this.takesValue = takesValue;
        this.bodyBytesMax = bodyBytesMax;
    }

    /** Reads on, and returns whether the head is complete. */
    public boolean readHead(ByteBuf in) {
        int before = in.readableBytes();
        boolean isProgress = true;
        while (request == null && isProgress) {
            isProgress = step(in);
        }
        if (head != null) {
            headBytes += (long) HEAD_COPIES * (before - in.readableBytes());
        }
        return request != null;
    }

    /** Reads on after the head, and returns whether the request is complete. */
    public boolean readBody(ByteBuf in) {
        boolean isProgress = true;
        while (!isComplete && isProgress) {
            isProgress = step(in);
        }
        return isComplete;
    }

    /** The request with as much of its body as has been read. Only a PUT or POST keeps its body. */
    public Request request() {
        boolean keepsBody =
                request.method().equals(HttpMethod.PUT) || request.method().equals(HttpMethod.POST);
        return request.withBody(keepsBody ? body.toByteString() : ByteString.EMPTY);
    }

    /**
     * The values of the header Authorization. They are not part of {@link Request}, so that they cannot be printed with
     * it.
     */
    public List<String> authorizations() {
        return head.headers().getAll(HttpHeaderNames.AUTHORIZATION);
    }

    /** Whether the request has been read to its end. Right after the head, that means that it has no body. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Whether at least the request line has been read. */
    public boolean hasBegun() {
        return head != null;
    }

    public boolean isHeadMethod() {
        return head != null && head.method().equals(HttpMethod.HEAD);
    }

    /** Whether the client waits for status 100 before it sends the body. */
    public boolean expectsContinue() {
        return !isComplete
                && !request.isHttp10()
                && !tokens(HttpHeaderNames.EXPECT).isEmpty();
    }

    /** The size that the body may reach. A chunked body is taken for small until it has proved to be large. */
    public long expectedBodyBytes() {
        return HttpUtil.getContentLength(head, body.size() > Quotas.SMALL_BYTES_MAX ? bodyBytesMax() : 0L);
    }

    /** Roughly the memory that this reader uses. */
    public long heldBytes() {
        long headerLines = head == null ? 0 : head.headers().size();
        return headBytes + HEADER_BYTES * headerLines + trailerBytes + body.size();
    }

    private boolean step(ByteBuf in) {
        int before = in.readableBytes();
        if (before == 0) {
            return false;
        }
        try {
            decoder.decodeSome(in, decoded);
            boolean isBodiless = decoded.size() == 2;
            for (Object part : decoded) {
                take((HttpObject) part, isBodiless);
            }
            if (request != null && decoded.isEmpty()) {
                countChunkFraming(before - in.readableBytes());
            }
            return in.readableBytes() < before || !decoded.isEmpty();
        } finally {
            decoded.forEach(ReferenceCountUtil::release);
            decoded.clear();
        }
    }

    /**
     * Adds an upper bound for the memory of HTTP trailers, which Netty buffers internally. Each trailer line has at
     * least 4 bytes.
     */
    private void countChunkFraming(int bytes) {
        trailerBytes += (long) Math.min(bytes, HEADERS_BYTES_MAX) * (HEADER_BYTES / 4);
    }

    private void take(HttpObject part, boolean isBodiless) {
        if (part.decoderResult().isFailure()) {
            throw malformed(part.decoderResult().cause());
        }
        if (part instanceof HttpRequest) {
            checkVersion(head.protocolVersion());
            checkFraming(isBodiless);
            checkExpectation();
            request = Request.of(head);
            checkLengthIsKnown();
        } else if (part instanceof HttpContent content) {
            trailerBytes = 0;
            checkSize((long) body.size() + content.content().readableBytes());
            byte[] bytes = ByteBufUtil.getBytes(content.content());
            body.write(bytes, 0, bytes.length);
            isComplete = content instanceof LastHttpContent;
        }
    }

    private HttpException malformed(Throwable cause) {
        if (request != null) {
            return HttpException.badRequest("the chunked body is malformed");
        }
        if (cause instanceof TooLongHttpLineException) {
            return HttpException.of(
                    HttpResponseStatus.REQUEST_URI_TOO_LONG,
                    "the request line is longer than " + LINE_BYTES_MAX + " bytes");
        }
        if (cause instanceof TooLongHttpHeaderException) {
            return HttpException.of(
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    "the headers are longer than " + HEADERS_BYTES_MAX + " bytes");
        }
        return HttpException.badRequest(
                head == null
                        ? "this is the HTTP port, and the request line is not valid HTTP"
                        : "the headers are not valid: " + Request.shown(String.valueOf(cause.getMessage())));
    }

    private static void checkVersion(HttpVersion version) {
        if (!version.protocolName().equals("HTTP")) {
            throw HttpException.badRequest("this is the HTTP port, and the request line names another protocol");
        }
        if (version.majorVersion() != 1) {
            throw HttpException.of(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED, "use HTTP/1.1 or HTTP/1.0");
        }
    }

    private void checkFraming(boolean isBodiless) {
        if (head.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)) {
            if (!tokens(HttpHeaderNames.TRANSFER_ENCODING).equals(List.of("chunked"))) {
                throw HttpException.of(
                        HttpResponseStatus.NOT_IMPLEMENTED, "the only supported Transfer-Encoding is chunked");
            }
        } else if (!isBodiless && !head.headers().contains(HttpHeaderNames.CONTENT_LENGTH)) {
            // Netty assumes a body after the handshake of an early WebSocket draft. A proxy would not, so refuse the
            // request.
            throw HttpException.badRequest("a body needs Content-Length or Transfer-Encoding: chunked");
        }
        checkSize(HttpUtil.getContentLength(head, 0L));
    }

    /**
     * In HTTP/1.1, a request without a length has no body. A client of HTTP/1.0 may send one, which must not be taken
     * for empty.
     */
    private void checkLengthIsKnown() {
        boolean needsBody = head.method().equals(HttpMethod.POST)
                || (head.method().equals(HttpMethod.PUT) && takesValue.test(request));
        if (needsBody && request.isHttp10() && !head.headers().contains(HttpHeaderNames.CONTENT_LENGTH)) {
            throw HttpException.of(
                    HttpResponseStatus.LENGTH_REQUIRED,
                    "a " + head.method() + " over HTTP/1.0 needs Content-Length, even if its body is empty");
        }
    }

    /**
     * Returns the size limit of the body. A transaction has room for the largest value in Base64, and for its key and
     * conditions.
     */
    private long bodyBytesMax() {
        return head.method().equals(HttpMethod.POST) ? bodyBytesMax * 4L / 3 + (16 << 10) : bodyBytesMax;
    }

    private void checkSize(long bytes) {
        if (bytes > bodyBytesMax()) {
            throw HttpException.of(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    head.method().equals(HttpMethod.POST)
                            ? "the body is larger than the limit of " + bodyBytesMax()
                                    + " bytes (4/3 of limits.valueBytesMax, and 16 KiB)"
                            : "the value is larger than the limit of " + bodyBytesMax
                                    + " bytes (limits.valueBytesMax)");
        }
    }

    private void checkExpectation() {
        if (!tokens(HttpHeaderNames.EXPECT).stream().allMatch("100-continue"::equals)) {
            throw HttpException.of(HttpResponseStatus.EXPECTATION_FAILED, "the only supported Expect is 100-continue");
        }
    }

    private List<String> tokens(AsciiString header) {
        return tokens(String.join(",", head.headers().getAll(header)));
    }

    /** The elements of a comma-separated header, in lower case. */
    public static List<String> tokens(String list) {
        return Stream.of(list.split(",", -1))
                .map(token -> token.strip().toLowerCase(Locale.ROOT))
                .filter(token -> !token.isEmpty())
                .toList();
    }

    /**
     * Netty's decoder, which is called directly, because in a pipeline it would decode all the requests that have
     * arrived.
     */
    private final class Decoder extends HttpRequestDecoder {
        Decoder() {
            super(new HttpDecoderConfig()
                    .setMaxInitialLineLength(LINE_BYTES_MAX)
                    .setMaxHeaderSize(HEADERS_BYTES_MAX));
        }

        void decodeSome(ByteBuf in, List<Object> out) {
            try {
                decode(null, in, out);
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
