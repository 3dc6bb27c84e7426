package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RespClient;
import io.tenure.client.WriteResult;
import io.tenure.protocol.TenureVersion;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests HTTP requests over sockets against a three-node cluster. */
@Tag("full")
final class HttpPortTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private static Path folder;

    private static ClusterWithPorts cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ClusterWithPorts(folder, 3, "limits: {valueBytesMax: 64 KiB}");
        assertThat(ask("GET", "/keys/first", "")).startsWith("404 ");
        assertThat(ask("GET", "/keys", "")).startsWith("200 ");
        String written = ask("PUT", "/keys/first", "v");
        assertThat(written).matches("200 \\{'key':'first','revision':[1-9][0-9]*}");
        assertThat(ask("GET", "/keys/first", "")).isEqualTo(written.replace("'revision'", "'value':'v','revision'"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static HttpRequest.Builder request(int node, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.httpPort(node) + path))
                .timeout(Duration.ofSeconds(30));
    }

    /** Sends a request. Both bodies are ISO-8859-1, so each character stands for one byte. */
    private static HttpResponse<String> send(int node, String method, String path, String body, String... headers)
            throws Exception {
        HttpRequest.Builder request = request(node, path)
                .method(method, HttpRequest.BodyPublishers.ofString(body, StandardCharsets.ISO_8859_1));
        return HTTP.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1));
    }

    /** Sends a request to a follower, and returns the status and the body. */
    private static String ask(String method, String path, String body, String... headers) throws Exception {
        HttpResponse<String> response = send(cluster.follower(), method, path, body, headers);
        return response.statusCode() + " " + response.body().strip().replace('"', '\'');
    }

    private static String get(int node, String path) throws Exception {
        HttpResponse<String> response = send(node, "GET", path, "");
        return response.statusCode() + " " + response.body().strip();
    }

    private static double metric(int node, String name) throws Exception {
        return get(node, "/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow();
    }

    private static String raw(String requests) throws IOException {
        try (RawHttp http = new RawHttp(cluster.httpPort(cluster.follower()))) {
            return http.send(requests).readToEnd();
        }
    }

    @Test
    void keysAndValuesCannotInjectHeadersOrHtml() throws Exception {
        ask("PUT", "/keys/a+b/%0D%0AX:%20%C3%A9", "<script>\"\n");
        assertThat(cluster.client().get("a+b/\r\nX: é")).contains("<script>\"\n");
        HttpResponse<String> raw = send(cluster.follower(), "GET", "/keys/a+b/%0D%0AX:%20%C3%A9?raw", "");
        assertThat(raw.body()).isEqualTo("<script>\"\n");
        assertThat(raw.headers().map())
                .containsEntry("content-type", List.of("application/octet-stream"))
                .containsEntry("x-content-type-options", List.of("nosniff"))
                .doesNotContainKey("x");

        ask("PUT", "/keys/%FF", "\376");
        assertThat(ask("GET", "/keys/%FF", "")).startsWith("200 {'keyBase64':'/w==','valueBase64':'/g==',");
    }

    @Test
    void errorsForBadRequestsNameTheAllowedValues() throws Exception {
        assertThat(ask("GET", "/keys?prefx=a", "")).startsWith("400 ").contains("'prefx'", "allowed: prefix");
        assertThat(ask("GET", "/keys?limit=1001", "")).startsWith("400 ").containsPattern("\\b0\\.\\.1000\\b");
        assertThat(ask("GET", "/keys?start=b&end=a", "")).startsWith("400 ");
        assertThat(ask("GET", "/watch?after=12", "")).startsWith("400 ").contains("not a watch position");
        assertThat(ask("PUT", "/keys/" + "k".repeat(4097), ""))
                .startsWith("400 ")
                .containsPattern("\\b4096\\b");
        assertThat(ask("PUT", "/keys/large", "v".repeat(1 << 20)))
                .startsWith("413 ")
                .containsPattern("\\b65536\\b");
        assertThat(ask("PUT", "/keys/part", "v", "Content-Range", "bytes 3-3/4"))
                .startsWith("400 ");
        assertThat(ask("POST", "/keys/a", "")).startsWith("405 ");
        assertThat(ask("GET", "/healthz", "")).startsWith("404 ").contains("/readyz");
        assertThat(raw("GET /keys/100% HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 400 ")
                .contains("%25");
        assertThat(raw("*1\r\n$4\r\nPING\r\n")).startsWith("HTTP/1.1 400 ");
        assertThat(raw("GET /keys HTTP/1.0\r\nHost: pages.example\r\n\r\n")).startsWith("HTTP/1.1 403 ");
    }

    @Test
    void requestsOfOneConnectionAreProcessedInOrder() throws Exception {
        assertThat(raw("PUT /keys/order HTTP/1.1\r\nContent-Length: 5\r\n\r\nfirst"
                        + "GET / HTTP/1.1\r\n\r\n"
                        + "GET /keys/order HTTP/1.1\r\nConnection: close\r\n\r\n"))
                .containsSubsequence("{\"key\":\"order\",\"revision\"", "Tenure: /metrics", "\"value\":\"first\"");
    }

    @Test
    void metricsCountRequestsAndLeaderChanges() throws Exception {
        int leader = cluster.leader();
        List<String> names = List.of(
                "tenure_mvcc_put_total",
                "tenure_mvcc_delete_total",
                "tenure_mvcc_txn_total",
                "tenure_reads_total",
                "tenure_commit_closed_by_total",
                "tenure_write_duration_seconds_count",
                "tenure_server_proposals_committed_total",
                "tenure_disk_wal_fsync_duration_seconds_count",
                "tenure_network_client_grpc_sent_bytes_total");
        Map<String, Double> before = new HashMap<>();
        for (String name : names) {
            before.put(name, metric(leader, name));
        }
        cluster.client().set("counted", "1");
        cluster.client().get("counted");
        cluster.client().delete("counted");
        for (String name : names) {
            Await.until(name, () -> metric(leader, name) > before.get(name));
        }
        assertThat(metric(leader, "tenure_mvcc_delete_total")).isEqualTo(before.get("tenure_mvcc_delete_total") + 1);
        assertThat(metric(leader, "tenure_server_is_leader")).isOne();
        assertThat(metric(leader, "tenure_server_is_learner")).isZero();
        assertThat(metric(leader, "tenure_sessions_evicted_total")).isZero();
        Await.until("a retry horizon", () -> metric(leader, "tenure_retry_horizon_seconds") > 0);

        double changes = metric(leader, "tenure_server_leader_changes_seen_total");
        double gaps = metric(leader, "tenure_lease_gaps_total{cause=\"transfer\"}");
        cluster.client().transfer();
        Await.until("a change", () -> metric(leader, "tenure_server_leader_changes_seen_total") > changes);
        assertThat(metric(leader, "tenure_lease_gaps_total{cause=\"transfer\"}"))
                .isEqualTo(gaps + 1);
        assertThat(metric(leader, "tenure_server_is_leader")).isZero();
    }

    @Test
    void slowWritesRecordTheTimeOfEachPhase(@TempDir Path other) throws Exception {
        try (ClusterWithPorts pair = new ClusterWithPorts(other, 2, "")) {
            long beginNanos = System.nanoTime();
            WriteResult write = pair.client().set("only", "1");
            Duration waited = Duration.ofNanos(System.nanoTime() - beginNanos);
            assertThat(pair.client().slowWrites()).singleElement().satisfies(slow -> {
                assertThat(slow.node()).isEqualTo(pair.leader());
                assertThat(slow.index()).isEqualTo(write.index());
                assertThat(slow.total()).isLessThan(waited);
                assertThat(slow.ownForce().orElseThrow()).isPositive().isLessThanOrEqualTo(slow.commit());
            });
        }
    }

    @Test
    void aNodeReportsItsVersion() throws Exception {
        String version = TenureVersion.current();
        assertThat(get(cluster.follower(), "/status")).contains("\"version\":\"" + version + "\"");
        assertThat(get(cluster.follower(), "/metrics"))
                .contains("\ntenure_build_info{version=\"" + version + "\"} 1\n");
    }

    @Test
    void aNodeReportsTheStateOfItsPeerLinks() {
        Await.until(
                "a good link in the metrics",
                () -> get(0, "/metrics").contains("\ntenure_network_peer_link_state{To=\"1\",state=\"good\"} 1\n"));
        Await.until(
                "a good link in the overview", () -> get(0, "/cluster/regions").contains("\"link\":\"good\""));
    }

    @Test
    void aNodeWithoutMajorityIsAliveButNotReady() throws Exception {
        int leader = cluster.leader();
        int alone = cluster.follower();
        Await.until("ready", () -> get(alone, "/readyz").equals("200 ok"));
        Await.until("a leader", () -> get(leader, "/leader").startsWith("200 "));
        assertThat(get(alone, "/readyz?verbose")).contains("[+]linearizable_read ok");
        assertThat(get(alone, "/leader")).isEqualTo("503 node " + leader + " leads");
        assertThat(get(alone, "/status"))
                .contains("\"role\":\"FOLLOWER\"")
                .containsPattern("\"leader\":" + leader + "[,}]");

        List<Integer> others = List.of(3 - leader - alone, leader);
        others.forEach(cluster::stop);
        // The stopping leader has transferred leadership to this node, which must step down first.
        Await.until("no leader", () -> metric(alone, "tenure_server_has_leader") == 0);
        try (RespClient redis = new RespClient(cluster.redisPort(alone));
                RawHttp watch = new RawHttp(cluster.httpPort(alone))) {
            watch.send("GET /watch HTTP/1.1\r\n\r\n");
            redis.send("SET lonely 1\r\n");
            assertThat(send(alone, "PUT", "/keys/lonely", "1").statusCode()).isEqualTo(503);
            assertThat(redis.read()).startsWith("-CLUSTERDOWN no leader");
            assertThat(watch.readBlock()).startsWith("HTTP/1.1 200 OK");
            assertThat(watch.readBlock()).startsWith("event: trouble");
            assertThat(redis.call("PING")).isEqualTo("+PONG");
            assertThat(get(alone, "/livez")).isEqualTo("200 ok");
            assertThat(get(alone, "/readyz"))
                    .startsWith("503 ")
                    .contains("[+]local_read ok", "[-]linearizable_read failed: ");
            assertThat(get(alone, "/readyz?exclude=linearizable_read")).isEqualTo("200 ok");
            assertThat(metric(alone, "tenure_network_peer_sent_failures_total")).isPositive();
        } finally {
            others.forEach(cluster::start);
        }
        assertThat(cluster.client().get("lonely")).isEmpty();
    }
}
