package io.tenure.api.etcd.grpc;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.CallHeaders;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;

/** Reads the headers of a gRPC call, and builds those of its response, as "gRPC over HTTP2" specifies them. */
final class GrpcHeaders {
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    private static final AsciiString ACCEPT_ENCODING = AsciiString.cached("grpc-accept-encoding");
    private static final AsciiString HAS_LEADER = AsciiString.cached("hasleader");
    private static final AsciiString TOKEN = AsciiString.cached("token");

    static final Http2Headers RESPONSE = ReadOnlyHttp2Headers.serverHeaders(
            false, HttpResponseStatus.OK.codeAsText(), HttpHeaderNames.CONTENT_TYPE, GRPC);

    private static final Http2Headers OK_TRAILERS = ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.of("0"));

    /** Clients drop a response whose headers exceed 8 KiB. */
    private static final int MESSAGE_CHARS_MAX = 4 << 10;

    private static final int HEADER_OVERHEAD_BYTES = 32;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private GrpcHeaders() {}

    /** Whether the client means to speak gRPC. Any other request is served as in HTTP/1. */
    static boolean isMeantAsGrpc(Http2Headers request) {
        return AsciiString.of(request.get(HttpHeaderNames.CONTENT_TYPE, "")).startsWith(GRPC)
                || EtcdMethod.ofGrpcPath(String.valueOf(request.path())) != null;
    }

    /**
     * Returns the response to a request that is not gRPC, or null. Its status is not 200, which other clients would
     * take for a success.
     */
    static Http2Headers refusalOfOtherProtocol(Http2Headers request) {
        CharSequence type = request.get(HttpHeaderNames.CONTENT_TYPE);
        boolean isGrpc = AsciiString.contentEquals(GRPC, type)
                || (type != null && type.toString().matches("application/grpc(\\+proto)?(;.*)?"));
        if (isGrpc && HttpMethod.POST.asciiName().contentEquals(request.method())) {
            return null;
        }
        HttpResponseStatus status =
                isGrpc ? HttpResponseStatus.METHOD_NOT_ALLOWED : HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE;
        return trailersOnly(StatusCode.INVALID_ARGUMENT, "for gRPC, this port accepts only a POST of " + GRPC)
                .status(status.codeAsText());
    }

    /** Refuses a call of either protocol whose headers are too large, as HTTP/2 counts them. */
    static void checkSize(Http2Headers request) throws BadCallException {
        long bytes = 0;
        for (Map.Entry<CharSequence, CharSequence> header : request) {
            bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
        }
        if (bytes > CallHeaders.BYTES_MAX) {
            throw new BadCallException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "the call has " + bytes + " bytes of metadata, but the limit is " + CallHeaders.BYTES_MAX
                            + " bytes");
        }
    }

    static CallHeaders parse(Http2Headers request) throws BadCallException {
        checkSize(request);
        EtcdMethod method = EtcdMethod.ofGrpcPath(String.valueOf(request.path()));
        if (method == null) {
            throw new BadCallException(StatusCode.UNIMPLEMENTED, "unknown method " + request.path());
        }
        CharSequence encoding = request.get(ENCODING, "identity");
        if (!usesGzip(request) && !"identity".contentEquals(encoding)) {
            throw new BadCallException(
                    StatusCode.UNIMPLEMENTED, "grpc: this port cannot decompress " + encoding + "; use gzip");
        }
        CharSequence token = request.get(TOKEN, request.get(HttpHeaderNames.AUTHORIZATION));
        return new CallHeaders(
                method,
                CallHeaders.nanosOf(request.get(TIMEOUT)),
                "true".contentEquals(request.get(HAS_LEADER, "")),
                token == null ? null : token.toString());
    }

    static boolean usesGzip(Http2Headers request) {
        return "gzip".contentEquals(request.get(ENCODING, ""));
    }

    /** Returns the headers that end a call after {@link #RESPONSE}. */
    static Http2Headers trailers(StatusCode code, String message) {
        return code == StatusCode.OK ? OK_TRAILERS : withStatus(new DefaultHttp2Headers(false), code, message);
    }

    /** Returns the headers that end a call which has sent nothing. */
    static Http2Headers trailersOnly(StatusCode code, String message) {
        Http2Headers headers = new DefaultHttp2Headers(false).add(RESPONSE).add(ACCEPT_ENCODING, "gzip");
        return withStatus(headers, code, message);
    }

    private static Http2Headers withStatus(Http2Headers headers, StatusCode code, String message) {
        headers.addInt(STATUS, code.number());
        return message.isEmpty() ? headers : headers.add(MESSAGE, percentEncoded(message));
    }

    /** HTTP/2 forbids a space at either end of a value, so those are encoded too. A long text is truncated. */
    private static String percentEncoded(String message) {
        byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
        StringBuilder text = new StringBuilder(Math.min(bytes.length, MESSAGE_CHARS_MAX));
        for (int i = 0; i < bytes.length && text.length() < MESSAGE_CHARS_MAX; i++) {
            boolean isAtEnd = i == 0 || i == bytes.length - 1 || text.length() == MESSAGE_CHARS_MAX - 1;
            if (bytes[i] >= (isAtEnd ? '!' : ' ') && bytes[i] <= '~' && bytes[i] != '%') {
                text.append((char) bytes[i]);
            } else {
                text.append('%').append(HEX.toHexDigits(bytes[i]));
            }
        }
        return text.toString();
    }
}
