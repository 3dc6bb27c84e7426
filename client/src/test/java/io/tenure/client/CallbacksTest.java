package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nothing that a future's callback throws or does ends the client's thread. */
@Timeout(300)
final class CallbacksTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final TenureClient client = TenureClient.connect(cluster.options());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    /** Repeats until the callback was attached before the response came, and so ran on the client's thread. */
    private <T> T inCallback(Callable<T> action) throws Exception {
        Thread caller = Thread.currentThread();
        CompletableFuture<T> result = new CompletableFuture<>();
        while (!result.isDone()) {
            client.getAsync("a")
                    .thenRun(() -> {
                        try {
                            if (Thread.currentThread() != caller) {
                                result.complete(action.call());
                            }
                        } catch (Exception e) {
                            result.completeExceptionally(e);
                        }
                    })
                    .get(30, TimeUnit.SECONDS);
        }
        return result.get();
    }

    @Test
    void waitingForTheClientsOwnFutureIsRefusedInsteadOfDeadlocking() {
        List<Callable<Object>> waits = List.of(
                () -> client.getAsync("a").join(),
                () -> client.setAsync("a", "1").thenApply(WriteResult::index).get(),
                () -> client.statusAsync().get(1, TimeUnit.HOURS));
        for (Callable<Object> wait : waits) {
            assertThatThrownBy(() -> inCallback(wait)).hasMessageContaining("a blocking call in a callback");
        }
        assertThat(client.get("absent")).isEmpty();
    }

    @Test
    void aBlockingLeadershipTransferInACallbackIsRefusedBeforeItIsSent() {
        assertThatThrownBy(() -> inCallback(() -> client.transfer(2))).hasMessageContaining("a blocking call");
        client.set("a", "1");
        assertThat(cluster.leader).isZero();
    }

    @Test
    void errorsAndInterruptsDoNotReachLaterCallbacks() throws Exception {
        assertThatThrownBy(() -> inCallback(() -> {
                    Thread.currentThread().interrupt();
                    throw new StackOverflowError();
                }))
                .hasCauseInstanceOf(StackOverflowError.class);
        assertThat(inCallback(() -> Thread.currentThread().isInterrupted())).isFalse();
    }

    @Test
    void aCallbackMayCloseItsClient() throws Exception {
        TenureClient background = client.backgroundClient();
        assertThat(inCallback(() -> {
                    client.close();
                    return client.isClosed();
                }))
                .isTrue();
        assertThat(background.isClosed()).isTrue();
        assertThat(client.backgroundClient().isClosed()).isTrue();
    }
}
