package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.protocol.FakeDns;
import io.tenure.protocol.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the ports of a node that has a host name. */
@Timeout(120)
final class HostNamesOfNodesTest {
    private final FakeDns dns = new FakeDns();
    private final Network network = Network.open(Thread::new, System::nanoTime).with(dns.resolver);

    @AfterEach
    void close() {
        network.close();
    }

    @Test
    void aPortListensOnBothIpVersionsWithOneLimit() throws IOException {
        assumeTrue(
                NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null,
                "this machine has no IPv6");
        dns.answer("127.0.0.1", "::1");
        AtomicInteger accepted = new AtomicInteger();
        Listener port = Listener.open(
                network, new HostPort("node0", 0), new PortRules("clients", 1), channel -> accepted.incrementAndGet());
        try {
            int count = 0;
            for (String address : List.of("::1", "127.0.0.1", "::1")) {
                new RawConnection(new InetSocketAddress(address, port.address().getPort())).close();
                int wanted = ++count;
                Await.until("a connection at " + address, () -> accepted.get() == wanted);
            }
        } finally {
            port.close();
        }
    }

    @Test
    void aPortOpensAgainWhileDnsFails() throws IOException {
        for (int opened = 0; opened < 2; opened++) {
            Listener port =
                    Listener.open(network, new HostPort("node0", 0), new PortRules("clients", 1), channel -> {});
            assertThat(port.address().getAddress().isLoopbackAddress()).isTrue();
            port.close();
            dns.answer();
        }
    }
}
