package io.tenure.api.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.tenure.api.http.HttpAvailabilityTest;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.Tokens;
import io.tenure.security.Identity;
import io.tenure.transport.ChannelSecurity;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests authentication while the node starts or repairs its files, and so has not loaded its users. */
final class AuthenticatorTest {
    private static int status(Identity identity, String path, String... authorizations) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.attr(ChannelSecurity.KEY).set(() -> identity);
        Request request = Request.of(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path));
        try {
            Authenticator authenticator = new Authenticator(new HttpAvailabilityTest.Starting(), channel, () -> {});
            assertThat(authenticator
                            .admit(request, List.of(authorizations))
                            .join()
                            .identity())
                    .isEqualTo(identity);
            return 200;
        } catch (HttpException e) {
            return e.response().status().code();
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void theMonitorAndRootCertificatesNeedNoUsers() {
        assertThat(status(Identity.MONITOR, "/metrics")).isEqualTo(200);
        assertThat(status(Identity.ROOT, "/metrics")).isEqualTo(200);
        assertThat(status(Identity.MONITOR, "/keys")).isEqualTo(403);
    }

    @Test
    void aUserGets503BeforeUsersAreLoaded() {
        Identity alice = Identity.of(new CertificateName("realm", CertificateName.Role.USER, "alice"));
        assertThat(status(alice, "/metrics")).isEqualTo(503);
        assertThat(status(Identity.NOBODY, "/metrics", "Bearer " + Tokens.generate()))
                .isEqualTo(503);
    }

    @Test
    void anonymousRequestsAreRefusedBeforeUsersAreLoaded() {
        assertThat(status(Identity.NOBODY, "/metrics")).isEqualTo(401);
        assertThat(status(Identity.NEEDS_TLS, "/metrics")).isEqualTo(401);
        assertThat(status(Identity.NEEDS_TLS, "/livez")).isEqualTo(200);
    }
}
