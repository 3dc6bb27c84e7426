package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests tunnels between a node that requires TLS and one that still accepts plaintext. */
@Tag("full")
@Timeout(120)
final class SecuredTunnelsTest {
    private static final int STRICT = 0;
    private static final int LENIENT = 1;
    private static final String LARGE = "v".repeat(600_000);

    @TempDir
    private static Path folder;

    private static SecuredCluster cluster;
    private static TenureClient root;
    private static Dialer alice;

    @BeforeAll
    static void start() throws IOException {
        cluster = new SecuredCluster(folder, 2, "stage: connect", "profile: lan");
        cluster.stop(STRICT);
        cluster.setSecurity("stage: require");
        cluster.start(STRICT);
        root = cluster.connectAsRoot();
        root.set("app/large", LARGE);
        alice = addUser("alice");
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
    }

    @Test
    void theMemberChecksTheRightsAndBothAuditFilesLeadToTheCaller() throws IOException {
        try (BlockingLink link = tunnel(STRICT, alice, alice)) {
            assertThat(link.call(get("app/large")).getSerializedSize()).isGreaterThan(LARGE.length());
            assertThat(link.call(get("other")).getOutcome()).isEqualTo(Outcome.DENIED);
        }
        Pattern refusal = Pattern.compile("refused user:alice client (\\S+) GET");
        Await.until("the member's line", () -> audit(LENIENT), refusal.asPredicate());
        Matcher seen = refusal.matcher(audit(LENIENT));
        assertThat(seen.find()).isTrue();
        Pattern record = Pattern.compile(
                "allowed user:alice client 127.0.0.1:\\d+ TUNNEL to " + address(LENIENT) + " from " + seen.group(1));
        Await.until("the entrance's line", () -> audit(STRICT), record.asPredicate());
    }

    @Test
    void aTlsLoginCannotTunnelPlaintext() {
        assertThatThrownBy(() -> tunnel(STRICT, alice, Dialer.PLAINTEXT)).hasMessageContaining("closed the connection");
    }

    @Test
    void theInnerHandshakeHasNoTimerBesidesThatOfTheLink() {
        EmbeddedChannel tunnel = new EmbeddedChannel();
        alice.secure(tunnel, address(STRICT).resolve());
        assertThat(tunnel.runScheduledPendingTasks()).isEqualTo(-1);
        tunnel.finishAndReleaseAll();
    }

    @Test
    void aTunnelNeedsALogin() {
        Dialer nobody = dialer(cluster.certificates().anonymous());
        Dialer unknown = dialer(cluster.certificates().user("unknown"));
        for (Dialer outer : List.of(Dialer.PLAINTEXT, nobody, unknown)) {
            assertThatThrownBy(() -> tunnel(STRICT, outer, alice)).hasMessageContaining("refused by the other side");
        }
    }

    @Test
    void theEntranceAddsNoCredentials() {
        assertThatThrownBy(() -> tunnel(LENIENT, Dialer.PLAINTEXT, Dialer.PLAINTEXT))
                .hasMessageContaining("TENURE_CA");
        assertThatThrownBy(() ->
                        tunnel(LENIENT, alice, dialer(cluster.certificates().anonymous())))
                .hasMessageContaining("token");
    }

    @Test
    void theClientVerifiesTheMember() {
        Dialer other = dialer(new TestCertificates(folder.resolve("other"), SecuredCluster.REALM).anonymous());
        assertThatThrownBy(() -> tunnel(STRICT, alice, other)).hasMessageContaining("CA");
    }

    /** The member has no reason to close this connection, because another user has logged in there. */
    @Test
    void aTunnelClosesWhenItsUserIsRemoved() throws IOException {
        try (BlockingLink link = tunnel(LENIENT, addUser("bob"), alice)) {
            awaitTunnels(1);
            root.users().remove("bob");
            awaitTunnels(0);
            assertThatThrownBy(() -> link.call(get("app/a"))).isInstanceOf(IOException.class);
        }
    }

    private static void awaitTunnels(int count) {
        Await.until(
                count + " tunnels",
                Await.TIMEOUT.dividedBy(2),
                () -> cluster.httpGet(LENIENT, "/metrics"),
                text -> text.contains("\ntenure_tunnels " + count));
    }

    private static Dialer addUser(String name) {
        root.users().add(name, Rights.NONE.withWrite("app/"), Token.generate());
        return dialer(cluster.certificates().user(name));
    }

    private static Dialer dialer(TlsFiles files) {
        return SecuredCluster.dialer(files, "");
    }

    /** Connects to the other node, with separate credentials for the two logins. */
    private static BlockingLink tunnel(int entrance, Dialer outer, Dialer inner) throws IOException {
        Iterator<Dialer> dialers = List.of(outer, inner).iterator();
        BlockingLink link = new BlockingLink(
                Await.TIMEOUT, (channel, address) -> dialers.next().secure(channel, address));
        try {
            link.connectThrough(address(entrance), address(1 - entrance));
            return link;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    private static HostPort address(int id) {
        return new HostPort("127.0.0.1", cluster.clientPort(id));
    }

    private static ClientRequest.Builder get(String key) {
        return ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setMode(ReadMode.SESSION));
    }

    private static String audit(int id) throws IOException {
        Path file = cluster.directory(id).resolve("audit.txt");
        return Files.exists(file) ? Files.readString(file) : "";
    }
}
