package io.tenure.api.etcd.json;

import static io.tenure.api.etcd.client.JsonClient.chunkedHead;
import static io.tenure.api.etcd.client.JsonClient.request;
import static io.tenure.api.etcd.json.JsonMappingTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.etcd.ScriptedPort;
import io.tenure.api.etcd.ScriptedPort.Served;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.client.JsonClient;
import io.tenure.api.etcd.client.JsonClient.Response;
import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JSON calls over HTTP/1, with the test as the service. */
final class JsonTransportTest {
    /** The scripted service responds to this method with its request. */
    static final String ECHO = "/v3/lease/revoke";

    private static final WatchResponse CREATED =
            WatchResponse.newBuilder().setCreated(true).build();

    private ScriptedPort port;
    private JsonClient client;

    @BeforeEach
    void open() throws IOException {
        port = new ScriptedPort(16 << 20, 100);
        client = port.connectJson();
        echo(port);
    }

    static void echo(ScriptedPort port) {
        Consumer<Served> byTest = port.onCall;
        port.onCall = served -> {
            if (served.method == EtcdMethod.LEASE_REVOKE) {
                served.onRequest = request -> {
                    served.call.send(request);
                    served.call.end(StatusCode.OK, "");
                };
            } else {
                byTest.accept(served);
            }
        };
    }

    @AfterEach
    void close() {
        port.close();
    }

    static String id(long id) {
        return json("{'ID':'" + id + "'}");
    }

    private Served begin(String path, String... headers) throws Exception {
        client.send(request(path, "{}", headers));
        Served served = port.nextCall();
        served.nextRequest();
        return served;
    }

    private static void await(CompletableFuture<Void> event) {
        assertThat(event).succeedsWithin(Await.TIMEOUT);
    }

    @Test
    void oneConnectionServesRequestsOfEveryFramingInTheirOrder() throws IOException {
        client.send(request(ECHO, id(1)) + "\r\n" + request("/v3alpha/kv/lease/revoke?a=b", ""));
        client.send(chunkedHead(ECHO)).sendChunk(" {\"I").sendChunk("D\":3}\n").sendChunk("");
        assertThat(client.readResponse().body()).isEqualTo(id(1));
        assertThat(client.readResponse().body()).isEqualTo("{}");
        assertThat(client.readResponse().body()).isEqualTo(id(3));

        assertThat(client.send(chunkedHead(ECHO, "Expect: 100-continue"))
                        .readHead()
                        .status())
                .isEqualTo(100);
        assertThat(client.sendChunk(id(4)).sendChunk("").readResponse().body()).isEqualTo(id(4));
        assertThat(client.post(ECHO, "{").status()).isEqualTo(400);
        assertThat(client.post(ECHO, id(5), "Connection: close").body()).isEqualTo(id(5));
        assertThat(client.readToEnd()).isEmpty();
    }

    @Test
    void headersCarryTheTokenTheNeedOfALeaderAndTheDeadline() throws Exception {
        Served served =
                begin("/v3/kv/range", "authorization: secret.1", "Grpc-Metadata-hasleader: true", "Grpc-Timeout: 1S");
        assertThat(served.call.token()).isEqualTo("secret.1");
        assertThat(served.call.needsLeader()).isTrue();
        assertThat(client.readResponse().status()).isEqualTo(504);
        await(served.canceled);

        Served next = begin("/v3/kv/range");
        assertThat(next.call.token()).isNull();
        assertThat(next.call.needsLeader()).isFalse();
    }

    @Test
    void anErrorHasTheFieldsOfAllVersionsOfEtcd() throws Exception {
        Served put = begin("/v3/kv/put");
        port.run(() -> put.call.end(StatusCode.NOT_FOUND, "no \"é\""));
        assertThat(client.readResponse())
                .returns(404, Response::status)
                .returns(json("{'error':'no \\'é\\'','code':5,'message':'no \\'é\\''}"), Response::body);

        // Patroni would take a status of 200 for a lost lease.
        Served renewal = begin("/v3/lease/keepalive");
        port.run(() -> renewal.call.end(StatusCode.UNAVAILABLE, "late"));
        assertThat(client.readResponse())
                .returns(503, Response::status)
                .returns(
                        json("{'error':{'grpc_code':14,'http_code':503,'http_status':'Service Unavailable','code':14,"
                                + "'message':'late'},'code':14,'message':'late'}\n"),
                        Response::body);
    }

