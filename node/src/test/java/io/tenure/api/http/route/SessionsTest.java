package io.tenure.api.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.SessionOpened;
import io.tenure.security.SessionIds;
import org.junit.jupiter.api.Test;

final class SessionsTest {
    @Test
    void aUserGetsNoSessionThatTheLeaderHasIssuedToTheNode() {
        SessionOpened ofNode = SessionOpened.newBuilder()
                .setSession(SessionIds.of(SessionIds.NO_USER, 3, 1))
                .build();
        assertThat(Sessions.opened(ofNode, 7, "test", 0).status().code()).isEqualTo(503);
        assertThat(Sessions.opened(ofNode, SessionIds.NO_USER, "test", 0)
                        .status()
                        .code())
                .isEqualTo(200);
    }
}
