package io.tenure.server.join;

import io.tenure.api.http.HttpPort;
import io.tenure.api.http.route.NodeView;
import io.tenure.api.http.route.ReplicaBridge;
import io.tenure.config.Settings;
import io.tenure.config.SettingsSecurity;
import io.tenure.protocol.HostPort;
import io.tenure.server.metrics.NodeMetrics;
import io.tenure.stage.LatencyHistogram;
import io.tenure.transport.Network;
import io.tenure.transport.client.ClientServerLimits;
import java.net.BindException;
import java.util.Optional;

/**
 * The HTTP port of a node that has not joined yet. It responds as that of a starting node does, so {@code /livez}
 * succeeds and {@code /readyz} fails. The wait has no limit, and an orchestrator must not kill the node meanwhile.
 */
final class UnjoinedHttp implements NodeView, AutoCloseable {
    private static final int CONNECTIONS_MAX = 64;

    private final Settings settings;
    private final Network network;
    private final NodeMetrics metrics;
    private final HttpPort port;

    UnjoinedHttp(Settings settings, Network main) {
        this.settings = settings;
        network = HttpPort.openNetwork(task -> new Thread(task, "tenure-unjoined-http"), main)
                .with(main.tls());
        metrics = new NodeMetrics(settings, main.clock(), new LatencyHistogram(), main);
        port = new HttpPort(
                network,
                this,
                ClientServerLimits.of(CONNECTIONS_MAX, settings.limits().valueBytesMax()));
    }

    void open(HostPort address) throws BindException {
        port.open(address);
    }

    @Override
    public Optional<ReplicaBridge> serving() {
        return Optional.empty();
    }

    @Override
    public boolean isRepairing() {
        return false;
    }

    @Override
    public boolean hasOpenMetrics() {
        return settings.security().filter(SettingsSecurity::openMetrics).isPresent();
    }

    @Override
    public String metrics() {
        return metrics.read(null, Optional.empty(), false);
    }

    @Override
    public void close() {
        port.close();
        network.close();
    }
}
