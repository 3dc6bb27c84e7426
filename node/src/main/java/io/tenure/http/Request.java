package io.tenure.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A request that is whole. Path and parameters are bytes, a letter for each, as keys need not be text. */
record Request(
        HttpMethod method, String path, Map<String, List<String>> parameters, HttpHeaders headers, ByteString body) {
    /**
     * Copies it.
     *
     * @throws HttpException if it is no good HTTP
     */
    static Request of(FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            throw HttpException.badRequest(
                    "this is the port for HTTP, and the request is none, or its head is too long");
        }
        String target = request.uri().replaceFirst("^https?://[^/?]*", "");
        QueryStringDecoder decoder = QueryStringDecoder.builder()
                .charset(StandardCharsets.ISO_8859_1)
                .semicolonIsNormalChar(true)
                .build(target);
        try {
            return new Request(
                    request.method(),
                    decoder.path(),
                    decoder.parameters(),
                    request.headers(),
                    UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(request.content())));
        } catch (IllegalArgumentException e) {
            throw HttpException.badRequest(
                    "a % in the address is not followed by two hexadecimal digits; write it as %25");
        }
    }

    static ByteString bytes(String letters) {
        return ByteString.copyFrom(letters, StandardCharsets.ISO_8859_1);
    }

    static String shown(String letters) {
        return OneLine.of(bytes(letters).toStringUtf8(), 100);
    }

    /** A name with a slip in it must not widen a scan, or drop a time to live. */
    void allow(String... names) {
        List<String> allowed = List.of(names);
        parameters.forEach((name, values) -> {
            if (!allowed.contains(name)) {
                throw HttpException.badRequest("no parameter '" + shown(name) + "' here; allowed: "
                        + (allowed.isEmpty() ? "none" : String.join(", ", allowed)));
            }
            if (values.size() > 1) {
                throw HttpException.badRequest(name + " is given " + values.size() + " times; once is allowed");
            }
        });
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(parameters.get(name)).map(values -> values.get(0));
    }

    Optional<ByteString> parameter(String name) {
        return text(name).map(Request::bytes);
    }

    boolean flag(String name) {
        return switch (text(name).orElse("false")) {
            case "", "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw HttpException.badRequest(name + " is true or false");
        };
    }

    Optional<Long> number(String name, long min, long max) {
        return text(name).map(digits -> {
            if (!digits.matches("[0-9]{1,18}") || Long.parseLong(digits) < min || Long.parseLong(digits) > max) {
                throw HttpException.badRequest(name + " is '" + shown(digits) + "'; allowed: " + min + ".." + max);
            }
            return Long.parseLong(digits);
        });
    }

    /** The keys that {@code key}, {@code prefix}, {@code start} and {@code end} all allow. */
    KeySpan span() {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        KeySpan.Builder span = Spans.ofPrefix(parameter("prefix").orElse(ByteString.EMPTY)).toBuilder();
        Stream.of(parameter("start"), parameter("key"))
                .flatMap(Optional::stream)
                .filter(start -> order.compare(start, span.getStart()) > 0)
                .forEach(span::setStart);
        Stream.of(parameter("end"), parameter("key").map(Spans::behind))
                .flatMap(Optional::stream)
                .filter(end -> !span.hasEnd() || order.compare(end, span.getEnd()) < 0)
                .forEach(span::setEnd);
        if (span.hasEnd() && order.compare(span.getStart(), span.getEnd()) > 0) {
            throw HttpException.badRequest("no key fits all of " + String.join(", ", parameters.keySet())
                    + "; the lower key is the start, also in reverse");
        }
        String wrong = Limits.tooLong(
                "bound", Math.max(span.getStart().size(), span.getEnd().size()), Limits.BOUND_BYTES_MAX);
        if (wrong != null) {
            throw HttpException.badRequest(wrong);
        }
        return span.build();
    }
}
