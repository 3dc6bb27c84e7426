package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.server.ClusterWithPorts;
import io.tenure.testing.GrowingTime;
import io.tenure.transport.Await;
import io.tenure.transport.StalledLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keys are renewed, and their loss is reported, while an application's log or kv's standard error is not read. */
@Tag("full")
@Timeout(300)
final class StalledOutputTest {
    @TempDir
    Path directory;

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private ClusterWithPorts cluster;

    @AfterEach
    void stop() {
        resumed.complete(null);
        cluster.close();
    }

    @Test
    void locksOutlastAChangeOfLeaderAndEachLossIsReported() throws Exception {
        cluster = new ClusterWithPorts(directory, 3, "");
        GrowingTime.fromMillis(2_000, timeToLive -> {
            try (TenureClient client = cluster.connect();
                    KeepAlive keepAlive = new KeepAlive(client, timeToLive)) {
                List<HeldKey> locks = List.of(claim(keepAlive, "a"), claim(keepAlive, "b"));
                var ends = locks.stream().map(HeldKey::ended).toList();
                int leader = cluster.leader();
                try (StalledLog log = StalledLog.ofSdk()) {
                    assertThat(client.transferAsync((leader + 1) % 3)).succeedsWithin(Await.TIMEOUT);
                    log.awaitStalled();
                    outlast(client, timeToLive);
                    GrowingTime.needsTime(() -> assertThat(locks).allMatch(HeldKey::isHeld));

                    assertThat(client.deleteAsync("a")).succeedsWithin(Await.TIMEOUT);
                    assertThat(client.deleteAsync("b")).succeedsWithin(Await.TIMEOUT);
                    ends.forEach(end -> assertThat(end).succeedsWithin(Await.TIMEOUT));
                }
            }
        });
    }

    private static HeldKey claim(KeepAlive keepAlive, String key) throws InterruptedException {
        Optional<HeldKey> held = keepAlive.claim(key, "me");
        GrowingTime.needsTime(() -> assertThat(held).isPresent());
        return held.orElseThrow();
    }

    private static void outlast(TenureClient client, Duration time) {
        assertThat(client.setExpiringAsync("clock", "", time)).succeedsWithin(Await.TIMEOUT);
        Await.until(
                "the time has passed",
                () -> client.getAsync("clock")
                        .get(Await.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .isEmpty());
    }

    @Test
    void kvRegisterKeepsItsKey() throws Exception {
        cluster = new ClusterWithPorts(directory, 1, "");
        TenureClient client = cluster.client();
        client.set("up/a", "another instance");
        try (RunningKv kv = kv("register", "up/a", "here", "--ttl=1s")) {
            try {
                kv.awaitMessage("cannot be written for now");
                client.delete("up/a");
                Await.until("the key is registered", () -> client.get("up/a").equals(Optional.of("here")));
            } finally {
                resumed.complete(null);
            }
            kv.awaitMessage("is written again");
        }
    }

    @Test
    void kvLockGetsItsLockAndExitsAfterTheLoss() throws Exception {
        cluster = new ClusterWithPorts(directory, 1, "");
        TenureClient client = cluster.client();
        client.set("lock", "another holder");
        Path started = directory.resolve("started");
        try (RunningKv kv =
                kv("lock", "lock", "--ttl=3s", "--", "sh", "-c", "touch \"$0\"; exec sleep 300", started.toString())) {
            try {
                kv.awaitMessage("waiting for the lock");
                client.delete("lock");
                Await.until("the command runs", () -> Files.exists(started));
                client.delete("lock");
                assertThat(kv.result().exitCode()).isEqualTo(3);
            } finally {
                resumed.complete(null);
            }
        }
    }

    private RunningKv kv(String... words) {
        return new RunningKv(
                cluster.addresses(),
                message -> resumed.join(),
                Stream.concat(Stream.of("--timeout=60s"), Stream.of(words)).toList());
    }
}
