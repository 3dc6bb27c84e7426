package io.tenure.api.etcd;

import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.SecuredPorts;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.JsonClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.connection.ConnectionMemory;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.service.EtcdMessages;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.tls.Tokens;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS on the etcd port of a single node. */
final class EtcdTlsTest {
    @TempDir
    private Path directory;

    private static List<String> clientUrls(GrpcClient client) {
        return client.await(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance())
                .getMembers(0)
                .getClientURLsList();
    }

    private static AuthenticateRequest login(String password) {
        return AuthenticateRequest.newBuilder()
                .setName("app")
                .setPassword(password)
                .build();
    }

    private static SSLSocket handshake(SecuredCluster cluster, String... offered) throws IOException {
        SSLSocket socket = SecuredCluster.socket(
                SecuredCluster.sslContext(cluster.certificates().anonymous()), cluster.etcdPort(0));
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(offered);
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private static String selected(SecuredCluster cluster, String... offered) throws IOException {
        try (SSLSocket socket = handshake(cluster, offered)) {
            return socket.getApplicationProtocol();
        }
    }

    private static BigInteger serialNumber(SecuredCluster cluster) throws IOException {
        try (SSLSocket socket = handshake(cluster, "h2")) {
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
        }
    }

    @Test
    @Tag("full")
    void aLeaseFromBeforeTheMoveToTlsSurvivesAllItsStages() throws IOException {
        try (SecuredPorts secured = new SecuredPorts(new SecuredCluster(directory, 1, "stage: accept", "", true))) {
            SecuredCluster cluster = secured.cluster();
            try (GrpcClient plain = GrpcClient.to(cluster.etcdAddress(0));
                    GrpcClient root = cluster.connectEtcd(0)) {
                plain.await(Rpc.LEASE_GRANT, grant(7, 600).build());
                plain.await(Rpc.PUT, put("k", "v").build(), CallOptions.NONE.with("token", "of.etcd"));
                assertThat(clientUrls(plain)).containsExactly("http://" + cluster.etcdAddress(0));
                assertThat(clientUrls(root)).containsExactly("https://" + cluster.etcdAddress(0));
                assertThatThrownBy(() -> plain.await(Rpc.AUTHENTICATE, login("of etcd")))
                        .hasMessage("etcdserver: authentication is not enabled");
                assertThatThrownBy(() -> plain.await(Rpc.AUTHENTICATE, login(Tokens.generate())))
                        .hasMessageContaining("a token is accepted only over TLS");
            }
            for (String stage : List.of("connect", "require")) {
                cluster.stop(0);
                cluster.setSecurity("stage: " + stage);
                cluster.start(0);
                cluster.awaitEtcdPort(0);
                CallOptions user = CallOptions.NONE.with("token", secured.addUser(stage, "app/"));
                try (GrpcClient client =
                        cluster.connectEtcd(0, cluster.certificates().anonymous())) {
                    assertThat(client.await(Rpc.LEASE_KEEP_ALIVE, lease(7).build(), user)
                                    .getTTL())
                            .isEqualTo(600);
                }
            }
        }
    }

    @Test
    void thePortRefusesPlaintextPrefersHttp2AndRenewsItsCertificate() throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory, 1, "reloadMillis: 50", "", true);
                GrpcClient plain = GrpcClient.to(cluster.etcdAddress(0))) {
            assertThatThrownBy(() -> plain.await(Rpc.RANGE, get("k").build()))
                    .asString()
                    .contains("FAILED_PRECONDITION", "etcdserver: this node requires TLS; use an https:// endpoint");
            assertThatThrownBy(() -> clientUrls(plain)).hasMessageContaining("requires TLS");
            Map<String, Long> numbers = NamedNumbers.of(cluster.status(0));
            assertThat(NamedNumbers.etcdAddress(numbers).map(NamedNumbers.etcdScheme(numbers)::concat))
                    .contains("https://" + cluster.etcdAddress(0));
            try (GrpcClient stranger =
                    cluster.connectEtcd(0, cluster.certificates().anonymous())) {
                assertThatThrownBy(() -> stranger.await(
                                Rpc.AUTHENTICATE, login("x".repeat(ConnectionMemory.STRANGER_BYTES_MAX))))
                        .asString()
                        .contains("UNAVAILABLE", "this node is overloaded");
            }
            assertThat(selected(cluster, "grpc-exp", "h2")).isEqualTo("h2");
            assertThat(selected(cluster, "http/1.1", "h2")).isEqualTo("h2");
            assertThat(selected(cluster, "other")).isEmpty();

            BigInteger old = serialNumber(cluster);
            cluster.certificates().node();
            Await.until("the new certificate", () -> !serialNumber(cluster).equals(old));

            cluster.stop(0);
            cluster.setEtcdPorts(id -> true, "advertiseAddress: 'etcd.example:2379'");
            assertThatThrownBy(() -> cluster.start(0)).hasMessageContaining("is not valid for etcd.example");
        }
    }

    @Test
    @Tag("full")
    void aJsonConnectionStaysOpenOnlyAfterALoginAndEachCallNeedsItsToken() throws Exception {
        try (SecuredPorts secured = new SecuredPorts(new SecuredCluster(directory, 1, "", "", true))) {
            secured.cluster().awaitEtcdPort(0);
            String token = secured.addUser("app", "a");
            String key = "{\"key\":\"YQ==\"}";
            try (JsonClient stranger = new JsonClient(handshake(secured.cluster(), "http/1.1"))) {
                assertThat(stranger.send("GET /health HTTP/1.1\r\n\r\n").readToEnd())
                        .startsWith("HTTP/1.1 200 ")
                        .contains("Connection: close");
            }
            try (JsonClient user = new JsonClient(handshake(secured.cluster(), "http/1.1"))) {
                assertThat(user.post("/v3/kv/put", key, "Authorization: " + token)
                                .status())
                        .isEqualTo(200);
                assertThat(user.post("/v3/kv/put", "{\"key\":\"Yg==\"}", "Authorization: Bearer " + token)
                                .status())
                        .isEqualTo(403);
                assertThat(user.post("/v3/kv/put", key).body()).contains("user name is empty");
            }
            try (JsonClient expired = new JsonClient(handshake(secured.cluster()))) {
                JsonClient.Response response = expired.post("/v3/watch", "{}", "Authorization: " + Tokens.generate());
                assertThat(response.status()).isEqualTo(401);
                assertThat(response.body()).contains("etcdserver: invalid auth token");
            }
        }
    }

    @Test
    @Tag("full")
    void theAuditLogHasRefusalsAndCompactionsButNoToken() throws Exception {
        try (SecuredPorts secured = new SecuredPorts(new SecuredCluster(directory, 1, "", "", true));
                GrpcClient client = secured.cluster()
                        .connectEtcd(0, secured.cluster().certificates().anonymous())) {
            String token = secured.addUser("carl", "carl/");
            CallOptions carl = CallOptions.NONE.with("token", token);
            assertThatThrownBy(() -> client.await(Rpc.AUTHENTICATE, login(token)))
                    .hasMessageContaining("failed");
            assertThatThrownBy(() -> client.await(Rpc.RANGE, get("k").build(), carl))
                    .hasMessageContaining("denied");
            client.await(
                    Rpc.COMPACT,
                    EtcdMessages.compact(1).build(),
                    CallOptions.NONE.with("token", secured.addUser("writer", "")));
            assertThat(secured.awaitAudit(0, "COMPACT 1"))
                    .containsPattern("refused nobody etcd \\S+ login: the token belongs to another user")
                    .containsPattern("refused user:carl etcd \\S+ RANGE: user carl may not read the key \"k\"")
                    .containsPattern("allowed user:writer etcd \\S+ COMPACT 1")
                    .doesNotContain(token);
        }
    }

    @Test
    @Tag("full")
    void aConnectionThatHasNotLoggedInStaysOpenIfItSpeaksGrpc() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(directory, 1, "", "", true);
                SSLSocket grpc = handshake(cluster, "h2")) {
            byte[] emptySettings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
            grpc.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            grpc.getOutputStream().write(emptySettings);
            try (SSLSocket silent = handshake(cluster, "h2")) {
                assertThat(silent.getInputStream().read())
                        .as("the end of a later connection")
                        .isEqualTo(-1);
            }
            byte[] ping = {0, 0, 8, 6, 0, 0, 0, 0, 0, 'a', 'l', 'i', 'v', 'e', '?', '?', '?'};
            grpc.getOutputStream().write(ping);
            StringBuilder received = new StringBuilder();
            while (!received.toString().endsWith("alive???")) {
                int next = grpc.getInputStream().read();
                assertThat(next).isNotNegative();
                received.append((char) next);
            }
        }
    }
}
