package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.tenure.cluster.NodeIdentity;
import io.tenure.protocol.HostPort;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A transient refusal must not be logged as an error, because operators alert on errors. */
class PeerLinkLogTest {
    private static final PeerLinkLimits LIMITS = new PeerLinkLimits(1 << 20, 1, 2, 2_000);

    private static final class Levels extends AppenderBase<ILoggingEvent> {
        final List<Level> seen = new CopyOnWriteArrayList<>();
        private final String of;

        Levels(String of) {
            this.of = of;
        }

        @Override
        protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains(of)) {
                seen.add(event.getLevel());
            }
        }
    }

    /** A rejoining node is refused briefly, until its peers have recorded its new data directory. */
    @Test
    void aPeersRefusalIsLoggedAsAnErrorOnlyIfItPersists() throws Exception {
        Levels levels = new Levels("can't connect to node 8842");
        Logger logger = (Logger) LoggerFactory.getLogger(PeerLink.class);
        levels.start();
        logger.addAppender(levels);
        TreeMap<Integer, HostPort> peers = new TreeMap<>();
        NodeIdentity stranger = new NodeIdentity("other", 1, 101, 5, 9, false);
        try (PeerNode other = new PeerNode(PeerNode.identity(8842), peers, PeerNode.ANY_PORT, LIMITS)) {
            peers.put(8842, PeerNode.hostPort(other.server.address()));
            try (PeerNode one = new PeerNode(stranger, peers, PeerNode.ANY_PORT, LIMITS)) {
                one.links.open();
                Await.until("an error", () -> levels.seen.contains(Level.ERROR));
                assertThat(one.links.refusal())
                        .as("the reason in the status")
                        .startsWith("can't connect to node 8842 at ")
                        .contains("this node belongs to cluster \"test\", not to \"other\"");
            }
            assertThat(levels.seen).containsExactly(Level.WARN, Level.ERROR);
        } finally {
            logger.detachAppender(levels);
            levels.stop();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLinkReturnsWhileDnsIsDownAndSaysSo(boolean hangs) throws Exception {
        TreeMap<Integer, HostPort> peers = new TreeMap<>(Map.of(1, PeerNode.ANY_PORT));
        try (LoggedLines log = new LoggedLines();
                PeerNode two = new PeerNode(PeerNode.identity(2), peers, PeerNode.ANY_PORT, LIMITS)) {
            HostPort named = new HostPort("node2", two.server.address().getPort());
            try (PeerNode one =
                    new PeerNode(PeerNode.identity(1), new TreeMap<>(Map.of(2, named)), PeerNode.ANY_PORT, LIMITS)) {
                one.links.open();
                Await.until("the link", () -> one.up.size() == 1);
                one.dns.answer();
                if (hangs) {
                    one.dns.hang();
                }
                two.server.close();
                two.server.open(new HostPort("127.0.0.1", named.port()));
                log.await("connected to node 2 at " + named + " (its last known address was used, because ");
            }
        }
    }
}
