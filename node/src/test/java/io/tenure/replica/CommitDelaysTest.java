package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CommitDelaysTest {
    private static final long MILLI = 1_000_000;

    private final CommitDelays delays = new CommitDelays();
    private long now;
    private long index;

    /** Commits writes one after another beside background work, and returns after how many that ran at full speed. */
    private int commit(int count, long nanos) {
        int atFullSpeed = 0;
        for (int i = 0; i < count; i++) {
            delays.endTurn(now, index + 1, index);
            now += nanos;
            index++;
            delays.endTurn(now, index, index);
            atFullSpeed += delays.mustGiveWay(now) ? 0 : 1;
        }
        return atFullSpeed;
    }

    @ParameterizedTest
    @ValueSource(longs = {MILLI / 10, 200 * MILLI})
    void commitsThatTakeTheirUsualTimeSlowNothingDown(long nanos) {
        assertThat(commit(1_000, nanos)).isEqualTo(1_000);
    }

    @Test
    void workGivesWayAsSoonAsAWriteIsLateAndForALimitedTimeAfterIt() {
        commit(10, MILLI);
        delays.endTurn(now, index + 1, index);
        assertThat(delays.mustGiveWay(now + MILLI)).isFalse();
        assertThat(delays.mustGiveWay(now + 3 * MILLI)).isTrue();

        now += 10_000 * MILLI;
        delays.endTurn(now, index + 1, index + 1);
        assertThat(delays.mustGiveWay(now + CommitDelays.GIVE_WAY_NANOS_MAX - 1))
                .isTrue();
        assertThat(delays.mustGiveWay(now + CommitDelays.GIVE_WAY_NANOS_MAX)).isFalse();
    }

    @Test
    void workThatDelaysEveryWriteAtFullSpeedMeetsFewerThanOneInAHundred() {
        commit(10, MILLI);
        int delayed = 0;
        for (int i = 0; i < 10_000; i++) {
            boolean isHarmful = !delays.mustGiveWay(now);
            commit(1, isHarmful ? 6 * MILLI : MILLI);
            delayed += isHarmful ? 1 : 0;
        }
        assertThat(delayed).isBetween(1, 100);
    }

    @Test
    void aDelayThatRemainsWhileWorkGivesWayBecomesUsual() {
        commit(10, MILLI);
        assertThat(commit(20, 10 * MILLI)).isZero();
        commit(200, 10 * MILLI);
        assertThat(commit(50, 10 * MILLI)).isEqualTo(50);
    }

    @Test
    void commitsThatVaryByThemselvesLeaveWorkMostlyAtFullSpeed() {
        Random random = new Random(1);
        int atFullSpeed = 0;
        for (int i = 0; i < 2_000; i++) {
            delays.endTurn(now, index + 1, index);
            now += (long) (4 * MILLI * Math.exp(random.nextGaussian() / 2));
            index++;
            delays.endTurn(now, index, index);
            for (int step = 0; step < 10; step++) {
                now += 10 * MILLI;
                // The work begins after the first thousand writes.
                atFullSpeed += i >= 1_000 && !delays.mustGiveWay(now) ? 1 : 0;
            }
        }
        assertThat(atFullSpeed).isGreaterThan(9_000);
    }

    @Test
    void aSlowTimeBeforeTheWorkIsForgotten() {
        commit(10, 100 * MILLI);
        commit(1_000, MILLI);
        assertThat(commit(1, 10 * MILLI)).isZero();
    }

    @Test
    void aTruncatedWriteIsNotAwaited() {
        commit(10, MILLI);
        delays.endTurn(now, index + 1, index);
        delays.endTurn(now + MILLI, index, index);
        assertThat(delays.mustGiveWay(now + 100 * MILLI)).isFalse();
    }
}
