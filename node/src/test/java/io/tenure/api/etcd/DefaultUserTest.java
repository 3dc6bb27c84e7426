package io.tenure.api.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.cli.KvRun;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code security.etcdUser}, which serves the certificates of an etcd that had no users. */
@Tag("full")
final class DefaultUserTest {
    private static final String SETTINGS =
            "realm: secured, reloadMillis: 50, etcdCa: old/ca.pem, etcdCertificate: certs/node.pem, etcdKey: certs/node.key, etcdUser: etcd";
    private static final String DENIED = "permission denied";
    private static final String DONE = "done";
    private static final CallOptions NO_TOKEN = CallOptions.NONE.withTimeout(Await.TIMEOUT);

    @TempDir
    Path directory;

    private TestCertificates old;
    private SecuredCluster cluster;
    private TenureClient root;

    @BeforeEach
    void start() throws IOException {
        old = new TestCertificates(directory.resolve("old"), "");
        cluster = new SecuredCluster(directory, 1, SETTINGS + ", commonNames: true", "", true);
        root = cluster.connectAsRoot();
    }

    @AfterEach
    void stop() {
        root.close();
        cluster.close();
    }

    @Test
    void everyOtherCertificateOfEtcdsCaActsAsThatUser() throws Exception {
        root.users().add("etcd", Rights.NONE.withWrite("all/"));
        root.users().add("app", Rights.NONE.withWrite("app/"));

        for (String subject : new String[] {"CN=kube-apiserver-etcd-client", "CN=system:etcd-client", "CN=root", ""}) {
            TlsFiles client = issue(old, subject);
            assertThat(put(client, "all/k")).as(subject).isEqualTo(DONE);
            assertThat(put(client, "app/k")).as(subject).endsWith(DENIED);
        }
        TlsFiles app = issue(old, "CN=app");
        assertThat(put(app, "app/k")).isEqualTo(DONE);
        assertThat(put(app, "all/k")).endsWith(DENIED);
    }

    @Test
    void noOtherClientActsAsThatUser() throws Exception {
        root.users().add("etcd", Rights.NONE.withAdmin());
        Token token = Token.generate();
        root.users().add("app", Rights.NONE.withWrite("app/"), token);

        assertThat(put(cluster.certificates().anonymous(), "k")).endsWith("user name is empty");
        assertThat(put(issue(cluster.certificates(), "CN=any"), "k")).endsWith(DENIED);
        assertThat(put(cluster.certificates().user("unknown"), "k")).endsWith(DENIED);
        TlsFiles client = issue(old, "CN=any");
        assertThat(put(client, "k", NO_TOKEN.with("token", token.secret()))).endsWith(DENIED);
        assertThat(put(client, "k", NO_TOKEN.with("token", Token.generate().secret())))
                .endsWith("invalid auth token");
    }

    @Test
    void theProbeFailsUntilThatUserExists() throws Exception {
        TlsFiles client = issue(old, "CN=kube-etcd-healthcheck-client");
        String probe =
                "etcdctl endpoint health --command-timeout 60s --dial-timeout 60s --cacert certs/ca.pem --cert old/client.pem --key old/client.key --endpoints https://"
                        + cluster.etcdAddress(0);
        try (Programs programs = new Programs(directory)) {
            assertThat(programs.run(probe).output()).contains("is unhealthy", "kv user add etcd --no-token");

            root.users().add("etcd", Rights.NONE.withAdmin());

            assertThat(programs.outputOf(probe)).contains("is healthy");
            assertThat(put(client, "k")).isEqualTo(DONE);
        }
    }

    @Test
    void aRemovedUsersCertificateStaysRefused() throws Exception {
        root.users().add("etcd", Rights.NONE.withAdmin());
        root.users().add("app", Rights.NONE.withWrite("app/"));
        root.users().remove("app");
        TlsFiles app = issue(old, "CN=app");
        assertThat(put(app, "app/k")).endsWith(DENIED);
        Path backup = directory.resolve("backup");
        KvRun saved = KvRun.of(
                root,
                "backup",
                backup.toString(),
                "--ca=" + cluster.root().ca(),
                "--cert=" + cluster.root().certificate(),
                "--key=" + cluster.root().key());
        assertThat(saved.exitCode()).as(saved.err()).isZero();

        // The new cluster reads its users from a snapshot, and takes no common name for a user.
        cluster.setSecurity(SETTINGS);
        cluster.restore(backup);
        cluster.awaitEtcdPort(0);

        assertThat(put(app, "app/k")).endsWith(DENIED);
        assertThat(put(issue(old, "CN=other"), "app/k")).isEqualTo(DONE);
    }

    @Test
    void aWatchEndsWhenItsCertificateGetsAUserOfItsOwn() throws Exception {
        root.users().add("etcd", Rights.NONE.withAdmin());
        try (GrpcClient client = cluster.connectEtcd(0, issue(old, "CN=app"))) {
            GrpcStream<WatchRequest, WatchResponse> watch = watch(client);

            root.users().add("app", Rights.NONE.withWrite("app/"));

            Await.until("the watch has ended", watch.ended()::isDone);
            assertThatThrownBy(() -> client.await(Rpc.PUT, putOf("secret"))).hasMessageEndingWith(DENIED);
        }
    }

    @Test
    void aWatchEndsWhenItsCaLeavesEtcdCaButIsStillTrusted() throws Exception {
        root.users().add("etcd", Rights.NONE.withAdmin());
        Path ca = cluster.certificates().ca();
        String own = Files.readString(ca);
        try (GrpcClient client = cluster.connectEtcd(0, issue(old, "CN=app"));
                LoggedLines log = new LoggedLines()) {
            GrpcStream<WatchRequest, WatchResponse> watch = watch(client);
            replace(ca, own + Files.readString(old.ca()));
            log.await("reloaded the certificates");

            replace(old.ca(), own);

            log.await("its certificate is not signed by a CA in security.etcdCa");
            Await.until("the watch has ended", watch.ended()::isDone);
        }
    }

    private void replace(Path file, String contents) throws IOException {
        Files.move(Files.writeString(directory.resolve("next.tmp"), contents), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static GrpcStream<WatchRequest, WatchResponse> watch(GrpcClient client) throws Exception {
        GrpcStream<WatchRequest, WatchResponse> watch = client.open(Rpc.WATCH, CallOptions.NONE);
        watch.send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("secret")))
                .build());
        assertThat(watch.next(Await.TIMEOUT).getCanceled()).isFalse();
        return watch;
    }

    /** Replaces the CA's last certificate without a role. Its holder trusts the node's own CA. */
    private TlsFiles issue(TestCertificates ca, String subject) {
        TlsFiles files =
                ca.issue("client", "urn:example:client", builder -> builder.subject(new X500Principal(subject)));
        return new TlsFiles(cluster.certificates().ca(), files.certificate(), files.key());
    }

    private String put(TlsFiles client, String key) {
        return put(client, key, NO_TOKEN);
    }

    /** Returns the error's text, or {@link #DONE}. */
    private String put(TlsFiles client, String key, CallOptions options) {
        try (GrpcClient etcd = cluster.connectEtcd(0, client)) {
            etcd.await(Rpc.PUT, putOf(key), options);
            return DONE;
        } catch (GrpcException e) {
            return e.getMessage();
        }
    }

    private static PutRequest putOf(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }
}
