package io.tenure.server.join;

import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.protocol.HostPort;
import io.tenure.server.AbsentAddressException;
import io.tenure.server.NodeSecurity;
import io.tenure.stage.Clock;
import io.tenure.transport.Network;
import io.tenure.transport.client.RefusingPort;
import java.net.BindException;

/**
 * The client port of a node that has not joined yet. It refuses each handshake, and says whether the node has never found a cluster.
 * With {@code --auto}, the first node founds a cluster only if all others say so.
 */
final class UnjoinedPort implements AutoCloseable {
    private final Network network;
    private final RefusingPort listener;
    private final String clusterId;
    private volatile boolean hasFoundCluster;

    /** Also checks that the other ports are free, so that the cluster does not register a node that cannot start. */
    UnjoinedPort(Settings settings, NodeSecurity security, boolean hasFoundCluster) {
        this.clusterId = settings.clusterId();
        this.hasFoundCluster = hasFoundCluster;
        Clock clock = System::nanoTime;
        network = Network.open(task -> new Thread(task, "tenure-unjoined"), clock, Runnable::run)
                .with(security.tls());
        try {
            listen(settings, settings.peerBind(), "peers").close();
            if (!settings.redis().optional()) {
                settings.redis()
                        .bind()
                        .ifPresent(address ->
                                listen(settings, address, "Redis clients").close());
                settings.redis()
                        .clusterBind()
                        .ifPresent(address -> listen(settings, address, "Redis Cluster clients")
                                .close());
            }
            if (!settings.http().optional()) {
                settings.http()
                        .bind()
                        .ifPresent(address -> listen(settings, address, "HTTP").close());
            }
            listener = listen(settings, settings.clientBind(), "clients");
        } catch (RuntimeException e) {
            network.close();
            throw e;
        }
    }

    /** Other nodes compare the reason of a refusal with this text, so it must stay the same in all releases. */
    static String neverJoined(String clusterId) {
        return "this node has no data, and is waiting to join cluster \"" + clusterId + '"';
    }

    /** From now on, the node may have been registered. */
    void onClusterFound() {
        hasFoundCluster = true;
    }

    private RefusingPort listen(Settings settings, HostPort address, String who) {
        try {
            return new RefusingPort(network, address, who, this::reason);
        } catch (BindException e) {
            SettingsException refined =
                    AbsentAddressException.refine(settings.notBound(address, e.getMessage()), address);
            // The address may be from the command line, so the message names no line of the settings.
            throw new JoinException(
                    e.getMessage() + ". This node has not joined", refined instanceof AbsentAddressException);
        }
    }

    private String reason() {
        return hasFoundCluster ? "this node is joining cluster \"" + clusterId + '"' : neverJoined(clusterId);
    }

    @Override
    public void close() {
        listener.close();
        network.close();
    }
}
