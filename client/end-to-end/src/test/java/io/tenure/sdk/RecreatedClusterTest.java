package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.ClientInternals;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.ReadMode;
import io.tenure.client.RequestId;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.security.SessionIds;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients outlive a cluster that starts again empty, with its old name and addresses. Like a cluster that version
 * 0.11.0 has founded, it had no founding ID.
 */
@Tag("full")
final class RecreatedClusterTest {
    /** Nothing expires or is renewed on schedule during a test. */
    private static final Duration LONG = Duration.ofHours(1);

    private static final int OLD_WRITES = 100;

    @TempDir
    private Path directory;

    private ClusterWithPorts cluster;
    private TenureClient old;

    private void start(int nodes) throws IOException {
        cluster = new ClusterWithPorts(directory, nodes, "");
        cluster.removeFoundingId();
        old = cluster.client();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void recreate() throws IOException {
        List<Integer> nodes = List.copyOf(cluster.running().keySet());
        cluster.stopAll();
        for (int node : nodes) {
            Files.move(cluster.directory(node), directory.resolve("lost-" + UUID.randomUUID()));
        }
        cluster.startAll();
        // The old cluster was restarted once too, and the new one must repeat its terms and revisions.
        for (int node : nodes) {
            Await.until("the first entry", () -> !cluster.log(node).isEmpty());
        }
        cluster.stopAll();
        cluster.startAll();
    }

    private static void write(TenureClient client, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            client.set(prefix + i, "v");
        }
    }

    private static void assertBothStoreTheirWrites(TenureClient first, TenureClient second) {
        write(first, "app/first/", 20);
        write(second, "app/second/", 30);
        write(first, "app/again/", 20);
        assertThat(first.count(KeyRange.prefix("app/"))).isEqualTo(70);
    }

    @Test
    void theWritesOfOneClientAreNotTakenForRetriesOfAnother() throws IOException {
        start(1);
        write(old, "app/", 5);
        recreate();
        try (TenureClient fresh = cluster.connect()) {
            assertBothStoreTheirWrites(fresh, old);
        }
    }

    @Test
    void twoClientsOfOneUserDoNotShareASession() throws IOException {
        SecuredCluster secured = new SecuredCluster(directory, 1);
        cluster = secured;
        cluster.removeFoundingId();
        Token token = Token.generate();
        Credentials alice = Credentials.trusting(secured.root().ca())
                .withTokenFile(Files.writeString(directory.resolve("token"), token.secret()));
        try (TenureClient root = secured.connectAsRoot();
                TenureClient survivor = TenureClient.connect(root.options(), alice)) {
            root.users().add("alice", Rights.NONE.withWrite("app/"), token);
            write(survivor, "app/", 5);
            write(root, "other/", OLD_WRITES);
            survivor.continueSession(root.sessionIndex());
            recreate();
            root.users().add("alice", Rights.NONE.withWrite("app/"), token);
            try (TenureClient fresh = TenureClient.connect(root.options(), alice)) {
                assertBothStoreTheirWrites(fresh, survivor);
            }
            assertOneSessionReadFails(survivor, "app/second/29");
        }
    }

    @Test
    void aRegistrationReturnsOnceItsUserExistsAgain() throws IOException {
        SecuredCluster secured = new SecuredCluster(directory, 1);
        cluster = secured;
        cluster.removeFoundingId();
        Token token = Token.generate();
        Credentials alice = Credentials.trusting(secured.root().ca())
                .withTokenFile(Files.writeString(directory.resolve("token"), token.secret()));
        try (TenureClient root = secured.connectAsRoot();
                TenureClient survivor = TenureClient.connect(root.options(), alice);
                KeepAlive alive = new KeepAlive(survivor, Duration.ofSeconds(3))) {
            root.users().add("alice", Rights.NONE.withWrite("up/"), token);
            Registry.Registration listed = new Registry(alive, "up/").register("a", "here");
            recreate();
            Await.until("the denial", () -> listed.denial().isPresent());

            root.users().add("alice", Rights.NONE.withWrite("up/"), token);

            Await.until(
                    "the registration",
                    () -> root.get("up/a").isPresent() && listed.denial().isEmpty());
        }
    }

