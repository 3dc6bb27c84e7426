package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.testing.GrowingTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the SDK over real connections. */
@Timeout(300)
class TenureClientTest {
    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    private FakeCluster cluster = new FakeCluster(3);
    private TenureClient client = client(FakeCluster.TIMEOUT, Duration.ofMillis(300));

    private TenureClient client(Duration timeout, Duration attemptTimeout) {
        return TenureClient.connect(
                ClientOptions.of(cluster.addresses()).withTimeout(timeout).withAttemptTimeout(attemptTimeout));
    }

    private void replaceClient(Duration timeout, Duration attemptTimeout) {
        client.close();
        client = client(timeout, attemptTimeout);
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void thousandsOfConcurrentWritesAreEachAppliedOnce() {
        replaceClient(FakeCluster.TIMEOUT, Duration.ofSeconds(5));
        cluster.leader = 2;
        List<CompletableFuture<WriteResult>> writes = IntStream.range(0, 5_000)
                .parallel()
                .mapToObj(i -> client.setAsync("k" + i, "v" + i))
                .toList();
        assertThat(writes).allSatisfy(write -> assertThat(write.join().node()).isEqualTo(2));
        assertThat(cluster.log).hasSize(5_000).doesNotHaveDuplicates();
    }

    @Test
    void aStoppedLeaderDoesNotHangACall() {
        // A call that waited for its deadline would outlast the test.
        replaceClient(Duration.ofDays(1), Duration.ofMillis(300));
        client.set("a", "1");
        cluster.stopped.put(0, true);
        cluster.leader = 1;
        assertThat(client.set("a", "2").node()).isEqualTo(1);
        assertThat(client.get("a")).contains("2");
        assertThat(cluster.log).containsExactly("a=1", "a=2");
    }

    @Test
    void aWholeStoppedClusterEndsCallsAtTheirDeadline() {
        GrowingTime.fromMillis(900, timeout -> {
            close();
            cluster = new FakeCluster(3);
            replaceClient(timeout, Duration.ofMillis(200));
            GrowingTime.needsTime(() -> client.set("a", "1"));
            for (int i = 0; i < 3; i++) {
                cluster.stopped.put(i, true);
            }
            long start = System.nanoTime();
            TenureException failure = catchThrowableOfType(TenureException.class, () -> client.set("a", "2"));
            assertThat(failure).isNotNull();
            GrowingTime.needsTime(() -> assertThat(failure).hasMessageNotContaining("never sent"));
            OutcomeUnknownException unknown = (OutcomeUnknownException) failure;
            assertThatThrownBy(() -> client.get("a")).isInstanceOf(NotDoneException.class);
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start))
                    .isGreaterThanOrEqualTo(2 * timeout.toMillis());
            assertThat(unknown.requestId()).isPresent();
            for (int i = 0; i < 3; i++) {
                cluster.stopped.put(i, false);
            }
            client.close();
            client = client(FakeCluster.TIMEOUT, Duration.ofMillis(300));
            client.ask(unknown.requestId().get());
            client.ask(unknown.requestId().get());
            assertThat(cluster.log).containsExactly("a=1", "a=2");
        });
    }

    @Test
    void aWriteWhoseResponseIsLostIsRetriedWithoutADuplicate() {
        AtomicBoolean lose = new AtomicBoolean(true);
        cluster.script = (node, request) -> {
            if (node == cluster.leader && request.hasSet() && lose.getAndSet(false)) {
                cluster.append(request.getSet());
                cluster.leader = 1;
                return FakeCluster.SILENCE;
            }
            return null;
        };
        assertThat(client.set("a", "1").node()).isEqualTo(1);
        assertThat(cluster.log).containsExactly("a=1");
    }

    @Test
    void writesSurviveBrokenConnectionsWithoutDuplicates() {
        for (int i = 0; i < 30; i++) {
            List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
            for (int j = 0; j < 20; j++) {
                writes.add(client.setAsync("k", i + "-" + j));
            }
            cluster.disconnect(cluster.leader);
            writes.forEach(CompletableFuture::join);
        }
        assertThat(cluster.log).hasSize(600).doesNotHaveDuplicates();
    }

    @Test
    void aKilledNodeIsSkipped() {
        cluster.kill(0);
        cluster.leader = 2;
        assertThat(client.set("a", "1").node()).isEqualTo(2);
    }

    @Test
    void withoutALeaderCallsFailAsNotDoneWithTheReason() {
        GrowingTime.fromMillis(2000, timeout -> {
            cluster.requests.set(0);
            replaceClient(timeout, timeout.dividedBy(6));
            cluster.leader = -1;
            NotDoneException write = assertThrows(NotDoneException.class, () -> client.set("a", "1"));
            NotDoneException read = assertThrows(NotDoneException.class, () -> client.get("a"));
            GrowingTime.needsTime(() -> {
                assertThat(write)
                        .hasMessageMatching(
                                "not done: gave up after \\d+ ms, never sent; node . at .* knows no leader");
                assertThat(read).hasMessageContaining("is not the leader and knows no leader");
            });
            assertThat(write.node()).isBetween(0, 2);
            assertThat(write.term()).isEqualTo(7);
            assertThat(cluster.requests.get()).as("no busy loop").isLessThan(100 * (int) timeout.toSeconds());
        });
    }

    @Test
    void anUnreachableClusterIsReportedWithTheConnectionError() {
        ClientOptions options = cluster.options();
        for (int i = 0; i < 3; i++) {
            cluster.kill(i);
        }
        GrowingTime.fromMillis(300, timeout -> {
            client.close();
            client = TenureClient.connect(options.withTimeout(timeout));
            NotDoneException read = assertThrows(NotDoneException.class, () -> client.get("a"));
            GrowingTime.needsTime(() -> assertThat(read).hasMessageContaining(cluster(0) + ": connection refused"));
        });
    }

    private String cluster(int node) {
        return client.statusAsync().join().nodes().get(node).address();
    }

    @Test
    void invalidRequestsFailWithTheReason() {
        assertThatThrownBy(() -> client.set("k".repeat(4097), "v"))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("key of 4097 bytes: the limit is 4096");
        assertThatThrownBy(() -> client.set("k", "v".repeat((1 << 20) + 1)))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("value of 1048577 bytes: the limit is 1048576");
        assertThatThrownBy(() -> client.set("k", "v".repeat(9 << 20)))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("value of 9437184 bytes: the limit is 8388608");
        assertThatThrownBy(() -> client.set("a\uD800b", "v"))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("key has an unpaired surrogate at position 1, which is not Unicode text");
        assertThatThrownBy(() -> client.set("k", "\uDC00"))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("value has an unpaired surrogate at position 0");
        client.set("\uD83D\uDE00", "smile");
        assertThat(client.get("\uD83D\uDE00")).contains("smile");
        String big = "v".repeat(1 << 20);
        client.set("big", big);
        assertThat(client.get("big")).contains(big);
    }

    @Test
    void callsAboveThePendingLimitFailAtOnce() {
        client.close();
        client = TenureClient.connect(
                ClientOptions.of(cluster.addresses()).withOutstanding(2, 100).withTimeout(FakeCluster.TIMEOUT));
        cluster.script = (node, request) -> FakeCluster.SILENCE;
        List<CompletableFuture<?>> waiting = List.of(client.getAsync("a"), client.getAsync("b"));
        assertThatThrownBy(() -> client.getAsync("c").join())
                .isInstanceOf(CompletionException.class)
                .hasRootCauseMessage("not done: too many outstanding operations: the limit is 2");
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        client.close();
        client = TenureClient.connect(ClientOptions.of(cluster.addresses()).withOutstanding(2, 100));
        assertThatThrownBy(() -> client.setAsync("k", "v".repeat(100)).join())
                .isInstanceOf(CompletionException.class)
                .hasRootCauseMessage("not done: too many outstanding bytes: the limit is 100");
    }

    @Test
    void closingCompletesEverythingAndLeavesNothingOpen() {
        cluster.script = (node, request) -> request.hasSet() ? FakeCluster.SILENCE : null;
        CompletableFuture<WriteResult> write = client.setAsync("a", "1");
        await(() -> cluster.requests.get() >= 2 && !write.isDone());
        cluster.script = (node, request) -> FakeCluster.SILENCE;
        CompletableFuture<?> read = client.getAsync("a");
        client.close();
        assertThat(read).isCompletedExceptionally();
        assertThat(write).isCompletedExceptionally();
        assertThatThrownBy(() -> client.set("a", "2"))
                .isInstanceOf(NotDoneException.class)
                .hasMessage("not done: the client was closed");
        await(() -> cluster.connections() == 0);
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !threadsBefore.contains(thread))
                .noneMatch(thread -> thread.getName().startsWith("tenure-client") && thread.isAlive()));
        client.close();
    }

    private static Thread threadOf(TenureClient client) {
        // A callback that is added too late runs on the caller's thread.
        Thread found = Thread.currentThread();
        while (found.equals(Thread.currentThread())) {
            found = client.setAsync("a", "1")
                    .thenApply(done -> Thread.currentThread())
                    .join();
        }
        return found;
    }

    @Test
    void clientsThatShareAThreadCloseIndependently() throws InterruptedException {
        ClientOptions options = cluster.options();
        Thread shared = threadOf(client);
        try (TenureClient other = client.connectAnother(options)) {
            assertThat(threadOf(other)).isSameAs(shared);
            cluster.script = (node, request) -> request.hasGet() ? FakeCluster.SILENCE : null;
            CompletableFuture<?> read = client.getAsync("a");
            client.close();
            client.close();
            assertThat(read).isCompletedExceptionally();
            assertThatThrownBy(() -> client.set("a", "2")).isInstanceOf(NotDoneException.class);
            assertThat(threadOf(other)).isSameAs(shared);
        }
        shared.join();
        await(() -> cluster.connections() == 0);
        assertThatThrownBy(() -> client.connectAnother(options)).hasMessage("the client was closed");
    }

    @Test
    void aFailureCountsTheTimeThatACallHasWaitedForTheClientsThread() {
        Duration timeout = Duration.ofMillis(100);
        replaceClient(timeout, timeout);
        cluster.leader = -1;

        CompletableFuture<?> late = client.setAsync("a", "1").exceptionallyCompose(failure -> {
            var queued = client.setAsync("a", "2");
            // This blocks the client's thread, so that the call's timeout is over before it starts.
            new CompletableFuture<>()
                    .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            return queued;
        });

        assertThat(late)
                .failsWithin(FakeCluster.TIMEOUT)
                .withThrowableThat()
                .withMessageMatching("(?s).*gave up after \\d{3,} ms.*");
    }

    @Test
    void aBlockingCallInACallbackIsRefused() {
        // The response waits for the callback, which would otherwise run on this thread.
        CompletableFuture<ClientReply.Builder> attached = new CompletableFuture<>();
        cluster.script = (node, request) -> attached.join();
        CompletableFuture<String> message = client.setAsync("a", "1").handle((done, error) -> {
            assertThat(Thread.currentThread().getName()).startsWith("tenure-client");
            try {
                return "value " + client.get("a");
            } catch (IllegalStateException e) {
                return e.getMessage();
            }
        });
        attached.complete(null);
        assertThat(message.join())
                .isIn("a blocking call in a callback would deadlock the client; use the asynchronous methods");
    }

    @Test
    void aNullArgumentIsNamedInTheException() {
        assertNull("key", () -> client.set(null, "v"));
        assertNull("value", () -> client.set("k", null));
        assertNull("key", () -> client.setAsync(null, "v"));
        assertNull("key", () -> client.get(null));
        assertNull("mode", () -> client.get("k", null));
        assertNull("key", () -> client.read(null, ReadOptions.of(ReadMode.LEASE)));
        assertNull("readOptions", () -> client.readAsync("k", null));
        assertNull("maxStaleness", () -> ReadOptions.notOlderThan(null));
        assertNull("requestId", () -> client.ask(null));
        assertNull("addresses", () -> TenureClient.connect((String) null));
        assertNull("options", () -> TenureClient.connect((ClientOptions) null));
        assertNull("timeout", () -> ClientOptions.of("a:1").withTimeout(null));
        assertNull("readMode", () -> ClientOptions.of("a:1").withReadMode(null));
    }

    private static void assertNull(String name, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(NullPointerException.class).hasMessage(name + " is null");
    }

    @Test
    void busyResponsesAreRetried() {
        List<ClientReply.Builder> busy = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            busy.add(ClientReply.newBuilder().setOutcome(Outcome.BUSY));
        }
        cluster.script = (node, request) -> node != cluster.leader || busy.isEmpty() ? null : busy.remove(0);
        assertThat(client.set("a", "1").index()).isEqualTo(1);
    }

    @Test
    void statusShowsAllMembersEvenFromOneAddress() {
        cluster.leader = 1;
        cluster.kill(2);
        try (TenureClient one = TenureClient.connect(cluster.options(0))) {
            ClusterStatus status = one.status();
            assertThat(status.cluster()).isEqualTo("fake");
            assertThat(status.leader()).hasValue(1);
            assertThat(status.nodes()).hasSize(3);
            assertThat(status.nodes().get(1).report().orElseThrow().role()).isEqualTo("LEADER");
            assertThat(status.nodes().get(1).report().orElseThrow().leaseLeftMillis())
                    .isEqualTo(320);
            assertThat(status.nodes().get(2).id()).hasValue(2);
            assertThat(status.nodes().get(2).report()).isEmpty();
            assertThat(status.nodes().get(2).error()).isEqualTo("connection refused");
        }
    }

    @Test
    void statusShowsAllMembersThoughTheOnlyConfiguredNodeIsSlow() {
        Duration attempt = Duration.ofMillis(100);
        cluster.script = (node, request) -> {
            LockSupport.parkNanos(node == 0 ? 2 * attempt.toNanos() : 0);
            return null;
        };
        try (TenureClient one = TenureClient.connect(cluster.options(0).withAttemptTimeout(attempt))) {
            assertThat(one.status().nodes()).hasSize(3);
        }
    }

    @Test
    void statusReportsTheOtherNodesWhileOneNodeIsPaused() {
        cluster.stopped.put(0, true);
        ClientOptions two = ClientOptions.of(cluster.address(0) + "," + cluster.address(1));
        GrowingTime.fromMillis(2000, timeout -> {
            try (TenureClient some = TenureClient.connect(two.withTimeout(timeout))) {
                ClusterStatus status = some.status();
                assertThat(status.nodes().get(0).report()).isEmpty();
                GrowingTime.needsTime(
                        () -> assertThat(status.nodes().get(1).report()).isPresent());
                GrowingTime.needsTime(() -> assertThat(status.nodes().get(2).report())
                        .as("known by its peers only")
                        .isPresent());
            }
        });
    }

    @Test
    void hostNamesAreResolved() {
        String address = cluster.address(0).replace("127.0.0.1", "localhost");
        try (TenureClient named = TenureClient.connect(ClientOptions.of(address).withTimeout(FakeCluster.TIMEOUT))) {
            assertThat(named.set("a", "1").node()).isZero();
        }
    }

    @Test
    void emptyItemsInAListOfAddressesAreSkipped() {
        assertThat(ClientOptions.of(",a:1, ,b:2,").addresses()).containsExactly("a:1", "b:2");
    }

    @Test
    void wrongOptionsAreRefused() {
        assertThatThrownBy(() -> ClientOptions.of("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ClientOptions.of("a:1,b"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("\"b\" has no port; write host:port");
        assertThatThrownBy(() -> ClientOptions.of("a:1").withTimeout(Duration.ZERO))
                .hasMessage("timeout is 0 ms; it must be 1 ms to 1 day");
    }

    private static void await(java.util.function.BooleanSupplier condition) {
        long deadline = System.nanoTime() + FakeCluster.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(deadline);
            java.util.concurrent.locks.LockSupport.parkNanos(1_000_000);
        }
    }
}
