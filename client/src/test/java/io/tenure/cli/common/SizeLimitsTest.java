package io.tenure.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClientOptions;
import io.tenure.client.FakeCluster;
import io.tenure.client.security.Credentials;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SizeLimitsTest {
    @Test
    void theLimitOfWrittenKeysComesFromTheHandshake() throws IOException {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.writtenKeyBytesMax = 200;
            ClientOptions options = ClientOptions.of(cluster.addresses()).withTimeout(Duration.ofMinutes(1));
            assertThat(SizeLimits.of(options, Credentials.NONE).keyBytesMax()).isEqualTo(200);
            assertThat(cluster.requests).hasValue(0);
        }
    }
}
