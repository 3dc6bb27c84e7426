package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.netty.channel.Channel;
import io.tenure.protocol.Transport;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CongestionControlTest {
    private final Network network = Network.open(Thread::new, System::nanoTime);

    @AfterEach
    void close() {
        network.close();
    }

    /** Every Linux kernel has Reno, and allows it to every user. */
    @Test
    void anOutgoingConnectionGetsTheConfiguredCongestionControlOrKeepsTheDefault() throws Exception {
        assumeThat(network.transport()).isNotEqualTo(Transport.NIO);
        assertThat(algorithmOf(network.with(new CongestionControl("reno")))).isEqualTo("reno");
        assertThat(algorithmOf(network.with(new CongestionControl("missing")))).isEqualTo(algorithmOf(network));
    }

    private static String algorithmOf(Network used) throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel channel = used.channels()
                    .connect(port.getLocalSocketAddress(), 20_000, _ -> {})
                    .sync()
                    .channel();
            ByteBuffer name = used.loop()
                    .submit(() -> channel.config().getOption(CongestionControl.OPTION))
                    .get();
            return StandardCharsets.US_ASCII.decode(name).toString().trim();
        }
    }
}
