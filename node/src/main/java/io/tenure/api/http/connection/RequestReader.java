package io.tenure.api.http.connection;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.tenure.transport.http.HttpInput;
import java.util.List;
import java.util.function.Predicate;

/** Reads one request of the HTTP port with its whole body. After an exception, the connection must be closed. */
public final class RequestReader {
    /**
     * The size limit of the request line. It leaves room for three keys of the maximum length with every byte
     * percent-encoded.
     */
    private static final int LINE_BYTES_MAX = 40 << 10;

    private static final int HEADERS_BYTES_MAX = 8 << 10;

    private final HttpInput input;
    private final int bodyBytesMax;
    private final Predicate<Request> takesValue;
    private final ByteString.Output body = ByteString.newOutput();

    /** Null until the head is read. */
    private HttpRequest head;

    /** The request without its body, or null until the head is read. */
    private Request request;

    /** {@code takesValue} tells whether the body of a PUT is the value of a key. */
    public RequestReader(HttpInput input, int bodyBytesMax, Predicate<Request> takesValue) {
        this.input = input;
        this.takesValue = takesValue;
        this.bodyBytesMax = bodyBytesMax;
    }

    /** Returns the input of a new connection. */
    public static HttpInput newInput() {
        return new HttpInput("HTTP port", LINE_BYTES_MAX, HEADERS_BYTES_MAX);
    }

    /** Reads on, and returns whether the head is complete. */
    public boolean readHead() {
        if (head != null) {
            return true;
        }
        head = input.nextHead();
        if (head != null) {
            checkSize(HttpUtil.getContentLength(head, 0L));
            checkExpectation();
            request = Request.of(head);
            checkLengthIsKnown();
        }
        return head != null;
    }

    /** Reads on after the head, and returns whether the request is complete. */
    public boolean readBody() {
        for (ByteBuf piece = input.body(); piece.isReadable(); piece = input.body()) {
            checkSize((long) body.size() + piece.readableBytes());
            body.write(piece.array(), piece.arrayOffset() + piece.readerIndex(), piece.readableBytes());
            piece.skipBytes(piece.readableBytes());
        }
        return isComplete();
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
        return !input.isAmidBody();
    }

    /** Whether the client waits for status 100 before it sends the body. */
    public boolean expectsContinue() {
        return !isComplete()
                && !request.isHttp10()
                && !HttpInput.tokens(head.headers(), HttpHeaderNames.EXPECT).isEmpty();
    }

    /** The size that the body may reach. A chunked body is taken for small until it has proved to be large. */
    public long expectedBodyBytes() {
        return HttpUtil.getContentLength(head, body.size() > Quotas.SMALL_BYTES_MAX ? bodyBytesMax() : 0L);
    }

    /** The size of the body so far. */
    public long heldBytes() {
        return body.size();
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
        if (!HttpInput.tokens(head.headers(), HttpHeaderNames.EXPECT).stream().allMatch("100-continue"::equals)) {
            throw HttpException.of(HttpResponseStatus.EXPECTATION_FAILED, "the only supported Expect is 100-continue");
        }
    }
}
