package io.tenure.server.join;

import io.tenure.config.Settings;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.FixedReasons;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.tls.Dialer;
import io.tenure.server.NodeProcess;
import io.tenure.server.NodeSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that an orchestrator has given this node's name to its replacement while this process still runs. Such a node
 * must not lead: its peers stay connected, but neither clients nor the replacement can reach it. Not thread-safe.
 */
public final class AddressWatch {
    private static final Logger LOGGER = LoggerFactory.getLogger(AddressWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Settings settings;
    private final HostPort address;

    /** What the name resolved to when it last led to this node. No connection is needed while that stays the same. */
    private Set<InetSocketAddress> confirmed = Set.of();

    public AddressWatch(Settings settings) {
        this.settings = settings;
        address = settings.self().client();
    }

    /** Transfers leadership away from the node whenever a replacement has its address. Only an interrupt ends it. */
    public void run(NodeProcess node) throws InterruptedException {
        try (NodeSecurity security = new NodeSecurity(settings)) {
            boolean wasTaken = false;
            while (true) {
                boolean isTaken = isTaken(security.dialer());
                if (isTaken && !wasTaken) {
                    LOGGER.warn("a new node has this node's address {}, so this node avoids being the leader", address);
                }
                if (isTaken) {
                    node.transferLeadership();
                }
                wasTaken = isTaken;
                TimeUnit.NANOSECONDS.sleep(INTERVAL.toNanos());
            }
        }
    }

    /** Whether the address leads to a node that is joining this cluster, or has joined it later than this one. */
    boolean isTaken(Dialer dialer) {
        try {
            Set<InetSocketAddress> resolved = Set.copyOf(address.resolveAll());
            if (resolved.equals(confirmed)) {
                return false;
            }
            try (BlockingLink link = new BlockingLink(INTERVAL, dialer)) {
                HelloReply hello = link.connect(address);
                boolean isOwnCluster = hello.getClusterId().equals(settings.clusterId());
                if (isOwnCluster && hello.getNodeId() == settings.nodeId()) {
                    confirmed = resolved;
                }
                return isOwnCluster && hello.getNodeId() > settings.nodeId();
            }
        } catch (IOException e) {
            return FixedReasons.isUnjoined(String.valueOf(e.getMessage()), settings.clusterId());
        }
    }
}
