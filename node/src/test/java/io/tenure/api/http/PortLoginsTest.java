package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.SecuredPorts;
import io.tenure.api.SecuredPorts.Visitor;
import io.tenure.api.redis.RespClient;
import io.tenure.protocol.tls.Tokens;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins on the Redis and HTTP ports, each test with a cluster of its own. */
@Tag("full")
final class PortLoginsTest {
    @TempDir
    private Path directory;

    private static String get(String path, String authorization) {
        return "GET " + path + " HTTP/1.1\r\nAuthorization: " + authorization + "\r\n\r\n";
    }

    private static String overTls(SecuredPorts secured, int node, String request) throws IOException {
        try (RawHttp http =
                new RawHttp(secured.connect(Visitor.NOBODY, secured.cluster().httpPort(node)))) {
            return http.send(request).readResponse(false);
        }
    }

    @Test
    void whileAClusterMovesToTlsPlaintextClientsWorkAsBeforeButCannotUseTokens() throws Exception {
        try (SecuredPorts secured = new SecuredPorts(directory, 1, "stage: connect");
                RespClient plain = new RespClient(secured.cluster().redisPort(0))) {
            String token = secured.addUser("alice", "app/");
            int httpPort = secured.cluster().httpPort(0);
            assertThat(plain.call("auth", "default", "anything")).isEqualTo("+OK");
            assertThat(plain.call("set", "k", "v")).isEqualTo("+OK");
            assertThat(RawHttp.exchange(httpPort, get("/keys/k", "Bearer of-a-proxy")))
                    .startsWith("HTTP/1.1 200");
            assertThat(List.of(
                            plain.call("auth", token),
                            plain.call("auth", "default", token),
                            plain.call("hello", "3", "auth", "alice", token),
                            RawHttp.exchange(httpPort, get("/keys/k", "Bearer " + token))))
                    .allSatisfy(reply -> assertThat(reply).contains("a token is accepted only over TLS"));
            assertThat(overTls(secured, 0, "GET /keys/k HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 401");
            assertThat(secured.awaitAudit(0, "a token was sent without TLS")).doesNotContain(token);
        }
    }

    @Test
    void theOpenMetricsSettingAllowsAnonymousAccessOnlyToMetrics() throws Exception {
        try (SecuredPorts secured = new SecuredPorts(directory, 1, "openMetrics: true")) {
            assertThat(RawHttp.exchange(secured.cluster().httpPort(0), "GET /metrics HTTP/1.1\r\n\r\n"))
                    .startsWith("HTTP/1.1 200");
            assertThat(overTls(secured, 0, "GET /metrics HTTP/1.1\r\n\r\n"))
                    .startsWith("HTTP/1.1 200")
                    .contains("connection: close");
            assertThat(overTls(secured, 0, "GET /status HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 401");
        }
    }

    @Test
    void failedLoginsAreAuditedAndNoTokenIsEchoed() throws Exception {
        try (SecuredPorts secured = new SecuredPorts(directory, 1, "");
                RespClient redis = new RespClient(
                        secured.connect(Visitor.NOBODY, secured.cluster().redisPort(0)))) {
            String token = secured.addUser("alice", "app/");
            assertThat(overTls(secured, 0, get("/keys", "Bearer " + Tokens.generate())))
                    .startsWith("HTTP/1.1 401");
            assertThat(overTls(secured, 0, get("/keys/" + token, "Bearer " + token)))
                    .startsWith("HTTP/1.1 403")
                    .doesNotContain(token);
            assertThat(redis.call("auth", token)).isEqualTo("+OK");
            for (String line : List.of("auth %s alice", "%s", "hello 3 %s", "client %s", "get %s", "keys %s*")) {
                redis.send(line.formatted(token) + "\r\n");
                assertThat(redis.read()).startsWith("-").doesNotContain(token);
            }
            assertThat(secured.awaitAudit(0, "may not read all keys"))
                    .containsPattern("(?i)http.*the token is unknown")
                    .containsPattern("(?i)redis.*the token is unknown")
                    .doesNotContain(token.substring(0, 30));
        }
    }

    @Test
    void aNodeThatHasNotAppliedANewUserNeverReportsItsTokenAsInvalid() throws Exception {
        try (SecuredPorts secured = new SecuredPorts(directory, 3, "")) {
            int late = secured.cluster().follower();
            int other = (late + 1) % 3;
            secured.cluster().stop(late);
            String token = secured.addUser("alice", "app/");
            secured.cluster().stop(other);
            secured.cluster().stop((late + 2) % 3);
            secured.cluster().start(late);
            try (RespClient redis = new RespClient(
                            secured.connect(Visitor.NOBODY, secured.cluster().redisPort(late)));
                    RespClient byCertificate = new RespClient(secured.connectWithCertificate(
                            "alice", secured.cluster().redisPort(late)))) {
                assertThat(redis.call("auth", token)).startsWith("-TRYAGAIN ");
                assertThat(byCertificate.call("ping")).startsWith("-TRYAGAIN ");
            }
            assertThat(overTls(secured, late, get("/", "Bearer " + token))).startsWith("HTTP/1.1 503");
            secured.cluster().start(other);
            Await.until("a login", () -> {
                String response = overTls(secured, late, get("/", "Bearer " + token));
                assertThat(response).matches("(?s)HTTP/1.1 (200|503).*");
                return response.startsWith("HTTP/1.1 200");
            });
        }
    }
}
