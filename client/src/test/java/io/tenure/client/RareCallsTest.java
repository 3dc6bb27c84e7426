package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which calls go through the background client. The session of a write shows which client has sent it. */
final class RareCallsTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final Map<String, Long> sessions = new ConcurrentHashMap<>();
    private final TenureClient client = TenureClient.connect(cluster.options());

    private void start(int connections) {
        cluster.clientConnections = connections;
        cluster.script = (node, request) -> {
            String key = request.getSet().getKey().toStringUtf8();
            sessions.put(key, request.getSet().getSession());
            return key.startsWith("unanswered") ? FakeCluster.SILENCE : null;
        };
        client.backgroundClient().set("renewal", "");
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private boolean isRelayed(String key, String value) {
        client.set(key, value);
        return sessions.get(key).equals(sessions.get("renewal"));
    }

    @Test
    void oneOfAFewClientsSendsAllCallsItself() {
        start(0);
        assertThat(isRelayed("small", "")).isFalse();
    }

    @Test
    void inACrowdOnlySmallUntracedCallsAreRelayed() {
        start(2_000);
        assertThat(isRelayed("small", "")).isTrue();
        assertThat(isRelayed("large", "v".repeat(2_000))).isFalse();
        var _ = client.traceWrites();
        assertThat(isRelayed("traced", "")).isFalse();
    }

    @Test
    void aCallThatHasEndedMakesWayForTheNext() {
        start(2_000);
        for (int call = 1; call <= 8; call++) {
            assertThat(isRelayed("key", "")).as("call %d", call).isTrue();
        }
    }

    @Test
    void frequentCallsUseTheClientsOwnConnection() {
        start(2_000);
        assertThat(IntStream.range(0, 1_000).anyMatch(i -> !isRelayed("key", "")))
                .isTrue();
    }

    @Test
    void fourCallsAreRelayedAtATimeAndEndOnTheClientsOwnThread() {
        start(2_000);
        List<CompletableFuture<String>> threads = IntStream.range(0, 4)
                .mapToObj(i -> client.setAsync("unanswered" + i, "")
                        .handle((result, failure) -> Thread.currentThread().getName()))
                .toList();
        assertThat(isRelayed("fifth", "")).isFalse();

        client.close();
        assertThat(threads)
                .allSatisfy(thread ->
                        assertThat(thread.join()).startsWith("tenure-client").doesNotContain("background"));
    }

    @Test
    void aCallbackOfTheBackgroundClientMayWaitForACallOfItsParent() {
        start(2_000);
        Thread test = Thread.currentThread();
        Boolean isRelayed = null;
        while (isRelayed == null) {
            // If the response comes first, the callback runs on this thread.
            isRelayed = client.backgroundClient()
                    .setAsync("renewal", "")
                    .thenApply(done -> Thread.currentThread() == test ? null : (Boolean) isRelayed("nested", ""))
                    .join();
        }
        assertThat(isRelayed).isFalse();
    }
}