    @Test
    void aStreamRespondsWhileItsRequestContinuesWithOneLineInEachChunk() throws Exception {
        client.send(chunkedHead("/v3/lease/keepalive")).sendChunk(id(1) + id(2) + "\n{\"ID\"");
        Served served = port.nextCall();
        assertThat(served.nextRequest()).isEqualTo(LeaseId.newBuilder().setID(1).build());
        LeaseId second = (LeaseId) served.nextRequest();
        port.run(() -> {
            served.call.send(second);
            served.call.send(second);
        });
        assertThat(client.readHead().status()).isEqualTo(200);
        assertThat(client.readChunk()).isEqualTo(client.readChunk()).isEqualTo("{\"result\":" + id(2) + "}\n");

        client.sendChunk(":3}").sendChunk("");
        assertThat(served.nextRequest()).isEqualTo(LeaseId.newBuilder().setID(3).build());
        await(served.inputEnded);
        port.run(() -> served.call.end(StatusCode.OK, ""));
        assertThat(client.readChunk()).isEmpty();
        assertThat(client.post(ECHO, id(4)).body()).isEqualTo(id(4));
    }

    @Test
    void aMalformedObjectEndsOnlyItsOwnStream() throws Exception {
        client.send(chunkedHead("/v3/watch")).sendChunk("{}");
        Served served = port.nextCall();
        port.run(() -> served.call.send(CREATED));
        client.sendChunk("value");

        assertThat(client.readResponse().body().lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .contains("\"grpc_code\":3");
        await(served.canceled);
        assertThat(client.readToEnd()).isEmpty();
    }

    @Test
    void partsBecomeOneMessageAndHalfOfOneIsNeverPassedOffAsWhole() throws Exception {
        Served served = begin("/v3/watch");
        Event event = Event.newBuilder().setKv(Kv.newBuilder().setVersion(1)).build();
        WatchResponse part = WatchResponse.newBuilder().addEvents(event).build();
        port.run(() -> {
            served.call.sendHead(CREATED, 0);
            served.call.sendPart(part, false);
            served.call.sendPart(part, true);
            served.call.sendHead(CREATED, 0);
        });
        client.readHead();
        assertThat(client.readChunk() + client.readChunk() + client.readChunk())
                .isEqualTo(
                        json("{'result':{'created':true,'events':[{'kv':{'version':'1'}},{'kv':{'version':'1'}}]}}\n"));
        client.readChunk();

        port.run(() -> served.call.end(StatusCode.UNAVAILABLE, "overtaken"));
        assertThatThrownBy(client::readChunk).isInstanceOf(EOFException.class);
    }

    @Test
    void aClientOfHttp10GetsNoChunks() throws Exception {
        client.send("POST /v3/watch HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}");
        Served served = port.nextCall();
        await(served.inputEnded);
        port.run(() -> {
            served.call.send(CREATED);
            served.call.end(StatusCode.OK, "");
        });
        assertThat(client.readToEnd()).endsWith(json("Connection: close\r\n\r\n{'result':{'created':true}}\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /health HTTP/1.1", "GET /health HTTP/1.0", "OPTIONS / HTTP/1.0"})
    void aHealthCheckNeedsNoHeaders(String line) throws IOException {
        assertThat(client.send(line + "\r\n\r\n").readResponse())
                .returns(200, Response::status)
                .returns(json("{'health':'true','reason':''}"), Response::body);

        port.whyUnhealthy = "no leader";
        assertThat(port.connectJson().send(line + "\r\n\r\n").readResponse())
                .returns(503, Response::status)
                .returns(json("{'health':'false','reason':'no leader'}"), Response::body);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /health                                    | 503 | ALARM NOSPACE
        /health?serializable=true                  | 503 | ALARM NOSPACE
        /health?exclude=NOSPACE                    | 503 | no leader
        /health?exclude=NOSPACE&serializable=true  | 200 | "true"
        /livez                                     | 200 | ok
        /livez?verbose                             | 200 | [+]serializable_read ok
        /readyz                                    | 503 | [-]linearizable_read failed: no leader
        /readyz?exclude=linearizable_read&verbose  | 200 | [+]data_corruption ok
        /readyz/serializable_read                  | 200 | ok
        /readyz/linearizable_read                  | 503 | no leader
        /livez/linearizable_read                   | 404 | no such check
        """)
    void aFullNodeWithoutALeaderFailsOnlyTheProbesThatAskForThat(String target, int status, String text)
            throws IOException {
        port.whyUnhealthy = "no leader";
        port.isFull = true;
        Response response = client.send("GET " + target + " HTTP/1.1\r\n\r\n").readResponse();

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body()).contains(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        false | /readyz?verbose             | 200 | [+]non_learner ok
        true  | /readyz                     | 503 | [-]non_learner failed
        true  | /readyz?exclude=non_learner | 200 | ok
        true  | /livez                      | 200 | ok
        true  | /health                     | 200 | "true"
        """)
    void aLearnerFailsOnlyItsOwnCheck(boolean isLearner, String target, int status, String text) throws IOException {
        port.isLearner = isLearner;
        Response response = client.send("GET " + target + " HTTP/1.1\r\n\r\n").readResponse();

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body()).contains(text);
    }

    @Test
    void aCallMayHaveLargeHeaders() throws Exception {
        String token = "t".repeat(15 << 10);
        assertThat(begin("/v3/kv/range", "Authorization: " + token).call.token())
                .isEqualTo(token);

        Response refusal = port.connectJson()
                .send(JsonClient.request("/v3/kv/range", "{}", "Authorization: " + token + token))
                .readResponse();
        assertThat(refusal.body()).contains("longer than 16384 bytes");
    }

    @Test
    void browsersMayAskForTheVersionAndASerializableCheckNeedsNoLeader() throws IOException {
        port.whyUnhealthy = "no leader";
        client.send("HEAD /health?serializable=true HTTP/1.1\r\n\r\nGET /version HTTP/1.1\r\nOrigin: null\r\n\r\n");
        assertThat(client.readHead().status()).isEqualTo(200);
        assertThat(client.readResponse().body())
                .isEqualTo(json("{'etcdserver':'3.7.0','etcdcluster':'3.7.0','storage':'3.7.0'}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        POST /v3/lease/revoke HTTP/1.1~Origin: http://example.com~~     | 403 | any web page
        GET /v3/watch HTTP/1.1~Upgrade: websocket~~                     | 501 | no WebSockets
        POST /v3/lease/revoke HTTP/1.1~Content-Length: 4~~{}{}          | 400 | takes one JSON object
        POST /v3/lease/revoke HTTP/1.1~Content-Length: 4~~{}            | 400 | middle of a request
        POST /v3/lease/revoke HTTP/1.1~Content-Le                       | 400 | middle of a request
        POST /v3/lease/revoke HTTP/1.1~Content-Encoding: gzip~~         | 400 | must not be compressed
        POST /v3/lease/revoke HTTP/1.1~Transfer-Encoding: gzip, chunked~~ | 400 | Transfer-Encoding: chunked
        POST /v3/lease/revoke HTTP/1.1~Transfer-Encoding: chunked~~zz~  | 400 | not valid HTTP
        POST /v3/lease/revoke HTTP/1.1~Grpc-Timeout: soon~~             | 400 | such as 500m
        POST /v3/lease/revoke HTTP/2.0~~                                | 400 | HTTP/1.1
        PING~                                                           | 400 | this is the etcd port
        GET /health?exclude=%z HTTP/1.1~~                               | 400 | write it as %25
        """)
    void aBadRequestIsToldWhyAndReachesNoService(String text, int status, String advice) throws IOException {
        Response response = client.send(text.replace("~", "\r\n")).halfClose().readResponse();

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body()).contains(advice);
        assertThat(client.readToEnd()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/v2/keys/a, {}, does not serve version 2 of etcd's API",
        "/etcdserverpb.KV/Range, {}, gRPC needs HTTP/2",
        "/v3/lease/revoke, {\"ID\":1.5e+15}, may have lost its last digits"
    })
    void mistakesThatClientsHideAreAlsoLogged(String path, String body, String advice) throws IOException {
        try (LoggedLines log = new LoggedLines()) {
            assertThat(client.post(path, body).body()).contains(advice);
            log.await(advice);
        }
    }

    @Test
    void theBodyOfARefusedRequestIsNeverTakenForARequest() throws IOException {
        assertThat(client.post(ECHO, request(ECHO, id(1)), "Origin: null").status())
                .isEqualTo(403);
        assertThat(client.readToEnd()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v3/watch", "/v3/lock/lock", "/v3/election/campaign", "/v3/election/observe"})
    void aCallThatWaitsForOthersEndsWhenItsClientLeaves(String path) throws Exception {
        Served served = begin(path);
        client.send(request(ECHO, id(1))).close();
        served.canceled.get(10, TimeUnit.SECONDS); // All cases together must fail within a mutant's minute.

        client = port.connectJson();
        Served halfClosed = begin(path);
        assertThat(client.halfClose().readResponse().body()).contains("closed its side of the connection");
        await(halfClosed.canceled);
    }

    @Test
    void aStoppingNodeFinishesWritesAndRenewalsButEndsWatchesAndIdleConnections() throws Exception {
        JsonClient idle = client;
        idle.post(ECHO, "");
        JsonClient watcher = port.connectJson();
        client = watcher;
        Served watch = begin("/v3/watch");
        JsonClient renewer = port.connectJson();
        client = renewer;
        Served renewal = begin("/v3/lease/keepalive");
        await(renewal.inputEnded);
        client = port.connectJson();
        Served put = begin("/v3/kv/put");

        CompletableFuture<Void> drained = port.port.drain();

        assertThat(idle.readToEnd()).isEmpty();
        assertThat(watcher.readResponse().status()).isEqualTo(503);
        await(watch.canceled);
        assertThat(drained).isNotDone();
        for (Served each : new Served[] {put, renewal}) {
            port.run(() -> {
                each.call.send(LeaseId.getDefaultInstance());
                each.call.end(StatusCode.OK, "");
            });
        }
        assertThat(renewer.readResponse().status()).isEqualTo(200);
        assertThat(client.readResponse().headers()).containsEntry("connection", "close");
        await(drained);
    }
}
