package io.tenure.api.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.SecuredPorts;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.HealthCheckRequest;
import io.tenure.api.etcd.proto.HealthCheckResponse;
import io.tenure.cli.KvRun;
import io.tenure.client.security.Rights;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificates, proxies and probes of a team that has used etcd, with the real programs. */
@Tag("full")
final class OperatorsTest {
    private static final String OLD_FILES =
            "etcdCa: old-ca.pem, etcdCertificate: server.pem, etcdKey: server.key, crl: old.crl, reloadMillis: 50";

    @TempDir
    private static Path directory;

    private static Programs programs;
    private static SecuredPorts secured;
    private static SecuredCluster cluster;
    private static String token;

    /** Node 0 has {@code commonNames}, and node 1 has {@code openMetrics}. */
    @BeforeAll
    static void start() throws Exception {
        programs = new Programs(directory);
        programs.outputOf(
                "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=etcd-ca -keyout old-ca.key -out old-ca.pem");
        issue("server", "/CN=etcd", "subjectAltName=IP:127.0.0.1", "rsa:2048");
        issue("app", "/O=team/CN=app", "extendedKeyUsage=clientAuth", "ed25519");
        issue("nobody", "/O=x,CN=app/CN=nobody", "extendedKeyUsage=clientAuth", "ed25519");
        issue("role", "/CN=role", "subjectAltName=URI:urn:tenure:secured:root", "ed25519");
        issue("stolen", "/CN=app", "extendedKeyUsage=clientAuth", "ed25519");
        revokeAsForEtcd("stolen");
        cluster = new SecuredCluster(directory, 2);
        cluster.stopAll();
        cluster.setEtcdPorts(id -> true, "");
        cluster.setSecurity(OLD_FILES + ", commonNames: true");
        cluster.start(0);
        cluster.setSecurity(OLD_FILES + ", openMetrics: true");
        cluster.start(1);
        secured = new SecuredPorts(cluster);
        token = secured.addUser("app", "app/");
        for (int node : new int[] {0, 1}) {
            Await.until(
                    "the etcd port",
                    () -> programs.run(curl(node, "", "/health")).output().endsWith(":200"));
        }
    }

    private static void issue(String name, String subject, String extension, String key) throws Exception {
        programs.outputOf("openssl req -x509 -CA old-ca.pem -CAkey old-ca.key -nodes -addext basicConstraints=CA:FALSE"
                + " -newkey %s -subj %s -addext %s -keyout %s.key -out %s.pem"
                        .formatted(key, subject, extension, name, name));
    }

    /** Writes the list in DER, which etcd's {@code --client-crl-file} needs. */
    private static void revokeAsForEtcd(String holder) throws Exception {
        Files.createFile(directory.resolve("revoked.txt"));
        Files.writeString(directory.resolve("ca.cnf"), "[old]\ndatabase=revoked.txt\ndefault_md=sha256\n");
        String ca = "openssl ca -config ca.cnf -name old -cert old-ca.pem -keyfile old-ca.key ";
        programs.outputOf(ca + "-revoke " + holder + ".pem");
        programs.outputOf(ca + "-gencrl -crldays 1 -out list.pem");
        programs.outputOf("openssl crl -in list.pem -outform DER -out old.crl");
    }

    @AfterAll
    static void stop() {
        programs.close();
        if (secured != null) {
            secured.close();
        }
    }

    private static String etcdctl(int node, String holder) {
        return "etcdctl --cacert old-ca.pem --endpoints https://" + cluster.etcdAddress(node) + certificateOf(holder);
    }

    private static String curl(int node, String holder, String path) {
        return "curl -sS --cacert old-ca.pem -w \\n%{http_version}:%{http_code} https://" + cluster.etcdAddress(node)
                + path + certificateOf(holder);
    }

    private static String certificateOf(String holder) {
        return holder.isEmpty() ? " " : " --cert " + holder + ".pem --key " + holder + ".key ";
    }

    @Test
    void aPasswordDecidesBesideACommonName() throws Exception {
        for (int node = 0; node < 2; node++) {
            String login = etcdctl(node, "nobody") + "--user app:" + token;
            assertThat(programs.outputOf(login + " put app/k v")).isEqualTo("OK\n");
            assertThat(programs.run(login + " put other v").output()).contains("permission denied");
        }
    }