    @Test
    void aClientFromALaterTermWritesAndReadsAgain() throws IOException {
        start(3);
        // A transfer is refused while the leader has not heard from a follower yet.
        Await.until(
                "a later term",
                () -> old.transferAsync()
                        .handle((moved, refusal) -> moved != null && moved.term() >= 4)
                        .join());
        write(old, "app/", OLD_WRITES);
        recreate();
        try (TenureClient fresh = cluster.connect()) {
            assertBothStoreTheirWrites(fresh, old);
        }
        assertOneSessionReadFails(old, "app/second/29");
    }

    private static void assertOneSessionReadFails(TenureClient client, String key) {
        assertThatThrownBy(() -> client.get(key, ReadMode.SESSION))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("has lost its data");
        assertThat(client.get(key, ReadMode.SESSION)).contains("v");
        assertThat(ClientInternals.backgroundClient(client).get(key, ReadMode.SESSION))
                .contains("v");
    }

    @Test
    void anOldWriteOfUnknownOutcomeIsNotAppliedUnderANewId() throws IOException {
        start(1);
        RequestId beyondTheLog = new RequestId(SessionIds.of(SessionIds.NO_USER, 0, 7), 1_000, 1, "key", "old");
        assertThatThrownBy(() -> old.ask(beyondTheLog))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("no longer knows the client's session");
        assertThat(old.get("key")).isEmpty();
    }

    @Test
    void locksAreLostAndWaitersAndRegistrationsReturn() throws Exception {
        start(1);
        write(old, "app/", OLD_WRITES);
        try (KeepAlive alive = new KeepAlive(old, LONG);
                Registry.Registration listed = new Registry(alive, "up/").register("a", "here")) {
            HeldKey lock = alive.claim("lock", "first").orElseThrow();
            CompletableFuture<HeldKey> waiter = CompletableFuture.supplyAsync(
                    () -> new Election(alive, "lock").campaign("second"), task -> new Thread(task).start());
            Await.until("the waiter", () -> old.count(KeyRange.prefix("__tenure/lock-queue/")) == 1);

            recreate();

            Await.until("the loss of the lock", () -> !lock.isHeld());
            Await.until("the registration", () -> old.get("up/a").isPresent());
            assertThat(waiter).succeedsWithin(Await.TIMEOUT);
            assertThat(old.get("lock")).contains("second");
            assertThat(listed.denial()).isEmpty();
        }
    }

    @Test
    void anOldHolderNeitherKeepsNorReleasesANewLockWithItsToken() throws Exception {
        start(1);
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (KeepAlive before = new KeepAlive(old, LONG);
                TenureClient fresh = cluster.connect();
                KeepAlive after = new KeepAlive(fresh, LONG)) {
            HeldKey lost = before.claim("lock", "old").orElseThrow();
            HeldKey taken;
            try {
                pauseRenewals(resumed);
                recreate();
                taken = after.claim("lock", "new").orElseThrow();
            } finally {
                resumed.complete(null);
            }
            assertThat(taken.token()).isEqualTo(lost.token());

            Await.until("the loss of the lock", () -> !lost.isHeld());
            lost.close();
            assertThat(fresh.get("lock")).contains("new");
        }
    }

    /** Blocks the background client in a callback. A call that has already ended runs its callback on this thread. */
    private void pauseRenewals(CompletableFuture<Void> until) {
        TenureClient background = ClientInternals.backgroundClient(old);
        AtomicBoolean isPaused = new AtomicBoolean();
        Await.until("the pause", () -> {
            var _ = background.getAsync("any").thenRun(() -> {
                if (ClientInternals.isCallbackThread(background)) {
                    isPaused.set(true);
                    until.join();
                }
            });
            return isPaused.get();
        });
    }
}
