package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PlacesTest {
    private final Places places = Places.sharedByAddresses(100);

    /** Returns the connections that get a place before the first is refused. No socket is opened. */
    private List<EmbeddedChannel> leakFrom(String address) {
        return Stream.<EmbeddedChannel>generate(() -> new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return new InetSocketAddress(address, 1);
                    }
                })
                .takeWhile(places::tryTake)
                .toList();
    }

    @Test
    void anAddressWithMostPlacesLeavesTheLastTenthToOthers() {
        List<EmbeddedChannel> leaked = leakFrom("127.0.0.1");
        assertThat(leaked).hasSize(90);
        assertThat(leakFrom("127.0.0.2")).hasSize(10);

        leaked.forEach(EmbeddedChannel::finish);
        assertThat(leakFrom("127.0.0.1")).hasSize(80);
    }
}