    @Test
    void aCommonNameIsAUserOnlyWithTheSetting() throws Exception {
        assertThat(programs.outputOf(etcdctl(0, "app") + "put app/k v")).isEqualTo("OK\n");
        assertThat(programs.run(etcdctl(0, "app") + "put other v").output()).contains("permission denied");
        assertThat(programs.run(etcdctl(0, "nobody") + "get app/k").output()).contains("permission denied");

        try (LoggedLines log = new LoggedLines()) {
            assertThat(programs.run(etcdctl(1, "app") + "put app/k v").output()).contains("user name is empty");
            log.await("common name \"app\"; set security.commonNames: true");
        }
    }

    @Test
    void aCertificateThatEtcdHadRevokedStaysRevoked() throws Exception {
        String put = "/v3/kv/put -d {\"key\":\"" + base64("app/stolen") + "\"}";
        assertThat(programs.outputOf(curl(0, "app", put))).endsWith(":200");
        for (String version : List.of("--tls-max 1.2", "--tlsv1.3")) {
            try (LoggedLines log = new LoggedLines()) {
                assertThat(programs.run(curl(0, "stolen", put) + version).exitCode())
                        .isNotZero();
                log.await("its certificate is revoked");
            }
        }
    }

    @Test
    void onlyTheNodesOwnCaGivesRolesAndOnlyTheEtcdPortTrustsTheOldOne() throws Exception {
        assertThat(programs.outputOf(etcdctl(1, "certs/root") + "put other v")).isEqualTo("OK\n");
        assertThat(programs.run(curl(0, "role", "/version")).exitCode()).isNotZero();

        cluster.certificates().issue("foreign", "urn:tenure:other:root", UnaryOperator.identity());
        assertThat(programs.run(curl(0, "certs/foreign", "/version")).exitCode())
                .isNotZero();

        String http = "curl -sS --cacert certs/ca.pem https://127.0.0.1:" + cluster.httpPort(0) + "/livez";
        programs.outputOf(http);
        assertThat(programs.run(http + certificateOf("app")).exitCode()).isNotZero();
    }

    @Test
    void rootLogsInWithATokenAndStaysAnAdministrator() throws Exception {
        KvRun issued = KvRun.of(
                secured.root(),
                "user",
                "token",
                "add",
                "root",
                "--ca=" + cluster.root().ca(),
                "--cert=" + cluster.root().certificate(),
                "--key=" + cluster.root().key());
        String password = issued.out().strip();
        assertThat(password).as(issued.err()).isNotEmpty();

        assertThat(programs.outputOf(etcdctl(1, "") + "--user root:" + password + " put any v"))
                .isEqualTo("OK\n");
        assertThatThrownBy(() -> secured.root().users().setRights("root", Rights.NONE))
                .hasMessageContaining("reserved for an administrator");

        secured.removeToken("root");
        Await.until(
                "the revocation",
                () -> programs.run(etcdctl(1, "") + "--user root:" + password + " get any")
                        .output()
                        .contains("authentication failed"));
    }

    @Test
    void onlyTheEtcdPortAcceptsTls12AndOnlyWithEcdheAndAead() throws Exception {
        String old = curl(0, "", "/version") + "--tls-max 1.2 --ciphers ";
        assertThat(programs.outputOf(old + "ECDHE-RSA-AES128-GCM-SHA256")).contains("etcdserver");
        assertThat(programs.run(old + "ALL:!ECDHE+AESGCM:!ECDHE+CHACHA20").output())
                .contains("handshake failure");

        for (int port :
                new int[] {cluster.peerPort(0), cluster.clientPort(0), cluster.redisPort(0), cluster.httpPort(0)}) {
            assertThat(programs.run("curl -sS --tls-max 1.2 --cacert certs/ca.pem https://127.0.0.1:" + port)
                            .output())
                    .contains("protocol version");
        }
    }

