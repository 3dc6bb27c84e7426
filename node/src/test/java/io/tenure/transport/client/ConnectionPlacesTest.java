package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.protocol.proto.ConnectionPurpose;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConnectionPlacesTest {
    @ParameterizedTest
    @CsvSource({"APPLICATION, 20", "ADMINISTRATION, 36", "FORWARDING, 36", "SECOND_CONNECTION, 22"})
    void closedConnectionsReturnTheirPlaces(ConnectionPurpose purpose, int expected) {
        ConnectionPlaces places = new ConnectionPlaces(20);
        for (int round = 1; round <= 2; round++) {
            List<EmbeddedChannel> accepted = Stream.generate(EmbeddedChannel::new)
                    .limit(50)
                    .filter(channel -> places.take(channel, purpose))
                    .toList();

            assertThat(accepted).as("round %d", round).hasSize(expected);
            accepted.forEach(EmbeddedChannel::finishAndReleaseAll);
        }
    }
}
