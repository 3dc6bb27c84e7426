package io.tenure.api.http.connection;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.transport.http.HttpInput;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An HTTP request. Path and parameters hold one byte per character, because keys need not be text.
 *
 * @param host the host that the client addressed, without a port; "localhost" if it named none
 * @param headers the headers that the routes use, with repeated lines joined by commas
 */
public record Request(
        HttpMethod method,
        String host,
        String path,
        Map<String, List<String>> parameters,
        Map<String, String> headers,
        boolean isHttp10,
        boolean keepsAlive,
        ByteString body) {
    private static final List<String> USED_HEADERS = List.of(
            "Accept",
            "If-Match",
            "If-None-Match",
            "Content-Range",
            "Content-Encoding",
            "Last-Event-ID",
            "Content-Type",
            "Host",
            "Origin",
            "Sec-Fetch-Site");
    private static final Pattern ABSOLUTE_TARGET = Pattern.compile("(?i)https?://([^/?]*+)");
    private static final Pattern AUTHORITY =
            Pattern.compile("(\\[[0-9A-Za-z:.%_~-]++]|[0-9A-Za-z._~%!$&'()*+,;=-]*+)(?::[0-9]*+)?");

    /**
     * Parses a head. The body is left empty.
     *
     * @throws HttpException if the target or the host is malformed
     */
    public static Request of(HttpRequest head) {
        List<String> hosts = head.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.size() > 1) {
            throw HttpException.badRequest("Host is given " + hosts.size() + " times; once is allowed");
        }
        String host = hosts.isEmpty() ? "localhost" : hostOf(hosts.get(0));
        String target = head.uri();
        Matcher absolute = ABSOLUTE_TARGET.matcher(target);
        if (absolute.lookingAt()) {
            host = hostOf(absolute.group(1));
            target = (target.startsWith("/", absolute.end()) ? "" : "/") + target.substring(absolute.end());
        }
        if (target.chars().anyMatch(letter -> letter == '#' || letter < ' ' || letter == 0x7f)) {
            throw HttpException.badRequest("the URL contains a # or a control character; percent-encode it, as in %23");
        }
        QueryStringDecoder decoder = QueryStringDecoder.builder()
                .charset(StandardCharsets.ISO_8859_1)
                .semicolonIsNormalChar(true)
                .build(target);
        boolean isHttp10 = head.protocolVersion().minorVersion() == 0;
        List<String> options = HttpInput.tokens(head.headers(), HttpHeaderNames.CONNECTION);
        boolean keepsAlive = !options.contains("close") && (!isHttp10 || options.contains("keep-alive"));
        try {
            return new Request(
                    head.method(),
                    host,
                    decoder.path(),
                    decoder.parameters(),
                    usedHeaders(head),
                    isHttp10,
                    keepsAlive,
                    ByteString.EMPTY);
        } catch (IllegalArgumentException e) {
            throw HttpException.badRequest("a % in the URL is not followed by two hexadecimal digits; write it as %25");
        }
    }

    private static String hostOf(String authority) {
        Matcher found = AUTHORITY.matcher(authority);
        if (!found.matches()) {
            throw HttpException.badRequest("the host is '" + shown(authority) + "'; allowed: HOST or HOST:PORT");
        }
        return found.group(1);
    }

    private static Map<String, String> usedHeaders(HttpRequest head) {
        return USED_HEADERS.stream()
                .filter(head.headers()::contains)
                .collect(Collectors.toMap(
                        name -> name, name -> String.join(", ", head.headers().getAll(name))));
    }

    public Request withBody(ByteString newBody) {
        return new Request(method, host, path, parameters, headers, isHttp10, keepsAlive, newBody);
    }

    /** Returns a header's value. The name is one of {@link #USED_HEADERS}, spelled as it is there. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    public static ByteString bytes(String letters) {
        return ByteString.copyFrom(letters, StandardCharsets.ISO_8859_1);
    }

    public static String shown(String letters) {
        return OneLine.of(bytes(letters).toStringUtf8(), 100);
    }

    /** Rejects all other parameters, so that a misspelled name cannot widen a scan or drop a TTL. */
    public void allow(String... names) {
        List<String> allowed = List.of(names);
        parameters.keySet().forEach(name -> {
            if (!allowed.contains(name)) {
                throw HttpException.badRequest("unknown parameter '" + shown(name) + "'; allowed: "
                        + (allowed.isEmpty() ? "none" : String.join(", ", allowed)));
            }
        });
    }

    public Optional<String> text(String name) {
        List<String> values = parameters.getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw HttpException.badRequest(name + " is given " + values.size() + " times; once is allowed");
        }
        return values.stream().findFirst();
    }

    Optional<ByteString> parameter(String name) {
        return text(name).map(Request::bytes);
    }

    /** The parameter {@code key}, for the paths that need it. */
    public ByteString key() {
        ByteString key = parameter("key")
                .orElseThrow(
                        () -> HttpException.badRequest("the parameter key is missing, as in " + path + "?key=name1"));
        return checkedKey(key);
    }

    public static ByteString checkedKey(ByteString key) {
        String tooLong = Limits.tooLong("key", key.size(), Limits.KEY_BYTES_MAX);
        if (tooLong != null) {
            throw HttpException.badRequest(tooLong);
        }
        return key;
    }

    /** Whether the method is one that changes something. */
    public boolean isWrite() {
        return method.equals(HttpMethod.PUT) || method.equals(HttpMethod.DELETE) || method.equals(HttpMethod.POST);
    }

    /** This request's path and query, with one parameter replaced. */
    public String targetWith(String name, String value) {
        return targetWith(Map.of(name, value));
    }

    /** Returns this request's path and query, with several parameters replaced. */
    public String targetWith(Map<String, String> replaced) {
        Map<String, String> all = new TreeMap<>();
        parameters.forEach((each, values) -> all.put(each, values.get(0)));
        all.putAll(replaced);
        return all.entrySet().stream()
                .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining("&", path + "?", ""));
    }

    public boolean flag(String name) {
        return switch (text(name).orElse("false")) {
            case "", "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw HttpException.badRequest(name + " must be true or false");
        };
    }

    public Optional<Long> number(String name, long min, long max) {
        return text(name).map(digits -> {
            if (!digits.matches("[0-9]{1,18}") || Long.parseLong(digits) < min || Long.parseLong(digits) > max) {
                throw HttpException.badRequest(name + " is '" + shown(digits) + "'; allowed: " + min + ".." + max);
            }
            return Long.parseLong(digits);
        });
    }

    /** The key range that {@code key}, {@code prefix}, {@code start} and {@code end} all allow. */
    public KeySpan span() {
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
            throw HttpException.badRequest("the key range given by " + String.join(", ", parameters.keySet())
                    + " is empty; the start must be the lower key, even in reverse");
        }
        String wrong = Limits.tooLong(
                "bound", Math.max(span.getStart().size(), span.getEnd().size()), Limits.BOUND_BYTES_MAX);
        if (wrong != null) {
            throw HttpException.badRequest(wrong);
        }
        return span.build();
    }
}
