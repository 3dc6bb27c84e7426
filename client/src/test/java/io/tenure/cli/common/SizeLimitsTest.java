package io.tenure.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClientOptions;
import io.tenure.client.FakeCluster;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SizeLimitsTest {
    @ParameterizedTest
    @CsvSource({"200, 200, 0", "0, 100, 1"})
    void onlyANodeThatAnnouncesNoLimitGetsATrialWrite(int announced, int expected, int requests) throws IOException {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.writtenKeyBytesMax = announced;
            cluster.script = (node, request) -> ClientReply.newBuilder()
                    .setOutcome(Outcome.INVALID)
                    .setReason("a key of 4096 bytes; at most 100 are allowed");
            ClientOptions options = ClientOptions.of(cluster.addresses()).withTimeout(Duration.ofMinutes(1));
            assertThat(SizeLimits.of(options, Credentials.NONE).keyBytesMax()).isEqualTo(expected);
            assertThat(cluster.requests).hasValue(requests);
        }
    }
}
