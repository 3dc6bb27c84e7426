package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tenure.client.ClientOptions;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.Tokens;
import io.tenure.testing.GrowingTime;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a secured node writes to its files, and that it disconnects a removed user. */
final class SecuredUsersTest {
    private static final Rights APP = Rights.NONE.withWrite("app/");

    @TempDir
    private Path folder;

    private final Token token = Token.generate();

    @Test
    void theFilesOfANodeRecordWhatHappenedWithoutValuesOrTokens() throws IOException {
        Path directory;
        try (SecuredCluster cluster = new SecuredCluster(folder, 1, "", "profile: lan");
                TenureClient root = cluster.connectAsRoot()) {
            directory = cluster.directory(0);
            root.users().add("alice", APP, token);
            Path tokenFile = Files.writeString(folder.resolve("token"), token.secret());
            try (TenureClient alice = TenureClient.connect(
                    ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT),
                    Credentials.trusting(cluster.root().ca()).withTokenFile(tokenFile))) {
                alice.set("app/a", "top-secret");
                assertThatThrownBy(() -> alice.set("other", "top-secret")).hasMessageContaining("may not write");
            }
            assertThatThrownBy(() -> cluster.link(
                            0, SecuredCluster.dialer(cluster.certificates().anonymous(), "tenure_guess")))
                    .hasMessageContaining("token is unknown");
        }
        String hash = HexFormat.of().formatHex(Tokens.hash(token.secret()).toByteArray());
        assertThat(Files.readString(directory.resolve("audit.txt")))
                .containsPattern("allowed root client 127.0.0.1:\\d+ USERS put alice write=app/ tokens=1")
                .containsPattern(
                        "refused user:alice client 127.0.0.1:\\d+ SET: user alice may not write the key \"other\"")
                .containsPattern("refused nobody client 127.0.0.1:\\d+ login: the token is unknown")
                .doesNotContain("top-secret", token.secret(), hash, "tenure_guess");
        assertThat(Files.readString(directory.resolve("dump.txt")))
                .contains("SET app/a <omitted>", "USER alice")
                .doesNotContain("top-secret", hash);
        assertThat(Files.readString(directory.resolve("logs.txt")))
                .contains(hash)
                .doesNotContain(token.secret());
    }

    @Test
    @Tag("full")
    void aRevocationClosesTheUsersConnectionAtAFollower() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(folder, 3, "", "profile: lan");
                TenureClient root = cluster.connectAsRoot()) {
            root.users().add("alice", APP, token);
            int follower = (cluster.leader() + 1) % 3;
            try (BlockingLink alice = cluster.link(
                    follower, SecuredCluster.dialer(cluster.certificates().anonymous(), token.secret()))) {
                assertThat(root.users().remove("alice")).isTrue();
                Await.until("the connection is closed", () -> isClosed(alice));
            }
        }
    }

    @Test
    @Tag("full")
    void aNodeThatHasNotCaughtUpDoesNotDenyAUserThatItDoesNotKnow() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(folder, 3, "", "profile: lan")) {
            cluster.stop(2);
            try (TenureClient root = cluster.connectAsRoot()) {
                root.users().add("alice", APP, token);
            }
            cluster.stopAll();
            cluster.start(2);
            Path tokenFile = Files.writeString(folder.resolve("token"), token.secret());
            Credentials anonymous = Credentials.trusting(cluster.root().ca());
            TlsFiles certified = cluster.certificates().user("alice");
            List<Credentials> logins = List.of(
                    anonymous.withTokenFile(tokenFile),
                    anonymous.withCertificate(certified.certificate(), certified.key()));
            String address = "127.0.0.1:" + cluster.clientPort(2);

            for (Credentials login : logins) {
                GrowingTime.fromMillis(2_000, timeout -> {
                    try (TenureClient alice =
                            TenureClient.connect(ClientOptions.of(address).withTimeout(timeout), login)) {
                        Throwable failure = catchThrowable(() -> alice.get("app/a"));
                        assertThat(failure).isInstanceOf(NotDoneException.class);
                        GrowingTime.needsTime(() -> assertThat(failure).hasMessageContaining("has not caught up"));
                    }
                });
            }

            cluster.start(0);
            for (Credentials login : logins) {
                try (TenureClient alice =
                        TenureClient.connect(ClientOptions.of(address).withTimeout(Await.TIMEOUT), login)) {
                    assertThat(alice.get("app/a")).isEmpty();
                }
            }
        }
    }

    private static boolean isClosed(BlockingLink link) {
        try {
            link.call(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()));
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
