package io.tenure.api.http;

import static io.tenure.api.http.RawHttp.statuses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.tenure.server.ClusterWithPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the conformance of a single node to RFC 9110 and RFC 9112, with raw requests. */
@Tag("full")
final class HttpProtocolTest {
    private static final String LAST = "GET / HTTP/1.1\r\nConnection: close\r\n\r\n";
    private static final String CHUNKED = "Transfer-Encoding: chunked\r\n\r\n";

    @TempDir
    private static Path directory;

    private static ClusterWithPorts cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new ClusterWithPorts(directory, 1, "limits: {valueBytesMax: 64 KiB}");
        cluster.client().delete("so that keys have revisions");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Sends the requests, and reads until the node closes the connection. */
    private static String ask(String requests) throws IOException {
        try (RawHttp http = new RawHttp(cluster.httpPort(0))) {
            return http.send(requests).readToEnd();
        }
    }

    private static String ask(String method, String target, String headers) throws IOException {
        return ask(method + " " + target + " HTTP/1.1\r\n" + headers + "Connection: close\r\n\r\n");
    }

    private static String put(String key, String value) {
        return "PUT /keys/" + key + " HTTP/1.1\r\nContent-Length: " + value.length() + "\r\n\r\n" + value;
    }

    static Stream<Arguments> refusedUploads() {
        return Stream.of(
                arguments(413, "Expect: 100-continue\r\nContent-Length: 70000\r\n\r\n"),
                arguments(413, "Content-Length: 70000\r\n\r\n"),
                arguments(413, CHUNKED + "10001\r\n" + "v".repeat(0x10001) + "\r\n0\r\n\r\n"),
                arguments(417, "Expect: a-miracle\r\nContent-Length: 500\r\n\r\n"),
                arguments(501, "Transfer-Encoding: gzip, chunked\r\n\r\n1\r\nv\r\n0\r\n\r\n"),
                arguments(400, "Transfer-Encoding: gzip\r\n\r\n"),
                arguments(400, "Content-Length: 1\r\n" + CHUNKED + "0\r\n\r\n"),
                arguments(400, "Content-Length: 1\r\nContent-Length: 2\r\n\r\nv"),
                arguments(400, "Content-Length: +1\r\n\r\nv"),
                arguments(400, "Content-Length : 1\r\n\r\nv"),
                arguments(400, CHUNKED + "1\r\nvv\r\n0\r\n\r\n"),
                arguments(400, CHUNKED + "1\r\nv\r\nx\r\n\r\n"),
                arguments(400, "Host: localhost\r\nHost: other\r\n\r\n"),
                arguments(400, "Host: two words\r\n\r\n"),
                arguments(431, "Long: " + "x".repeat(9000) + "\r\n\r\n"));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("refusedUploads")
    void aRefusedUploadIsAnsweredInOrderAndNoLaterPipelinedRequestRuns(int status, String rest) throws IOException {
        cluster.client().delete("refused");
        cluster.client().delete("inside");
        String responses =
                ask(put("before", "v") + "PUT /keys/refused HTTP/1.1\r\n" + rest + put("inside", "v") + LAST);

        assertThat(statuses(responses)).containsExactly(200, status);
        assertThat(responses).contains("connection: close");
        assertThat(cluster.client().get("refused")).isEmpty();
        assertThat(cluster.client().get("inside")).isEmpty();
    }

    @Test
    void aClientThatKeepsSendingStillGetsTheRefusal() throws IOException {
        assertThat(statuses(ask(put("huge", "v".repeat(16 << 20))))).containsExactly(413);
    }

    @Test
    void theErrorForAnOversizedTransactionStatesTheBodyLimit() throws IOException {
        assertThat(ask("POST", "/txn", "Content-Length: 103766\r\n"))
                .startsWith("HTTP/1.1 413 ")
                .contains("the body is larger than the limit of 103765 bytes");
    }

    @Test
    void aDeepPipelineIsAnsweredInOrder() throws IOException {
        String requests = IntStream.range(0, 300)
                .mapToObj(number -> put("deep", "n" + number) + "GET /keys/deep?raw HTTP/1.1\r\n\r\n")
                .collect(Collectors.joining());
        String responses = ask(requests + LAST);

        assertThat(statuses(responses)).hasSize(601).containsOnly(200);
        assertThat(responses)
                .containsSubsequence(IntStream.range(0, 300)
                        .mapToObj(number -> "\nn" + number + "HTTP")
                        .toList());
    }

    @Test
    void noPipelinedRequestRunsAfterARequestThatClosesTheConnection() throws IOException {
        assertThat(statuses(ask(LAST + put("behind", "v")))).containsExactly(200);
        assertThat(statuses(ask("GET / HTTP/1.0\r\n\r\n" + put("behind", "v")))).containsExactly(200);
        assertThat(ask("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n" + LAST))
                .containsSubsequence("connection: keep-alive", "connection: close");
        assertThat(cluster.client().get("behind")).isEmpty();
    }

    @Test
    void aHalfClosedConnectionGetsItsResponsesAndATruncatedBodyIsNotStored() throws IOException {
        String truncated = "PUT /keys/truncated HTTP/1.1\r\n";
        for (String rest : new String[] {"Content-Length: 5\r\n\r\nabc", CHUNKED + "3\r\nabc\r\n", "Content-Le"}) {
            assertThat(statuses(RawHttp.exchange(cluster.httpPort(0), put("whole", "v") + truncated + rest)))
                    .containsExactly(200, 400);
        }
        assertThat(cluster.client().get("truncated")).isEmpty();
    }

    @Test
    void aHalfClosedConnectionGetsResponsesLargerThanItsSocketBuffer() throws IOException {
        cluster.client().set("escaped", "\1".repeat(60_000));
        String responses = RawHttp.exchange(cluster.httpPort(0), "GET /keys/escaped HTTP/1.1\r\n\r\n".repeat(40));

        assertThat(statuses(responses)).hasSize(40).containsOnly(200);
        assertThat(responses.length()).isGreaterThan(40 * 6 * 60_000);
    }

    @Test
    void status100ContinueIsSentAfterEarlierResponses() throws IOException {
        String value = "v".repeat(60_000);
        try (RawHttp http = new RawHttp(cluster.httpPort(0))) {
            http.send("HEAD /keys/absent HTTP/1.1\r\n\r\n" + "PUT /keys/awaited HTTP/1.1\r\nExpect: 100-Continue\r\n"
                    + CHUNKED);
            assertThat(http.readBlock().get(0)).startsWith("HTTP/1.1 404 ");
            assertThat(http.readBlock()).containsExactly("HTTP/1.1 100 Continue");
            http.send("ea60;name=1\r\n" + value + "\r\n0\r\nTrailing: 1\r\n\r\n" + LAST);
            assertThat(statuses(http.readToEnd())).containsExactly(200, 200);
        }
        assertThat(ask("GET", "/keys/awaited?raw", "")).endsWith("\r\n\r\n" + value);
    }

    static Stream<Arguments> requests() {
        return Stream.of(
                arguments(415, "PUT", "/keys/coded", "Content-Encoding: gzip\r\n"),
                arguments(200, "PUT", "/keys/coded", "Content-Encoding: identity\r\n"),
                arguments(400, "PUT", "/keys/a#b", ""),
                arguments(414, "GET", "/keys/" + "k".repeat(50_000), ""),
                arguments(403, "GET", "http://pages.example/keys", "Host: localhost\r\n"),
                arguments(200, "GET", "HTTP://[::1]:1/keys", "Host: pages.example\r\n"),
                arguments(200, "GET", "http://localhost", ""),
                arguments(200, "OPTIONS", "*", ""),
                arguments(200, "OPTIONS", "/keys/a", ""),
                arguments(200, "HEAD", "/watch", ""),
                arguments(405, "GET", "/txn", ""),
                arguments(501, "BREW", "/keys/a", ""),
                arguments(400, "GET", "/", "Sec-WebSocket-Key1: 1\r\nSec-WebSocket-Key2: 2\r\n"),
                arguments(412, "GET", "/keys", "If-Match: \"1\"\r\n"),
                arguments(304, "GET", "/keys", "If-None-Match: *\r\n"),
                arguments(400, "GET", "/keys/absent", "If-Match: soon\r\n"),
                arguments(400, "GET", "/livez?verbose=1&verbose=0", ""),
                arguments(400, "GET", "/leader?exclude=voter", ""),
                arguments(400, "HEAD", "/watch?after=12", "Last-Event-ID: w1-1-e\r\n"));
    }

    @ParameterizedTest(name = "{index}: {0} {1}")
    @MethodSource("requests")
    void everyResponseHasItsStatusAndADate(int status, String method, String target, String headers)
            throws IOException {
        assertThat(ask(method, target, headers))
                .startsWith("HTTP/1.1 " + status + " ")
                .containsPattern("\r\ndate: [A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT\r\n");
    }

    @Test
    void unsupportedHttpVersionsAreRefused() throws IOException {
        assertThat(ask("GET / HTTP/2.0\r\nConnection: close\r\n\r\n")).startsWith("HTTP/1.1 505 ");
        assertThat(ask("PUT /keys/old HTTP/1.0\r\n" + CHUNKED + "0\r\n\r\n")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void aValueWithoutALengthIsRefusedOverHttp10() throws IOException {
        assertThat(ask("PUT /keys/kept HTTP/1.0\r\nContent-Length: 3\r\n\r\nold"))
                .startsWith("HTTP/1.1 200 ");
        assertThat(ask("PUT /keys/kept HTTP/1.0\r\n\r\nnew"))
                .startsWith("HTTP/1.1 411 ")
                .contains("Content-Length");
        assertThat(statuses(ask(
                        "PUT /keys/kept HTTP/1.0\r\nConnection: keep-alive\r\n\r\n" + put("kept", "inside") + LAST)))
                .containsExactly(411);
        assertThat(ask("POST /txn HTTP/1.0\r\nContent-Type: application/json\r\n\r\n{}"))
                .startsWith("HTTP/1.1 411 ");
        assertThat(ask("PUT /ttl?key=kept&ttlMillis=900000 HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200 ");
        assertThat(ask("GET", "/keys/kept?raw", "")).endsWith("\r\nold");
    }
}
