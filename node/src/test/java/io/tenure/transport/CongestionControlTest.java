package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.netty.channel.Channel;
import io.tenure.protocol.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CongestionControlTest {
    private final Network network = Network.open(Thread::new, System::nanoTime);
    private final AtomicLong now = new AtomicLong();
    private final ServerSocket port = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

    CongestionControlTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        port.close();
        network.close();
    }

    /** Every Linux kernel has Reno, and allows it to every user. */
    @Test
    void anOutgoingConnectionGetsTheConfiguredCongestionControlOrKeepsTheDefault() throws Exception {
        assumeThat(network.transport()).isNotEqualTo(Transport.NIO);
        assertThat(algorithmOf(connect(wanted("reno")))).isEqualTo("reno");
        assertThat(algorithmOf(connect(wanted("missing")))).isEqualTo(algorithmOf(connect(network)));
    }

    @Test
    void anOpenConnectionFollowsTheChoiceInBothDirections() throws Exception {
        assumeThat(network.transport()).isNotEqualTo(Transport.NIO);
        CongestionControl reno = new CongestionControl("reno", 0, now::get);
        Channel channel = connect(network.with(reno));
        String system = algorithmOf(channel);
        assumeThat(system).isNotEqualTo("reno");

        update(reno, true);
        assertThat(algorithmOf(channel)).isEqualTo("reno");
        update(reno, false);
        assertThat(algorithmOf(channel)).isEqualTo(system);
    }

    @Test
    void aMissingAlgorithmIsWorthOneWarningOnceItWasWantedForLong() throws Exception {
        CongestionControl missing = new CongestionControl("missing", 60, now::get);
        connect(network.with(missing));
        try (LoggedLines log = new LoggedLines()) {
            update(missing, true);
            now.addAndGet(59);
            update(missing, false);
            update(missing, true);
            now.addAndGet(59);
            update(missing, true);
            assertThat(log.lines()).isEmpty();

            now.addAndGet(1);
            update(missing, true);
            update(missing, true);
            assertThat(log.lines()).singleElement().asString().contains("cannot use the congestion control missing");
        }
    }

    private Network wanted(String algorithm) throws Exception {
        CongestionControl control = new CongestionControl(algorithm, 0, now::get);
        update(control, true);
        return network.with(control);
    }

    private void update(CongestionControl control, boolean isWanted) throws Exception {
        network.loop().submit(() -> control.update(isWanted)).get();
    }

    private Channel connect(Network used) throws Exception {
        return used.channels()
                .connect(port.getLocalSocketAddress(), 20_000, _ -> {})
                .sync()
                .channel();
    }

    private String algorithmOf(Channel channel) throws Exception {
        ByteBuffer name = network.loop()
                .submit(() -> channel.config().getOption(CongestionControl.OPTION))
                .get();
        return StandardCharsets.US_ASCII.decode(name).toString().trim();
    }
}
