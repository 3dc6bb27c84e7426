package io.tenure.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.security.SessionIds;
import org.junit.jupiter.api.Test;

final class SessionIssuerTest {
    @Test
    void exhaustedUserSessionIdsAreAvailableAgainOnlyInTheNextTerm() {
        SessionIssuer issuer = new SessionIssuer();
        long last = 0;
        while (!issuer.isExhausted(4)) {
            last = issuer.next(1, 4);
        }
        assertThat(last).isEqualTo(SessionIds.of(1, 4, SessionIds.USER_COUNTER_MAX));
        assertThat(issuer.next(2, 4)).isEqualTo(SessionIssuer.NONE);
        assertThat(issuer.next(SessionIds.NO_USER, 4)).isEqualTo(SessionIds.of(SessionIds.NO_USER, 4, 1));
        assertThat(issuer.next(2, 5)).isEqualTo(SessionIds.of(2, 5, 1));
    }
}
