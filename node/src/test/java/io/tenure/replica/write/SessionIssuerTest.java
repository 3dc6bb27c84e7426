package io.tenure.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.security.SessionIds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SessionIssuerTest {
    @Test
    void exhaustedUserSessionIdsAreAvailableAgainOnlyInTheNextTerm() {
        SessionIssuer issuer = new SessionIssuer(new SplittableRandom(1));
        long last = 0;
        while (!issuer.isExhausted(4)) {
            last = issuer.next(1, 4);
        }
        assertThat(last).isEqualTo(SessionIds.of(1, 4, SessionIds.USER_COUNTER_MAX));
        assertThat(issuer.next(2, 4)).isEqualTo(SessionIssuer.NONE);
        assertThat(SessionIds.termOf(issuer.next(SessionIds.NO_USER, 4))).isEqualTo(4);
        assertThat(issuer.next(2, 5))
                .isBetween(SessionIds.of(2, 5, 1), SessionIds.of(2, 5, SessionIds.USER_COUNTER_MAX / 2));
    }

    @Test
    void clustersInTheSameTermIssueDifferentIds() {
        for (int owner : List.of(SessionIds.NO_USER, 1)) {
            assertThat(IntStream.range(0, 100)
                            .mapToObj(seed -> new SessionIssuer(new SplittableRandom(seed)).next(owner, 0)))
                    .doesNotHaveDuplicates();
        }
    }
}
