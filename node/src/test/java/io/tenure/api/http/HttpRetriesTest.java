package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.http.route.RequestIds;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.RequestId;
import io.tenure.protocol.Limits;
import io.tenure.security.SessionIds;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Writes with request IDs. Each request goes to the next of three nodes, and its response is checked against the
 * OpenAPI description.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class HttpRetriesTest {
    private static final int SESSIONS_MAX = 30;
    private static final String JSON_TYPE = "Content-Type: application/json\r\n";

    @TempDir
    private static Path directory;

    private static ClusterWithPorts cluster;
    private static OpenApi api;

    private int requests;
    private String session;

    @BeforeAll
    static void start() throws IOException {
        api = new OpenApi();
        cluster = ClusterWithPorts.steady(directory, 3, "limits: {sessionsMax: " + SESSIONS_MAX + "}");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void openSession() throws IOException {
        session = ask(200, "POST /sessions", "").get("session").asString();
    }

    private String id(long number) {
        return "requestId=" + session + "." + number;
    }

    private int nextPort() {
        return cluster.httpPort(requests++ % 3);
    }

    private static String request(String line, String headers, String body) {
        return line + " HTTP/1.1\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n"
                + body.replace('\'', '"');
    }

    private JsonNode ask(int status, String line, String body) throws IOException {
        return ask(status, line, JSON_TYPE, body);
    }

    private JsonNode ask(int status, String line, String headers, String body) throws IOException {
        String response = RawHttp.exchange(nextPort(), request(line, headers, body));
        // On a busy machine, a node can fail to catch up with a session in time.
        for (int retry = 0; retry < 30 && response.contains("cannot catch up"); retry++) {
            response = RawHttp.exchange(nextPort(), request(line, headers, body));
        }
        assertThat(response).as(line).startsWith("HTTP/1.1 " + status);
        JsonNode json = new ObjectMapper().readTree(response.substring(response.indexOf("\r\n\r\n")));
        api.checkResponse(line.split(" ", -1)[0], line.split(" ", -1)[1], status, json);
        return json;
    }

    private String valueOf(String key) throws IOException {
        return ask(200, "GET /keys/" + key, "").get("value").asString();
    }

    private static String addition(String key, int amount) {
        return "{'steps':[{'op':'add','key':'" + key + "','amount':" + amount + "}]}";
    }

    @Test
    void aLateCopyDoesNotOverwriteANewerValue() throws IOException {
        for (String line : List.of(
                "PUT /keys/late?" + id(1), "PUT /keys/late?ttlMillis=999000&" + id(2), "DELETE /keys/late?" + id(3))) {
            JsonNode first = ask(200, line, "old");
            ask(200, "PUT /keys/late", "new");
            assertThat(ask(200, line, "old")).isEqualTo(first);
            assertThat(valueOf("late")).isEqualTo("new");
        }
    }

    @Test
    void anotherWriteUnderAUsedIdIsRefused() throws IOException {
        String ifAbsent = "If-None-Match: *\r\n";
        ask(200, "PUT /keys/reused?" + id(1), "v");
        ask(200, "PUT /keys/claimed?ttlMillis=999000&" + id(2), ifAbsent, "holder");
        ask(200, "POST /txn?" + id(3), addition("added", 1));

        assertThat(ask(422, "PUT /keys/reused?" + id(1), "w").get("error").asString())
                .contains("a different write");
        ask(422, "PUT /keys/reuse?" + id(1), "dv");
        ask(422, "DELETE /keys/reused?" + id(1), "");
        ask(422, "PUT /ttl?key=reused&ttlMillis=1&" + id(1), "");
        ask(422, "PUT /keys/reused?" + id(1), ifAbsent, "v");
        ask(422, "PUT /keys/claimed?ttlMillis=999000&" + id(2), ifAbsent, "rival");
        ask(422, "PUT /keys/claimed?ttlMillis=1&" + id(2), ifAbsent, "holder");
        ask(422, "POST /txn?" + id(3), addition("added", 2));

        ask(200, "POST /txn?" + id(1), "{'steps':[{'op':'set','key':'reused','value':'v'}]}");
        assertThat(List.of(valueOf("reused"), valueOf("claimed"), valueOf("added")))
                .containsExactly("v", "holder", "1");
    }

    @Test
    void largeWritesAreComparedToTheirLastByte() throws IOException {
        String value = "v".repeat(600_000);
        ask(200, "PUT /keys/large?" + id(1), value + "a");
        ask(422, "PUT /keys/large?" + id(1), value + "b");
        ask(200, "POST /txn?" + id(1), "{'steps':[{'op':'set','key':'large','value':'" + value + "a'}]}");
    }

    @Test
    void theSdkReportsAReusedIdAsInvalid() {
        long id = SessionIds.of(SessionIds.NO_USER, 0, SessionIds.COUNTER_MAX);
        long birthIndex = cluster.client().set("asked", "0").index();
        cluster.client().ask(new RequestId(id, birthIndex, 1, "asked", "1"));
        assertThatThrownBy(() -> cluster.client().ask(new RequestId(id, birthIndex, 1, "asked", "2")))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("a different write");
    }

    @Test
    void aWriteThatChangedNothingIsFinal() throws IOException {
        for (int attempt = 0; attempt < 2; attempt++) {
            ask(412, "PUT /keys/final?" + id(1), "If-Match: *\r\n", "late");
            ask(404, "DELETE /keys/final?" + id(2), "");
            ask(404, "PUT /ttl?key=final&ttlMillis=1&" + id(3), "");
            ask(412, "PUT /ttl?key=final&ttlMillis=1&" + id(4), "If-Match: *\r\n", "");
            ask(
                    409,
                    "POST /txn?" + id(5),
                    "{'conditions':[{'key':'final','exists':true}],'steps':[{'op':'delete','key':'final'}]}");
            ask(200, "PUT /keys/final?" + id(6), "kept");
        }
        assertThat(valueOf("final")).isEqualTo("kept");
    }

    @Test
    void aRetryAtANewLeaderReturnsTheRevisionAndTheSum() throws IOException {
        ask(200, "PUT /keys/sum?ttlMillis=999000", "40");
        List<String> bodies = List.of(
                addition("sum", 2),
                addition("sum", 0),
                "{'steps':[{'op':'add','key':'sum','amount':1},{'op':'get','key':'sum'}]}");
        List<JsonNode> revisions = new ArrayList<>();
        for (int i = 0; i < bodies.size(); i++) {
            revisions.add(ask(200, "POST /txn?" + id(i + 1), bodies.get(i)).requiredAt("/results/0/revision"));
        }
        ask(200, "POST /cluster/transfer", "{'to':" + cluster.follower() + "}");
        for (int i = 0; i < bodies.size(); i++) {
            JsonNode retry = ask(200, "POST /txn?" + id(i + 1), bodies.get(i));
            assertThat(retry.get("revision")).isEqualTo(revisions.get(i));
            assertThat(retry.path("sum").asString()).isEqualTo(i < 2 ? "42" : "");
        }
        JsonNode read = ask(200, "POST /txn?" + id(4), "{'steps':[{'op':'get','key':'sum'}]}");
        assertThat(read.at("/results/0/value").asString()).isEqualTo("43");
        assertThat(read.has("revision")).isFalse();
    }

    @Test
    void concurrentCopiesAreAppliedOnce() throws IOException {
        for (int node = 0; node < 3; node++) {
            ask(200, "PUT /keys/copies?" + id(2), "0");
        }
        List<RawHttp> copies = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            copies.add(new RawHttp(nextPort()).send(request("POST /txn?" + id(1), JSON_TYPE, addition("copies", 5))));
        }
        for (RawHttp copy : copies) {
            try (copy) {
                assertThat(copy.readResponse(false)).contains("\"sum\":5");
            }
        }
        assertThat(valueOf("copies")).isEqualTo("5");
    }

    @Test
    void aForgottenIdHasItsOwnStatus() throws IOException {
        ask(200, "PUT /keys/forgotten?" + id(1), "old");
        ask(200, "PUT /keys/forgotten?" + id(999_999_999_999L), "new");
        assertThat(ask(410, "PUT /keys/forgotten?" + id(1), "old")
                        .get("attemptRefused")
                        .asBoolean())
                .isTrue();
        ask(410, "PUT /keys/forgotten?" + id(2), "large".repeat(10_000));
        openSession();
        String evicted = "POST /txn?" + id(1);
        ask(200, evicted, addition("evicted", 1));
        for (int i = 0; i < SESSIONS_MAX; i++) {
            openSession();
            ask(200, "PUT /keys/other?" + id(1), "");
        }
        assertThat(ask(410, evicted, addition("evicted", 1)).get("error").asString())
                .startsWith("outcome unknown");
        assertThat(valueOf("forgotten")).isEqualTo("new");
        assertThat(valueOf("evicted")).isEqualTo("1");
    }

    @Test
    void aSessionFromTheFutureIsNotForwarded() throws IOException {
        for (String future : List.of(
                RequestIds.formatSession("ports", SessionIds.of(SessionIds.NO_USER, 1_000_000, 1), 1),
                RequestIds.formatSession("ports", SessionIds.of(SessionIds.NO_USER, 0, 1), Long.MAX_VALUE))) {
            for (int node = 0; node < 3; node++) {
                ask(410, "PUT /keys/future?requestId=" + future + ".1", "");
            }
        }
        // A current leader would respond with 410 too, so look at what it has received.
        ask(200, "PUT /keys/afterwards", "");
        Path dump = cluster.directory(cluster.leader()).resolve("dump.txt");
        Await.until("the last write in dump.txt", () -> Files.readString(dump).contains("SET afterwards"));
        assertThat(Files.readAllLines(dump)).noneMatch(line -> line.contains("SET future"));
    }

    /** Such IDs can also be left over from an earlier cluster of the same name. */
    @Test
    @Order(2)
    void aMadeUpIdDoesNotSpendTheNumbersOfAForwarder() throws IOException {
        for (int node = 0; node < 3; node++) {
            ask(200, "PUT /keys/forwarded", "");
        }
        openSession();
        long newest = Long.parseLong(session.substring(0, 16), 16);
        for (long guess = newest - 1; guess >= newest - SESSIONS_MAX / 2; guess--) {
            session = RequestIds.formatSession("ports", guess, 1);
            ask(200, "PUT /keys/guess?" + id(2), "");
        }
        for (int node = 0; node < 3; node++) {
            ask(200, "POST /txn", addition("forwardedSum", 1));
        }
        assertThat(valueOf("forwardedSum")).isEqualTo("3");
    }

    @Test
    void aBadRequestIsRefusedAndSpendsNoId() throws IOException {
        String ofOtherCluster = RequestIds.formatSession("other", SessionIds.of(SessionIds.NO_USER, 0, 1), 1);
        for (String bad : List.of(
                "",
                session,
                session + ".0",
                session + ".-1",
                session + "." + "9".repeat(19),
                "1" + session.substring(1) + ".1",
                ofOtherCluster + ".1",
                RequestIds.formatSession("ports", -1, -1) + ".1")) {
            assertThat(ask(400, "PUT /keys/bad?requestId=" + bad, "")
                            .get("error")
                            .asString())
                    .contains("POST /sessions");
        }
        ask(400, "PUT /keys/bad?" + id(1), "If-Match: \"1\", \"2\"\r\n", "");
        ask(400, "DELETE /ttl?key=bad&" + id(1), "If-Match: \"1\", \"2\"\r\n", "");
        ask(400, "GET /ttl?key=bad&" + id(1), "");
        ask(400, "POST /sessions", "{'ttlMillis':1}");
        ask(400, "POST /txn?" + id(1), addition("k".repeat(20_000), 1));
        // Only the leader can find that this value would become too long.
        ask(200, "PUT /keys/long", "v".repeat(Limits.VALUE_BYTES_MAX_DEFAULT));
        ask(400, "POST /txn?" + id(1), "{'steps':[{'op':'append','key':'long','value':'v'}]}");
        ask(200, "PUT /keys/bad?" + id(1), "good");
        assertThat(valueOf("bad")).isEqualTo("good");
    }

    @Test
    void theSchemaAndTheNodeBothRefuseAnEmptyTransaction() throws IOException {
        JsonNode schema = api.document.requiredAt("/components/schemas/Transaction");
        for (String body : List.of("{}", "{\"conditions\":[],\"steps\":[]}")) {
            ask(400, "POST /txn", body);
            JsonNode empty = new ObjectMapper().readTree(body);
            assertThatThrownBy(() -> api.check(schema, empty, "the body")).hasMessageContaining("is not empty");
        }
    }
}
