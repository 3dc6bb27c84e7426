package io.tenure.generated.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.http.OpenApi;
import io.tenure.api.http.RawHttp;
import io.tenure.generated.Run;
import io.tenure.reference.ports.HttpMeaning;
import io.tenure.reference.ports.HttpMeaning.Request;
import io.tenure.reference.ports.Patterns;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A response of the HTTP port. The names of its headers are in lower case. */
record Response(int status, Map<String, String> headers, ByteString body) {
    static final OpenApi API = new OpenApi();

    /** Sends a request on a new connection, which the caller closes. */
    static RawHttp open(Run run, int node, Request request) throws IOException {
        return send(run, connect(run, node), request);
    }

    private static RawHttp connect(Run run, int node) throws IOException {
        return new RawHttp(
                run.cluster().socket(run.user(), run.cluster().nodes().httpPort(node)));
    }

    private static RawHttp send(Run run, RawHttp http, Request request) throws IOException {
        // A list of entity tags may be spread over repeated headers.
        boolean repeats = run.draw().oneIn(2);
        List<String> headers = new TreeMap<>(request.headers())
                .entrySet().stream()
                        .flatMap(header -> Stream.of(header.getValue().split(repeats ? "(?<=\"), " : "\n"))
                                .map(part -> header.getKey() + ": " + part))
                        .toList();
        String body = request.body().isValidUtf8()
                ? "'" + request.body().toStringUtf8() + "'"
                : "@<(xxd -r -p <<< " + HexFormat.of().formatHex(request.body().toByteArray()) + ")";
        run.say("curl -X " + request.method() + " $HTTP'" + request.target() + "'"
                + headers.stream().map(header -> " -H '" + header + "'").collect(Collectors.joining())
                + (request.body().isEmpty() ? "" : " --data-binary " + body));
        String content = Patterns.letters(request.body());
        String framed = content.isEmpty() || !run.draw().oneIn(4)
                ? "Content-Length: " + content.length() + "\r\n\r\n" + content
                : Stream.of(content.substring(0, content.length() / 2), content.substring(content.length() / 2))
                        .filter(chunk -> !chunk.isEmpty())
                        .map(chunk -> "%x\r\n%s\r\n".formatted(chunk.length(), chunk))
                        .collect(Collectors.joining("", "Transfer-Encoding: chunked\r\n\r\n", "0\r\n\r\n"));
        return http.send("%s %s HTTP/1.1\r\nHost: localhost\r\n%s%s"
                .formatted(
                        request.method(),
                        request.target(),
                        headers.stream().map(header -> header + "\r\n").collect(Collectors.joining()),
                        framed));
    }

    static Response to(Run run, Request request) throws IOException {
        return to(run, run.node(), request);
    }

    /** Also checks the response against {@code openapi.json}. */
    static Response to(Run run, int node, Request request) throws IOException {
        Optional<String> token = run.drawToken();
        String name = run.httpConnectionName(token.isPresent() ? "http token" : "http", node);
        RawHttp http = run.cluster()
                .connection(
                        name,
                        RawHttp.class,
                        () -> token.isPresent()
                                ? new RawHttp(run.cluster()
                                        .socketForTokens(run.cluster().nodes().httpPort(node)))
                                : connect(run, node));
        send(
                run,
                http,
                token.map(each -> request.withHeader("Authorization", "Bearer " + each))
                        .orElse(request));
        Response response = parse(http.readResponse(request.method().equals("HEAD")));
        if ("close".equals(response.headers.get("connection"))) {
            run.cluster().disconnect(name);
        }
        if (response.headers.getOrDefault("content-type", "").startsWith("application/json")
                && !response.body.isEmpty()) {
            JsonNode json = JsonMapper.shared().readTree(response.body.toByteArray());
            API.checkResponse(request.method(), request.target(), response.status, json);
        }
        return response;
    }

    /** Reads a whole response, or the head of an event stream. */
    static Response readFrom(RawHttp http) throws IOException {
        return parse(http.readResponse(false));
    }

    private static Response parse(String text) {
        String[] parts = text.split("\n\n", 2);
        Map<String, String> headers = parts[0].lines()
                .skip(1)
                .map(line -> line.split(": ", 2))
                .collect(Collectors.toMap(header -> header[0], header -> header[1]));
        return new Response(Integer.parseInt(parts[0].substring(9, 12)), headers, Patterns.bytes(parts[1]));
    }

    Map<?, ?> json() {
        return HttpMeaning.parse(body);
    }

    String describe() {
        return HttpMeaning.describe(status, headers.get("etag"), headers.get("content-type"), body);
    }

    /** Requires one of the refusals that apply, and returns whether there is any. */
    boolean isRefused(boolean isDenied, boolean isInvalid) {
        boolean isRefused = status == 403 ? isDenied : isInvalid && (status == 400 || status == 413);
        assertThat(isRefused || !(isDenied || isInvalid || status == 400 || status == 403))
                .as("%s %s agrees with denied=%s and invalid=%s", status, body.toStringUtf8(), isDenied, isInvalid)
                .isTrue();
        return isRefused;
    }
}
