package io.tenure.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class HandshakeQueueTest {
    private final HandshakeQueue queue = new HandshakeQueue();
    private final List<String> ran = new ArrayList<>();

    @Test
    void handshakesInProgressRunBeforeNewOnesAndClosedConnectionsAreSkipped() {
        Executor begun = queue.of(new EmbeddedChannel());
        begun.execute(() -> ran.add("first step"));
        runAll();
        EmbeddedChannel closed = new EmbeddedChannel();

        queue.of(closed).execute(() -> ran.add("closed"));
        queue.of(new EmbeddedChannel()).execute(() -> ran.add("new"));
        begun.execute(() -> ran.add("second step"));
        closed.finish();
        runAll();

        assertThat(ran).containsExactly("first step", "second step", "new");
    }

    @Test
    void underOverloadTheNewestHandshakeBeginsFirstButAfterThoseInProgress() {
        Executor begun = queue.of(new EmbeddedChannel());
        begun.execute(() -> ran.add("first step"));
        runAll();

        queue.of(new EmbeddedChannel()).execute(Thread.currentThread()::interrupt);
        for (int i = 1; i < HandshakeQueue.IN_ORDER_MAX; i++) {
            queue.of(new EmbeddedChannel()).execute(() -> ran.add("old"));
        }
        queue.of(new EmbeddedChannel()).execute(() -> ran.add("newest"));
        begun.execute(() -> ran.add("second step"));
        queue.serve();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(ran).startsWith("first step", "second step", "newest", "old");
    }

    private void runAll() {
        queue.of(new EmbeddedChannel()).execute(Thread.currentThread()::interrupt);
        queue.serve();
        assertThat(Thread.interrupted()).isTrue();
    }
}