    @Test
    void aSecondHandshakeEndsItsConnection() throws IOException {
        TlsFiles files = new TlsFiles(directory.resolve("old-ca.pem"), null, null);
        try (SSLSocket socket = SecuredCluster.socket(SecuredCluster.sslContext(files), cluster.etcdPort(1));
                LoggedLines log = new LoggedLines()) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.startHandshake();
            socket.startHandshake();
            log.await("tried to renegotiate");
        }
    }

    @Test
    void nginxPassesGrpcWithItsDefaults() throws Exception {
        int port = FreePorts.find(1).get(0);
        Files.writeString(directory.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
                http {
                  access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                  server { listen 127.0.0.1:%d http2; location / { grpc_pass grpcs://%s; } }
                }
                """.formatted(port, cluster.etcdAddress(1)));
        programs.serve("nginx -e stderr -p . -c nginx.conf", port);

        assertThat(programs.outputOf(
                        "etcdctl --endpoints 127.0.0.1:" + port + " --user app:" + token + " put app/nginx v"))
                .isEqualTo("OK\n");
    }

    @Test
    void haproxyOffersBothVersionsOfHttpAndPassesGrpcJsonAndItsCheck() throws Exception {
        int port = FreePorts.find(1).get(0);
        Files.writeString(directory.resolve("haproxy.cfg"), """
                listen etcd
                  mode http
                  timeout connect 1m
                  timeout client 1m
                  timeout server 1m
                  bind 127.0.0.1:%d
                  option httpchk GET /readyz
                  server node %s ssl ca-file old-ca.pem crt app-both.pem alpn h2,http/1.1 check check-alpn h2
                """.formatted(port, cluster.etcdAddress(0)));
        Files.writeString(
                directory.resolve("app-both.pem"),
                Files.readString(directory.resolve("app.pem")) + Files.readString(directory.resolve("app.key")));
        programs.serve("haproxy -db -f haproxy.cfg", port);

        assertThat(programs.outputOf("etcdctl --endpoints 127.0.0.1:" + port + " put app/h proxied"))
                .isEqualTo("OK\n");
        assertThat(programs.outputOf("curl -sS -d {\"key\":\"YXBwL2g=\"} 127.0.0.1:" + port + "/v3/kv/range"))
                .contains(base64("proxied"));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void curlSendsAndReadsMoreThanAWindowOfJsonOverHttp2() throws Exception {
        String value = "v".repeat(1_200_000);
        Files.writeString(directory.resolve("value"), value);
        String wrapped = programs.outputOf("base64 value").replace("\n", "\\n");
        for (String key : List.of("app/large/1", "app/large/2")) {
            Files.writeString(
                    directory.resolve("put.json"), "{\"key\":\"" + base64(key) + "\",\"value\":\"" + wrapped + "\"}");
            assertThat(programs.outputOf(curl(1, "", "/v3/kv/put") + "-d @put.json --oauth2-bearer " + token))
                    .endsWith("\n2:200");
        }

        String range = "{\"key\":\"" + base64("app/large/") + "\",\"range_end\":\"" + base64("app/large0") + "\"}";
        String found = programs.outputOf(curl(0, "app", "/v3/kv/range") + "-d " + range);
        assertThat(found.replace(base64(value), "VALUE")).matches("\\{.*\"VALUE\".*\"VALUE\".*}\n2:200");
    }

    @Test
    void jsonOverHttp2StreamsAndRefusesAsOverHttp1() throws Exception {
        String lease = "-d {\"ID\":7,\"TTL\":600}";
        assertThat(programs.outputOf(curl(0, "app", "/v3/lease/grant") + lease)).endsWith("2:200");
        assertThat(programs.outputOf(curl(0, "app", "/v3/lease/keepalive") + "-d {\"ID\":7}{\"ID\":7}"))
                .matches("(\\{\"result\".*\"TTL\":\"600\"}}\n){2}\n2:200");
        assertThat(programs.outputOf(curl(0, "app", "/v3/watch")
                        + "-H Grpc-Timeout:500m -d {\"create_request\":{\"key\":\"YXBwL2g=\"}}"))
                .contains("\"created\":true", "deadline exceeded");

        assertThat(programs.outputOf(curl(0, "app", "/v3/lease/revoke") + "-H Origin:null " + lease))
                .contains("any web page")
                .endsWith("2:403");
        assertThat(programs.outputOf(curl(0, "", "/v3/lease/revoke") + lease))
                .contains("user name is empty")
                .endsWith("2:400");
        assertThat(programs.outputOf(curl(0, "app", "/v3/lease/revoke") + "-d {"))
                .endsWith("2:400");
        assertThat(programs.outputOf(curl(0, "app", "/v2/keys"))).endsWith("2:404");
    }

    @Test
    void probesNeedNoLoginAndNoTls() throws Exception {
        assertThat(programs.outputOf(curl(0, "", "/readyz"))).isEqualTo("ok\n\n2:200");
        assertThat(programs.outputOf(curl(0, "", "/health") + "-I")).endsWith("2:200");
        assertThat(programs.outputOf("curl -fsS " + cluster.etcdAddress(0) + "/livez"))
                .isEqualTo("ok\n");
        try (GrpcClient kubelet = GrpcClient.to(cluster.etcdAddress(0))) {
            assertThat(kubelet.await(Rpc.HEALTH_CHECK, HealthCheckRequest.getDefaultInstance())
                            .getStatus())
                    .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        }
    }

    @Test
    void metricsNeedTheMonitorRoleUnlessTheyAreOpen() throws Exception {
        cluster.certificates().monitor();
        for (String version : List.of("--http1.1", "--http2")) {
            assertThat(programs.outputOf(curl(0, "certs/monitor", "/metrics") + version))
                    .contains("\ntenure_keys ")
                    .endsWith(":200");
            assertThat(programs.outputOf(curl(0, "app", "/metrics") + version))
                    .doesNotContain("tenure_keys")
                    .endsWith(":403");
            assertThat(programs.outputOf(curl(0, "", "/metrics") + version)).doesNotContain("tenure_keys");
            assertThat(programs.outputOf(curl(1, "", "/metrics") + version)).contains("\ntenure_keys ");
        }
    }

    @Test
    void etcdsAlertsFindTheirSeries() throws Exception {
        programs.outputOf(etcdctl(1, "certs/root") + "put app/k v");
        String page = programs.outputOf("curl -fsS " + cluster.etcdAddress(1) + "/metrics");

        assertThat(page)
                .contains(
                        "\netcd_server_has_leader 1\n",
                        "\netcd_server_leader_changes_seen_total ",
                        "\netcd_server_proposals_failed_total ",
                        "\netcd_network_peer_sent_failures_total{To=",
                        "\netcd_network_peer_round_trip_time_seconds_bucket{To=",
                        "\netcd_disk_wal_fsync_duration_seconds_bucket{",
                        "\netcd_mvcc_db_total_size_in_bytes ",
                        "\netcd_mvcc_db_total_size_in_use_in_bytes ",
                        "\netcd_server_quota_backend_bytes ",
                        "\nprocess_resident_memory_bytes ",
                        "\ngrpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}",
                        "\ngrpc_server_handling_seconds_bucket{grpc_method=\"Put\",");
        assertThat(programs.run("promtool check metrics", page)).isEqualTo(new Programs.Run(0, ""));
    }

    @Test
    @Tag("long")
    void checkDatascaleMeasuresTheMemoryAndCleansUp(@TempDir Path own) throws Exception {
        try (ClusterWithPorts plain = ClusterWithPorts.withEtcd(own, 1, "")) {
            String etcdctl = "etcdctl --endpoints " + plain.etcdAddress(0);

            assertThat(programs.outputOf(etcdctl + " check datascale"))
                    .contains("PASS: Approximate system memory used");
            assertThat(programs.outputOf(etcdctl + " get --prefix / --keys-only"))
                    .isBlank();
        }
    }

    @Test
    void thePortReloadsItsOwnCertificate() throws Exception {
        issue("server", "/CN=renewed", "subjectAltName=IP:127.0.0.1", "rsa:2048");

        Await.until(
                "the new certificate",
                () -> programs.outputOf(curl(0, "", "/version") + "-v").contains("CN=renewed"));
    }
}
