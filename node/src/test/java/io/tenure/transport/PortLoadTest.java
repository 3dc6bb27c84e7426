package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.protocol.ClientPort;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.CallerLoad;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PortLoadTest {
    private static final long SECOND = 1_000_000_000;
    private long nowNanos;
    private final PortLoad port =
            new PortLoad(ClientPort.HTTP, 10_000, new Network(null, Transport.NIO, () -> nowNanos));

    private EmbeddedChannel call(String address, int requests, String key) {
        ConnectionMeter meter = port.newMeter();
        EmbeddedChannel channel = new EmbeddedChannel(meter);
        meter.countFor(new Caller(Caller.Port.HTTP, address, Identity.UNSECURED));
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[100 * requests]));
        if (meter.onRequests(requests)) {
            meter.sample("GET", key == null ? null : ByteString.copyFromUtf8(key));
        }
        return channel;
    }

    @Test
    void shortConnectionsOfOneAddressAddUpAndAreForgottenAfterTenSeconds() {
        IntStream.range(0, 50)
                .forEach(i ->
                        call("/[0:0:0:0:0:0:0:1]:" + i, 1, i == 0 ? "k" : null).finishAndReleaseAll());
        nowNanos = 5 * SECOND;
        assertThat(port.busiest(20))
                .singleElement()
                .extracting(
                        CallerLoad.Builder::getAddress,
                        CallerLoad.Builder::getConnections,
                        CallerLoad.Builder::getRequestsPerSecond,
                        CallerLoad.Builder::getBytesPerSecond,
                        CallerLoad.Builder::getSample)
                .containsExactly("0:0:0:0:0:0:0:1", 0, 10.0, 1000.0, "GET \"k\"");
        nowNanos = 10 * SECOND;
        assertThat(port.busiest(20)).isEmpty();
    }

    @Test
    void manyAddressesNeitherFillTheMemoryNorHideABusyCallerOrALeak() {
        IntStream.range(0, 30).forEach(i -> call("leak:" + i, 0, null));
        for (int i = 0; i < 3 * PortLoad.DEPARTED_MAX; i++) {
            call("host" + i + ":1", 1, "k").finishAndReleaseAll();
            call("busy:" + i, 1, "k").finishAndReleaseAll();
        }
        assertThat(port.busiest(Integer.MAX_VALUE)).hasSize(PortLoad.DEPARTED_MAX + 1);
        assertThat(port.busiest(2))
                .extracting(CallerLoad.Builder::getAddress)
                .containsExactlyInAnyOrder("leak", "busy");
        assertThat(port.connections()).isEqualTo(30);
    }

    @Test
    void aSampleIsShortAndHasNoControlCharacters() {
        call("a:1", 1, "\033[2J\nü" + "k".repeat(4000));
        assertThat(port.busiest(1).get(0).getSample())
                .startsWith("GET \"%1b[2J%0a%c3%bc")
                .endsWith("k...\"")
                .hasSizeLessThan(120);
        call("b:1", 100, "ü b");
        assertThat(port.busiest(1).get(0).getSample()).isEqualTo("GET \"ü b\"");
    }

    @Test
    void theConnectionOfAnOldForwarderDoesNotCountForItsClient() {
        ConnectionMeter meter = call("node:1", 0, null).pipeline().get(ConnectionMeter.class);
        meter.relayFor(new Caller(Caller.Port.FORWARDER, "client:1", Identity.ROOT));
        meter.onRequests(50);
        assertThat(port.busiest(20))
                .map(each -> each.getAddress() + " " + each.getConnections() + " " + each.getRequestsPerSecond())
                .containsExactlyInAnyOrder("node 1 0.0", "client 0 10.0");
    }
}
