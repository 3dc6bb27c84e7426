package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.ClientOptions;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.ReadMode;
import io.tenure.client.TenureClient;
import io.tenure.client.Users;
import io.tenure.client.Watch;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.Counter;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.client.security.User;
import io.tenure.manual.Repository;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The SDK and its recipes against a secured cluster, which all tests share. Each test has its own users and keys. */
@Timeout(120)
@Tag("full")
final class SecuredClientTest {

    @TempDir
    static Path folder;

    private static SecuredCluster cluster;
    private static TenureClient root;
    private static Users users;

    @BeforeAll
    static void start() throws IOException {
        cluster = new SecuredCluster(folder, 3);
        root = cluster.connectAsRoot();
        users = root.users();
    }

    @AfterAll
    static void stop() {
        root.close();
        cluster.close();
    }

    @Test
    void theExamplesOfTheManualRun() throws IOException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Path tokenFile = folder.resolve("alice.token");
        SecuredExample.addUser(cluster.addresses(), folder.resolve("certs"), tokenFile);
        SecuredExample.connect(
                cluster.addresses(),
                folder.resolve("certs"),
                tokenFile,
                new PrintStream(printed, true, StandardCharsets.UTF_8));
        assertThat(root.get("app/greeting")).contains("hello");

        String source = Files.readString(Path.of("src/test/java/io/tenure/sdk/SecuredExample.java"));
        assertThat(source)
                .contains("// " + printed.toString(StandardCharsets.UTF_8).strip() + "\n");
        List<String> bodies = Stream.of(source.split("\n    static void ", -1))
                .skip(1)
                .map(method -> method.substring(method.indexOf("{\n") + 2, method.indexOf("\n    }"))
                        .stripIndent())
                .toList();
        String page = Repository.read("docs/java-sdk.md");
        assertThat(bodies).hasSize(2).allSatisfy(body -> assertThat(page).contains("```java\n" + body + "\n```"));
    }

    @Test
    void everyUserChangeIsSafeToRepeat() {
        Token first = Token.generate();
        Token second = Token.generate();
        Rights rights = Rights.NONE.withRead("b").withRead("a").withMonitor();
        User added = new User("repeat", rights, List.of(first.id()));
        assertThat(users.add("repeat", rights, first)).isEqualTo(added);
        assertThat(users.add("repeat", rights, first)).isEqualTo(added);
        assertInvalid(() -> users.add("repeat", rights, second), "already exists");
        assertInvalid(() -> users.add("repeat", Rights.NONE, first), "already exists");

        users.addToken("repeat", second);
        assertThat(users.addToken("repeat", second).tokenIds()).containsExactly(first.id(), second.id());
        assertInvalid(() -> users.addToken("repeat", Token.generate()), "already has 2 tokens");
        assertThat(users.removeToken("repeat", first.id())).isTrue();
        assertThat(users.removeToken("repeat", first.id())).isFalse();
        users.setRights("repeat", Rights.NONE);
        assertThat(users.list()).contains(new User("repeat", Rights.NONE, List.of(second.id())));

        assertThat(users.remove("repeat")).isTrue();
        assertThat(users.remove("repeat")).isFalse();
        assertThat(users.get("repeat")).isEmpty();
        assertInvalid(() -> users.setRights("repeat", rights), "there is no user repeat");
        assertInvalid(() -> users.add("Bad Name", rights), "a user name has");
    }

    @Test
    void concurrentUserChangesDoNotOverwriteEachOther() {
        users.add("shared", Rights.NONE);
        Token first = Token.generate();
        Token second = Token.generate();
        CompletableFuture.allOf(
                        inThread(() -> users.addToken("shared", first)),
                        inThread(() -> users.addToken("shared", second)),
                        inThread(() -> users.setRights("shared", Rights.NONE.withMonitor())))
                .join();
        User user = users.get("shared").orElseThrow();
        assertThat(user.tokenIds()).containsExactlyInAnyOrder(first.id(), second.id());
        assertThat(user.rights().monitor()).isTrue();
    }

    @Test
    void aUserWithoutRolesGetsABasicStatusButIsDeniedAdminCalls() throws IOException {
        try (TenureClient client = connect(cluster.addresses(), addUser("plain", Rights.NONE))) {
            assertThat(client.status().nodes())
                    .hasSize(3)
                    .allSatisfy(node ->
                            assertThat(node.report().orElseThrow().numbers()).isEmpty());
            assertThat(client.confirmLeader()).isEqualTo(cluster.leader());
            List<Runnable> denied = List.of(
                    client::slowWrites,
                    client::busiestClients,
                    client::members,
                    client::transfer,
                    client.users()::list,
                    () -> client.get("a", ReadMode.SESSION));
            denied.forEach(call -> assertThatThrownBy(call::run).isInstanceOf(DeniedException.class));
        }
    }

    @Test
    void anAdminThatRemovesItselfIsToldWhyTheOutcomeIsUnknown() throws IOException {
        try (TenureClient client = connect(cluster.addresses(), addUser("self", Rights.NONE.withAdmin()))) {
            assertThatThrownBy(() -> client.users().remove("self"))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("the caller's own access");
        }
        assertThat(users.get("self")).isEmpty();
    }

    @Test
    void aClientKeepsWritingAfterItsUserIsRemovedAndAddedAgain() {
        users.add("again", Rights.NONE.withWrite("again/"));
        try (TenureClient client =
                connect(cluster.addresses(), with(cluster.certificates().user("again")))) {
            client.set("again/a", "1");
            users.remove("again");
            assertThatThrownBy(() -> client.get("again/a")).isInstanceOf(DeniedException.class);
            users.add("again", Rights.NONE.withWrite("again/"));
            assertThat(client.add("again/a", 1).sum()).isEqualTo(2);
        }
    }

    @Test
    void recipesNeedRightsOnlyToTheirOwnPrefixAndEndWhenThoseAreRevoked() throws IOException {
        Credentials credentials = addUser("cook", Rights.NONE.withWrite("cook/").withWrite("kept/"));
        try (TenureClient client = connect(cluster.addresses(), credentials);
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofSeconds(6));
                CachedView view = new CachedView(client, "cook/");
                Registry.Registration registration = new Registry(keepAlive, "cook/services/").register("a", "here")) {
            assertThat(new Counter(client, "cook/count").add(2)).isEqualTo(2);
            HeldKey kept = new FencedLock(keepAlive, "kept/lock", "a")
                    .acquire(Await.TIMEOUT)
                    .orElseThrow();
            Election election = new Election(keepAlive, "cook/leader");
            HeldKey first = election.campaign("first");
            CompletableFuture<HeldKey> second = inThread(() -> election.campaign("second"));
            Await.until(
                    "a waiter", () -> client.count(KeyRange.prefix("cook/leader.waiters/__tenure/lock-queue/")) == 1);
            CompletableFuture<HeldKey> third = inThread(() -> election.campaign("third"));
            Await.until("two waiters", () -> client.count(KeyRange.prefix("cook/leader.")) == 2);
            assertThat(client.count(KeyRange.prefix("cook/leader/")))
                    .as("what an etcd election of the same name takes for its contenders")
                    .isZero();
            first.close();
            HeldKey leader = second.join();
            Await.until(
                    "the view has the leader",
                    () -> view.get("cook/leader").filter("second"::equals).isPresent());
            assertThat(view.snapshot().values()).containsOnlyKeys("cook/count", "cook/leader", "cook/services/a");
            Watch watch = client.watch(KeyRange.prefix("cook/"));

            users.setRights("cook", Rights.NONE.withWrite("kept/"));
            assertThatThrownBy(watch::next).isInstanceOf(DeniedException.class);
            assertThatThrownBy(third::join).hasCauseInstanceOf(DeniedException.class);
            leader.ended().join();
            Await.until(
                    "the view and the registration end",
                    () -> view.denial().isPresent() && registration.denial().isPresent());
            assertThat(kept.isHeld()).isTrue();
        }
    }

    /** A node that has just started has not applied its log, so it cannot tell yet whether a token is valid. */
    @Test
    void aRestartOfAllNodesRejectsNoValidToken(@TempDir Path own) throws IOException {
        try (SecuredCluster restarted = new SecuredCluster(own, 3);
                TenureClient admin = restarted.connectAsRoot()) {
            Token token = Token.generate();
            admin.users().add("alice", Rights.NONE.withRead(""), token);
            admin.users().add("bob", Rights.NONE.withRead(""));
            Credentials alice = Credentials.trusting(restarted.root().ca())
                    .withTokenFile(Files.writeString(own.resolve("token"), token.secret()));
            try (TenureClient byToken = connect(restarted.addresses(), alice);
                    TenureClient byCertificate = connect(
                            restarted.addresses(), with(restarted.certificates().user("bob")))) {
                List.of(0, 1, 2).forEach(restarted::stop);
                List<CompletableFuture<?>> reads = List.of(byToken.getAsync("a"), byCertificate.getAsync("a"));
                List.of(0, 1, 2).forEach(restarted::start);
                reads.forEach(read -> assertThat(read).succeedsWithin(Await.TIMEOUT));
            }
        }
    }

    private static Credentials addUser(String name, Rights rights) throws IOException {
        Token token = Token.generate();
        users.add(name, rights, token);
        return Credentials.trusting(cluster.root().ca())
                .withTokenFile(Files.writeString(folder.resolve(name + ".token"), token.secret()));
    }

    private static Credentials with(TlsFiles files) {
        return Credentials.trusting(files.ca()).withCertificate(files.certificate(), files.key());
    }

    private static TenureClient connect(String addresses, Credentials credentials) {
        return TenureClient.connect(ClientOptions.of(addresses).withTimeout(Await.TIMEOUT), credentials);
    }

    private static <T> CompletableFuture<T> inThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
    }

    private static void assertInvalid(Runnable call, String message) {
        assertThatThrownBy(call::run)
                .isExactlyInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(message);
    }
}
