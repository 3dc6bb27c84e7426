package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.tenure.client.ClientOptions;
import io.tenure.client.DeniedException;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The recipes and the commands that keep running outlast certificates that are wrong for a while. */
@Timeout(300)
@Tag("full")
final class CertificateFailuresTest {
    private static final String APP = "urn:tenure:secured:user:app";

    @TempDir
    Path directory;

    private SecuredCluster cluster;
    private TenureClient root;
    private TlsFiles app;

    /** The application's own copy of the CA file. */
    private Path ca;

    @BeforeEach
    void start() throws Exception {
        cluster = new SecuredCluster(directory, 1);
        root = cluster.connectAsRoot();
        root.users().add("app", Rights.NONE.withWrite(""));
        app = cluster.certificates().user("app");
        ca = Files.copy(app.ca(), directory.resolve("ca.pem"));
    }

    @AfterEach
    void stop() {
        root.close();
        cluster.close();
    }

    @Test
    void recipesSayWhyAndRecoverButALockEnds() throws Exception {
        try (LoggedLines log = new LoggedLines();
                TenureClient client = connect();
                KeepAlive brief = new KeepAlive(client, Duration.ofSeconds(2));
                KeepAlive lasting = new KeepAlive(client, Duration.ofHours(1));
                CachedView view = new CachedView(client, "up/");
                Registry.Registration listed = new Registry(brief, "up/").register("listed", "here");
                Registry.Registration waiting = new Registry(brief, "up/").register("waiting", "here")) {
            root.set("up/waiting", "taken");
            log.await("lost the registration 'up/waiting': its key was deleted or overwritten");
            HeldKey released = lasting.claim("released", "me").orElseThrow();
            Election election = new Election(brief, "leader");
            HeldKey leadership = election.campaign("me");

            cluster.certificates()
                    .issue("user-app", APP, each -> each.notBefore(Instant.now().plusSeconds(3_600)));
            breakConnections();
            leadership.ended().get();
            FutureTask<HeldKey> campaign = new FutureTask<>(() -> election.campaign("again"));
            new Thread(campaign).start();
            released.close();
            log.await("lost the lock or leadership 'leader': it was not renewed for 80% of its TTL of 2000 ms");
            for (String work : List.of("tenure-cached-view", "tenure-registration", "a campaign")) {
                log.await(work + " will retry until the certificates are valid: denied: cannot connect");
            }
            try (KeepAlive first = new KeepAlive(client, Duration.ofHours(1))) {
                assertThatThrownBy(() -> new Election(first, "other").campaign("me"))
                        .isInstanceOf(DeniedException.class);
            }
            root.delete("up/listed");
            root.delete("up/waiting");

            cluster.certificates().user("app");
            Await.until(
                    "both are listed",
                    () -> view.snapshot().values(),
                    Map.of("up/listed", "here", "up/waiting", "here")::equals);
            Await.until("the release", () -> root.get("released").isEmpty());
            assertThat(campaign.get().token()).isGreaterThan(leadership.token());
            assertThat(List.of(view.denial(), listed.denial(), waiting.denial()))
                    .allMatch(denial -> denial.isEmpty());
            assertThat(log.lines())
                    .filteredOn(line -> line.contains("tenure-cached-view will retry"))
                    .hasSize(1);
        }
    }

    @Test
    void commandsSayWhyAndRecoverUntilTheirUserIsRemoved() throws Exception {
        Path files = directory.resolve("files");
        try (RunningKv watch = kv("watch", "up/", "--list");
                RunningKv export = kv("export", "up/", "--follow", "--dir=" + files);
                RunningKv register = kv("register", "up/a", "here", "--ttl=2s")) {
            watch.awaitOutput("SYNCED");
            Await.until("the file", () -> Files.exists(files.resolve("a")));

            Files.writeString(ca, Files.readString(new TestCertificates(directory.resolve("other"), "secured").ca()));
            breakConnections();
            List.of(watch, export, register).forEach(kv -> kv.awaitMessage("not from a CA that this client trusts"));
            try (RunningKv firstWatch = kv("watch", "up/", "--list");
                    RunningKv firstExport = kv("export", "up/", "--follow", "--dir=" + directory.resolve("first"))) {
                assertThat(firstWatch.result().exitCode()).isEqualTo(5);
                assertThat(firstExport.result().exitCode()).isEqualTo(5);
            }
            root.set("up/b", "new");

            Files.writeString(ca, Files.readString(app.ca()));
            register.awaitMessage("is written again");
            Await.until("the new file", () -> Files.exists(files.resolve("b")));
            watch.awaitOutput("SET\tup/b\tnew");

            root.users().remove("app");
            assertThat(watch.result().exitCode()).isEqualTo(5);
            assertThat(export.result().exitCode()).isEqualTo(5);
        }
    }

    @Test
    void aWrongKeyUsageAndACertificateOfAnotherCaAreCertificateFailures() {
        for (TlsFiles wrong : List.of(
                cluster.certificates()
                        .issue("usage", APP, each -> each.setKeyUsage(true, CertificateBuilder.KeyUsage.keyAgreement)),
                new TestCertificates(directory.resolve("other"), "secured").user("app"))) {
            app = wrong;
            try (TenureClient client = connect()) {
                assertThatThrownBy(() -> client.get("a"))
                        .isInstanceOfSatisfying(
                                DeniedException.class,
                                denial -> assertThat(denial.isCertificateFailure())
                                        .as(denial.getMessage())
                                        .isTrue());
            }
        }
    }

    @Test
    void aCallThatNeedsANewConnectionIsDeniedAlthoughOldOnesWork() throws Exception {
        try (SecuredCluster three = new SecuredCluster(directory.resolve("three"), 3);
                TenureClient operator = three.connectAsRoot()) {
            operator.users().add("app", Rights.NONE.withWrite(""));
            operator.transfer(0);
            three.stop(2);
            TlsFiles files = three.certificates().user("app");
            try (TenureClient client = TenureClient.connect(
                    ClientOptions.of("127.0.0.1:" + three.clientPort(1)).withTimeout(Await.TIMEOUT),
                    Credentials.trusting(files.ca()).withCertificate(files.certificate(), files.key()))) {
                client.set("a", "1");
                three.certificates()
                        .issue(
                                "user-app",
                                APP,
                                each -> each.notBefore(Instant.now().plusSeconds(3_600)));
                three.start(2);
                Await.until(
                        "the transfer",
                        () -> operator.transferAsync(2)
                                .handle((done, failure) -> failure == null)
                                .join());

                assertThatThrownBy(() -> client.get("a"))
                        .isInstanceOfSatisfying(
                                DeniedException.class,
                                denial -> assertThat(denial.isCertificateFailure())
                                        .isTrue())
                        .hasMessageContaining("it rejected the client's certificate");

                three.certificates().user("app");
                assertThat(client.get("a")).contains("1");
            }
        }
    }

    private void breakConnections() {
        cluster.stopAll();
        cluster.startAll();
    }

    private TenureClient connect() {
        return TenureClient.connect(
                ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT),
                Credentials.trusting(ca).withCertificate(app.certificate(), app.key()));
    }

    private RunningKv kv(String... words) {
        Stream<String> options =
                Stream.of("--timeout=60s", "--ca=" + ca, "--cert=" + app.certificate(), "--key=" + app.key());
        return new RunningKv(
                cluster.addresses(),
                message -> {},
                Stream.concat(options, Stream.of(words)).toList());
    }
}
