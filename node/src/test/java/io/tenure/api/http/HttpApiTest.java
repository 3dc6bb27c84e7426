package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpMethod;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.route.KeyListing;
import io.tenure.api.http.route.Route;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The JSON routes of a cluster of three. Each response is also checked against the OpenAPI description. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class HttpApiTest {
    private static final String JSON_TYPE = "Content-Type: application/json\r\n";

    @TempDir
    private static Path folder;

    private static ClusterWithPorts cluster;
    private static OpenApi api;
    private static int node;

    @BeforeAll
    static void start() throws IOException {
        api = new OpenApi();
        cluster = ClusterWithPorts.steady(folder, 3, "");
        node = cluster.follower();
        ask(200, "PUT /keys/first");
        // A change that precedes a node's first time sample never gets a time.
        Await.until("a time sample", HttpApiTest::readsByTime);
    }

    private static boolean readsByTime() throws IOException {
        return RawHttp.exchange(cluster.httpPort(node), "GET /keys/first?at=1ms HTTP/1.1\r\n\r\n")
                .startsWith("HTTP/1.1 200");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static JsonNode ask(int status, String line) throws IOException {
        return ask(status, line, "", "");
    }

    private static JsonNode ask(int status, String line, String headers, String body) throws IOException {
        String response = RawHttp.exchange(
                cluster.httpPort(node),
                line + " HTTP/1.1\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n"
                        + body.replace('\'', '"'));
        assertThat(response).as("%s %s", line, body).startsWith("HTTP/1.1 " + status);
        JsonNode json = new ObjectMapper().readTree(response.substring(response.indexOf("\r\n\r\n")));
        api.checkResponse(line.split(" ", -1)[0], line.split(" ", -1)[1], status, json);
        return json;
    }

    private static JsonNode transact(int status, String body) throws IOException {
        return ask(status, "POST /txn", JSON_TYPE, body);
    }

    @Test
    void theOpenApiSpecHasExactlyTheRoutesAndValidExamples() throws IOException {
        assertThat(ask(200, "GET /openapi.json")).isEqualTo(api.document);
        List<String> described = new ArrayList<>();
        api.document
                .get("paths")
                .properties()
                .forEach(path ->
                        path.getValue().propertyNames().forEach(method -> described.add(method + " " + path.getKey())));
        described.removeIf(entry -> entry.startsWith("parameters "));
        assertThat(described)
                .containsExactlyInAnyOrderElementsOf(Stream.of(Route.values())
                        .filter(route -> route != Route.UNKNOWN && route != Route.CONSOLE)
                        .flatMap(route -> route.methods().stream()
                                .filter(method -> !method.matches("HEAD|OPTIONS"))
                                .map(method -> method.toLowerCase(Locale.ROOT) + " "
                                        + route.path().replace("KEY", "{key}")))
                        .toList());
        api.document.findParents("$ref").forEach(api::resolve);
        api.document
                .findParents("example")
                .forEach(media -> api.check(media.get("schema"), media.get("example"), "example"));
        assertThat(api.document.findValuesAsString("operationId"))
                .hasSameSizeAs(described)
                .doesNotHaveDuplicates();
    }

    @Test
    void badRequestsAreRefused() throws IOException {
        for (String body : List.of(
                "",
                "[]",
                "{}",
                "{'steps':[",
                "{'steps':[1]}",
                "{'step':[]}",
                "[".repeat(99),
                "{'steps':[{'op':'get','key':'a','key':'b'}]}",
                "{'steps':[{'op':'get','key':'\\ud800'}]}",
                "{'steps':[{'op':'get','keyBase64':'!'}]}",
                "{'steps':[{'op':'expire','key':'a'}]}",
                "{'steps':[{'op':'add','key':'a','amount':1.5}]}",
                "{'conditions':[{'key':'a'}]}",
                "{'conditions':[{'key':'a','revision':null}]}")) {
            transact(400, body);
        }
        for (String line : List.of(
                "GET /ttl",
                "GET /keys?delimiters=",
                "GET /keys?delimiters=%C3%A9",
                "GET /keys?delimiters=123456789",
                "GET /keys?valueBytesMax=-1",
                "DELETE /keys?prefix=a&at=1",
                "PUT /ttl?key=a",
                "GET /history?key=a&limit=0",
                "GET /cluster?x",
                "GET /cluster/traffic?seconds=601",
                "GET /cluster/regions?leader=7")) {
            ask(400, line);
        }
        ask(400, "POST /cluster/transfer", JSON_TYPE, "{'to':7}");
        ask(415, "POST /txn", "Content-Type: text/plain\r\n", "{}");
        ask(403, "GET /users");
        String get = "{'op':'get','key':'a'}";
        transact(200, "{'steps':[" + (get + ",").repeat(999) + get + "]}");
        assertThat(transact(400, "{'steps':[" + (get + ",").repeat(1000) + get + "]}")
                        .get("error")
                        .asString())
                .endsWith("up to 1000 conditions and as many steps");
        assertThat(transact(400, "{").get("error").asString()).endsWith("ends before its JSON is complete");
    }

    @Test
    void aWholeNumberMayBeWrittenAsAFloatUnlessItMayHaveBeenRounded() throws IOException {
        String body = "{'steps':[{'op':'add','key':'float','amount':%s}]}";
        JsonNode added = transact(200, body.formatted("1799500.0"));
        assertThat(added.at("/results/0/sum").asLong()).isEqualTo(1_799_500);
        for (String amount : List.of("1.5", "9007199254740993.0", "1e999")) {
            transact(400, body.formatted(amount));
        }
    }

    @Test
    void theNextPageBeginsAfterTheLastFolderUnlessTheRangeEndsInIt() {
        Request request =
                new Request(HttpMethod.GET, "localhost", "/keys", Map.of(), Map.of(), false, true, ByteString.EMPTY);
        ScanRequest.Builder scan = ScanRequest.newBuilder();
        scan.getGroupingBuilder().setDelimiters(Request.bytes("/"));
        ClientReply.Builder reply = ClientReply.newBuilder();
        reply.getScanBuilder()
                .setCount(400)
                .addKeysBuilder()
                .setKey(Request.bytes("a/1"))
                .setFolderCount(2);
        assertThat(KeyListing.page(request, scan.build(), reply.build(), 0)
                        .body()
                        .toStringUtf8())
                .contains("\"keys\":[],\"prefixes\":[{\"prefix\":\"a/\",\"count\":2}]", "/keys?start=a0");
        scan.getSpanBuilder().setEnd(Request.bytes("a/9"));
        assertThat(KeyListing.page(request, scan.build(), reply.build(), 0)
                        .body()
                        .toStringUtf8())
                .doesNotContain("next");
    }

    @Test
    void aChangeGetsATimeAndAStateThatCannotBeReadIsRefused() throws IOException {
        cluster.client().set("past/a", "1");
        Await.until(
                "the time of a change",
                () -> ask(200, "GET /history?key=past/a").at("/changes/0").has("time"));
        assertThat(ask(410, "GET /keys/past/a?at=2001-01-01T00:00:00+01:00").has("laterRevision"))
                .isTrue();
        for (String query : List.of("at=2999-01-01T00:00:00Z", "at=yesterday", "at=1&delimiters=/")) {
            ask(400, "GET /keys?" + query);
        }
        ask(400, "DELETE /keys/past/a?at=1");
    }

    @Test
    void crossSiteRequestsCannotWriteOrDisplayValues() throws IOException {
        String body = "{'steps':[{'op':'set','key':'site','value':'v'}]}";
        for (String headers : List.of(
                "Sec-Fetch-Site: cross-site\r\n",
                "Sec-Fetch-Site: same-site\r\n",
                "Origin: null\r\n",
                "Host: localhost:1\r\nOrigin: http://localhost:2\r\n",
                "Host: other.example\r\n")) {
            ask(403, "POST /txn", JSON_TYPE + headers, body);
            ask(403, "POST /cluster/transfer", JSON_TYPE + headers, "{}");
            ask(403, "PUT /keys/site", headers, "v");
        }
        ask(403, "GET /cluster", "Host: other.example\r\n", "");
        ask(404, "GET /keys/site");
        ask(200, "POST /txn", JSON_TYPE + "Host: localhost:1\r\nOrigin: http://localhost:1\r\n", body);
        assertThat(RawHttp.exchange(cluster.httpPort(node), "GET /keys/site?raw HTTP/1.1\r\n\r\n"))
                .contains("; sandbox", "nosniff");
    }

    @Test
    void theClusterOverviewDescribesAHealthyCluster() throws Exception {
        Await.until(
                "health",
                () -> ask(200, "GET /cluster").get("health").asString().equals("healthy"));
        Await.until(
                "traffic",
                () -> ask(200, "GET /cluster/traffic")
                        .get("writeP99Millis")
                        .valueStream()
                        .anyMatch(JsonNode::isNumber));
        Await.until(
                "round trips",
                () -> ask(200, "GET /cluster/regions?readLeases=0,1,2")
                                .at("/requested/costs/0/writeMillis")
                                .asDouble()
                        > 0);
        Await.until(
                "slow writes",
                () -> !ask(200, "GET /cluster/slow-writes").get("writes").isEmpty());
        assertThat(ask(200, "GET /cluster/clients").get("clients")).isNotEmpty();
        assertThat(ask(200, "GET /whoami").get("secured").asBoolean()).isFalse();
        assertThat(ask(200, "GET /status").get("node").asInt()).isEqualTo(node);
        assertThat(ask(200, "GET /keys?limit=1&keysOnly").get("keys")).hasSize(1);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void theTimelineAndHealthSurviveTheLossOfMembers() throws Exception {
        int next = (cluster.leader() + 1) % 3;
        assertThat(ask(200, "POST /cluster/transfer", JSON_TYPE, "{'to':" + next + "}")
                        .get("leader")
                        .asInt())
                .isEqualTo(next);
        awaitChange("transfer");
        node = (next + 1) % 3;
        cluster.stop(next);
        awaitChange("shutdown");
        assertThat(ask(200, "GET /cluster").findValuesAsString("code")).contains("unreachable");
        assertThat(ask(200, "GET /cluster/timeline").findValuesAsString("estimated"))
                .contains("true");
        cluster.stop((next + 2) % 3);
        Await.until(
                "no majority",
                () -> ask(200, "GET /cluster").at("/problems/0/code").asString().equals("no_majority"));
        JsonNode regions = ask(200, "GET /cluster/regions");
        assertThat(regions.get("current").isNull()).isTrue();
        assertThat(regions.get("roundTrips").findValues("millis")).hasSize(6).allMatch(JsonNode::isNull);
    }

    private static void awaitChange(String reason) throws Exception {
        Await.until(reason, () -> {
            JsonNode leaders = ask(200, "GET /cluster/timeline").get("leaders");
            JsonNode last = leaders.get(leaders.size() - 1);
            return last.get("reason").asString().equals(reason)
                    && last.get("writeWaitMillis").isNumber();
        });
    }
}
