package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Configuration;
import io.tenure.stage.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PauseCheckTest {
    private static final long NO_TIME = 0;
    private static final long NEAR_NANOS = 1_999_999;
    private static final long FAR_NANOS = 2_000_000;
    private static final Configuration THREE = Configuration.ofVoters(List.of(0, 1, 2));

    private long wallMillis = 1_800_000_000_000L;
    private final PauseCheck check = new PauseCheck(new Clock() {
        @Override
        public long nanoTime() {
            return 5;
        }

        @Override
        public long wallMillis() {
            return wallMillis;
        }
    });

    @Test
    void aClientThatIsOver50MillisecondsAheadNeedsAMajority() {
        assertThat(check.needsMajority(wallMillis - 60_000)).isFalse();
        assertThat(check.needsMajority(wallMillis + 50)).isFalse();
        assertThat(check.needsMajority(wallMillis + 51)).isTrue();
        assertThat(check.requestsFromAhead()).isEqualTo(1);
    }

    @Test
    void afterAJumpEveryRequestNeedsAMajorityUntilTheCoreKnowsOfIt() {
        wallMillis += 20;
        assertThat(check.needsMajority(wallMillis)).isFalse();
        wallMillis += 1;
        assertThat(check.needsMajority(wallMillis)).isTrue();
        assertThat(check.needsMajority(wallMillis)).isTrue();

        check.onHandled(check.sleptNanos(), 5);
        assertThat(check.needsMajority(wallMillis)).isFalse();
    }

    @Test
    void afterAJumpARequestWithoutTimeNeedsEvenADistantMajority() {
        assertThat(isNear(0, Map.of(1, FAR_NANOS, 2, FAR_NANOS))).isFalse();
        wallMillis += 21;

        assertThat(check.needsMajority(NO_TIME)).isTrue();
    }

    @Test
    void aClockThatWasSetBackHidesNoLaterPause() {
        wallMillis -= 60_000;
        assertThat(check.needsMajority(wallMillis)).isFalse();
        wallMillis += 21;
        assertThat(check.needsMajority(wallMillis)).isTrue();
    }

    @Test
    void aRequestWithoutTimeNeedsAMajorityUnlessThatIsKnownToBeFar() {
        assertThat(check.needsMajority(NO_TIME)).isTrue();
        assertThat(isNear(0, Map.of())).isTrue();
        assertThat(isNear(0, Map.of(1, FAR_NANOS, 2, FAR_NANOS))).isFalse();
        assertThat(isNear(0, Map.of(1, NEAR_NANOS))).isTrue();
    }

    @Test
    void neitherASlowStartNorLoadMakesANearMajorityFar() {
        check.onRoundTrip(1, FAR_NANOS);
        check.onRoundTrip(2, FAR_NANOS);
        assertThat(isNear(0, Map.of())).isTrue();

        check.onRoundTrip(1, NEAR_NANOS);
        assertThat(isNear(0, Map.of(1, FAR_NANOS, 2, FAR_NANOS))).isTrue();
    }

    @Test
    void aPeerThatNeverRespondedMakesNoMajorityNear() {
        assertThat(isNear(0, Map.of(1, FAR_NANOS))).isFalse();
    }

    @Test
    void aFollowerOfADistantLeaderKeepsItsReadLease() {
        assertThat(isNear(2, Map.of(1, NEAR_NANOS, 2, FAR_NANOS))).isFalse();
        assertThat(isNear(1, Map.of(1, NEAR_NANOS, 2, FAR_NANOS))).isTrue();
    }

    @Test
    void anOnlyVoterCannotHaveBeenReplaced() {
        check.locate(0, 0, Configuration.ofVoters(List.of(0)));

        assertThat(check.needsMajority(NO_TIME)).isFalse();
        assertThat(check.needsMajority(wallMillis + 60_000)).isFalse();
    }

    private boolean isNear(int leader, Map<Integer, Long> roundTripNanos) {
        for (int i = 0; i < 5; i++) {
            roundTripNanos.forEach(check::onRoundTrip);
        }
        check.locate(0, leader, THREE);
        return check.needsMajority(NO_TIME);
    }
}
