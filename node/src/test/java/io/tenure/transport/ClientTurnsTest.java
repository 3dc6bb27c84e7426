package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ClientTurnsTest {
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final List<String> done = new ArrayList<>();
    private long nowNanos;
    private final ClientTurns turns = new ClientTurns(loop.eventLoop(), () -> nowNanos, () -> false);

    private Runnable halfSlice(String name) {
        return () -> {
            nowNanos += ClientTurns.SLICE_NANOS / 2;
            done.add(name);
        };
    }

    @Test
    void clientsShareOneTimeSliceAndThenWaitInOrderBehindTimers() {
        loop.freezeTime();
        for (String client : List.of("a", "b", "c", "d", "e")) {
            turns.run(halfSlice(client));
        }
        assertThat(done).containsExactly("a", "b");
        var _ = loop.eventLoop().schedule(() -> done.add("heartbeat"), 0, TimeUnit.NANOSECONDS);
        loop.runScheduledPendingTasks();
        assertThat(done).containsExactly("a", "b", "c", "d", "heartbeat", "e");
    }

    @Test
    void aLongTaskCanDetectThatItsTimeSliceIsOver() {
        List<Boolean> isOver = new ArrayList<>();
        turns.run(() -> {
            for (int step = 0; step < 2; step++) {
                halfSlice("step").run();
                isOver.add(turns.isSliceOver());
            }
        });
        assertThat(isOver).containsExactly(false, true);
    }

    @Test
    void aCrowdGetsSeveralSlicesInARowAndAHelloGoesFirst() {
        loop.freezeTime();
        for (int i = 0; i < ClientTurns.CROWD_MIN; i++) {
            turns.runLater(halfSlice("client"));
        }
        turns.runFirst(halfSlice("hello"));
        var _ = loop.eventLoop().schedule(() -> done.add("heartbeat"), 0, TimeUnit.NANOSECONDS);
        loop.runScheduledPendingTasks();

        assertThat(done).startsWith("hello");
        assertThat(done.indexOf("heartbeat")).isBetween(4, 16);
    }

    @Test
    void aFewWaitingHellosAlsoGetSeveralSlicesInARow() {
        loop.freezeTime();
        turns.runLater(halfSlice("client"));
        List.of("1", "2", "3", "4").forEach(name -> turns.runFirst(halfSlice(name)));
        var _ = loop.eventLoop().schedule(() -> done.add("heartbeat"), 0, TimeUnit.NANOSECONDS);

        loop.runScheduledPendingTasks();

        assertThat(done.indexOf("heartbeat")).isGreaterThan(2);
    }

    @Test
    void manyHellosKeepTheirOrderAndLeaveEverySecondTurnToOthers() {
        List.of("a", "b").forEach(name -> turns.runLater(() -> done.add(name)));
        List.of("1", "2", "3", "4").forEach(name -> turns.runFirst(() -> done.add(name)));

        loop.runScheduledPendingTasks();

        assertThat(done).containsExactly("1", "a", "2", "b", "3", "4");
    }
}
