package io.tenure.api.http.connection;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.tenure.protocol.tls.Tokens;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * A complete HTTP response. No header contains anything that a user has stored or sent.
 *
 * @param isRefusal whether it counts as an error of its caller; a missing key and a failed condition do not
 */
public record Response(
        HttpResponseStatus status,
        String contentType,
        ByteString body,
        Map<String, String> headers,
        boolean isRefusal) {
    public static final String EVENT_STREAM = "text/event-stream";
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    public Response(HttpResponseStatus status, String contentType, ByteString body, Map<String, String> headers) {
        this(status, contentType, body, headers, isError(status));
    }

    /** Returns the 409 of a transaction, which is an ordinary result, unlike the 409 of a failed transfer. */
    public static Response failedTransaction(Json.Fields fields) {
        return new Response(HttpResponseStatus.CONFLICT, "application/json", Json.object(fields), Map.of(), false);
    }

    public static Response notModified() {
        return text(HttpResponseStatus.NOT_MODIFIED, "");
    }

    public static Response json(HttpResponseStatus status, Json.Fields fields) {
        return new Response(status, "application/json", Json.object(fields), Map.of());
    }

    public static Response text(HttpResponseStatus status, String lines) {
        return new Response(status, "text/plain; charset=utf-8", ByteString.copyFromUtf8(lines), Map.of());
    }

    /**
     * Returns an error response. Errors quote the request and end up in the logs of clients, so a misplaced token is
     * hidden.
     */
    public static Response error(HttpResponseStatus status, String why) {
        Response response = json(status, json -> json.writeStringProperty("error", Tokens.redact(why)));
        return status.equals(HttpResponseStatus.SERVICE_UNAVAILABLE) ? response.with("retry-after", "1") : response;
    }

    public Response with(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new Response(status, contentType, body, more, isRefusal);
    }

    public HttpResponse head() {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        describe(head.headers(), contentType);
        headers.forEach(head.headers()::set);
        if (status.equals(HttpResponseStatus.NOT_MODIFIED)) {
            // Omit Content-Type from a 304, because a cache would copy it to its stored response.
            head.headers().remove(HttpHeaderNames.CONTENT_TYPE);
        } else if (!contentType.equals(EVENT_STREAM) || !body.isEmpty()) {
            HttpUtil.setContentLength(head, body.size());
        }
        return head;
    }

    /**
     * Sets the content type, and headers that keep browsers from rendering a value and caches from serving a stale one.
     */
    private static void describe(HttpHeaders headers, String contentType) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .set(HttpHeaderNames.DATE, DATE.format(Instant.now()))
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_CACHE)
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, "default-src 'none'")
                .set("x-content-type-options", "nosniff");
    }

    private static boolean isError(HttpResponseStatus status) {
        return status.code() >= HttpResponseStatus.BAD_REQUEST.code()
                && !status.equals(HttpResponseStatus.NOT_FOUND)
                && !status.equals(HttpResponseStatus.PRECONDITION_FAILED);
    }
}
