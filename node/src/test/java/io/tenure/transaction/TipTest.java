package io.tenure.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.entry.KeyValue;
import io.tenure.entry.LineParser;
import io.tenure.handoff.Inbox;
import io.tenure.raft.RaftLog;
import io.tenure.store.Applier;
import io.tenure.store.StateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TipTest {
    private static final byte[] KEY = {'k'};

    private final RaftLog log = new RaftLog();
    private final StateMachine store = new StateMachine();
    private final Applier applier =
            new Applier(store, () -> 0, unused(), unused(), unused(), (firstIndex, entries, leader) -> {});
    private final Tip tip = new Tip(log, store);

    /** As a new leader may find its log, whose applier lags. */
    @Test
    void aKeyFromBeforeTheSwitchIsStillThereWhenItGetsADeadlineAfterIt() {
        append("SET k old 0", "FORMAT 2 0", "EXPIRE k 900 0");
        boolean hasCaughtUpEarly = tip.catchUp();

        applier.apply(1, List.of(log.entry(1), log.entry(2)));

        assertThat(tip.catchUp()).isTrue();
        assertThat(tip.hasRevisionWithoutDeadline(KEY, 0)).as("absent").isFalse();
        byte[] found = tip.find(KEY, true).keyValue();
        assertThat(KeyValue.value(found)).isEqualTo("old");
        assertThat(KeyValue.revision(found)).isEqualTo(2);
        assertThat(KeyValue.deadlineMillis(found)).isEqualTo(900);
        assertThat(hasCaughtUpEarly).isFalse();
    }

    /** It may be overdue, which only the general way looks at. */
    @Test
    void aKeyWithADeadlineIsNotForTheShortWay() {
        append("FORMAT 2 0", "SET k 1 0");
        applier.apply(1, List.of(log.entry(1)));
        assertThat(tip.catchUp()).isTrue();
        assertThat(tip.hasRevisionWithoutDeadline(KEY, 2)).isTrue();

        append("EXPIRE k 900 0");
        assertThat(tip.catchUp()).isTrue();
        assertThat(tip.hasRevisionWithoutDeadline(KEY, 2)).isFalse();
    }

    private void append(String... lines) {
        LineParser parser = new LineParser();
        for (String line : lines) {
            byte[] bytes = (line + "\n").getBytes(UTF_8);
            parser.parse(bytes, 0, bytes.length);
            log.append(parser.entry(1, log.lastIndex() + 1));
        }
    }

    private static <T> Inbox<T> unused() {
        return new Inbox<>(2, () -> {});
    }
}
