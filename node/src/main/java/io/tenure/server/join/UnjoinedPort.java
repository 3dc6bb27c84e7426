package io.tenure.server.join;

import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.protocol.FixedReasons;
import io.tenure.protocol.HostPort;
import io.tenure.server.AbsentAddressException;
import io.tenure.server.NodeSecurity;
import io.tenure.stage.Clock;
import io.tenure.storage.disk.LibraryDirectory;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.NativeTransport;
import io.tenure.transport.Network;
import io.tenure.transport.client.RefusingPort;
import java.net.BindException;

/**
 * The client port of a node that has not joined yet. It refuses each handshake, and says whether the node has never
 * found a cluster. With {@code --auto}, the first node founds a cluster only if all others say so. It also keeps an
 * {@link UnjoinedHttp} open.
 */
final class UnjoinedPort implements AutoCloseable {
    /** The memory budget for HTTP requests, which can only be refused. */
    private static final long CLIENT_BYTES_MAX = 16 << 20;

    private final Network network;
    private final UnjoinedHttp http;
    private final RefusingPort listener;
    private final String clusterId;
    private volatile boolean hasFoundCluster;

    /** Also checks that the other ports are free, so that the cluster does not register a node that cannot start. */
    UnjoinedPort(Settings settings, NodeSecurity security, boolean hasFoundCluster) {
        this.clusterId = settings.clusterId();
        this.hasFoundCluster = hasFoundCluster;
        Clock clock = System::nanoTime;
        NativeTransport.load(LibraryDirectory.find(settings.dataDir()));
        network = Network.open(
                        task -> new Thread(task, "tenure-unjoined"), clock, new ClientMemory(CLIENT_BYTES_MAX, clock))
                .with(security.tls());
        http = new UnjoinedHttp(settings, network);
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
            settings.http().bind().ifPresent(address -> openHttp(settings, address));
            listener = listen(settings, settings.clientBind(), "clients");
        } catch (RuntimeException e) {
            http.close();
            network.close();
            throw e;
        }
    }

    /** Records that a cluster was found, which may register this node from now on. */
    void onClusterFound() {
        hasFoundCluster = true;
    }

    private RefusingPort listen(Settings settings, HostPort address, String who) {
        try {
            return new RefusingPort(network, address, who, settings.self().client(), this::reason);
        } catch (BindException e) {
            throw notBound(settings, address, e);
        }
    }

    private void openHttp(Settings settings, HostPort address) {
        try {
            http.open(address);
        } catch (BindException e) {
            // The node warns about an optional port when it starts.
            if (!settings.http().optional()) {
                throw notBound(settings, address, e);
            }
        }
    }

    private static JoinException notBound(Settings settings, HostPort address, BindException cause) {
        SettingsException refined =
                AbsentAddressException.refine(settings.notBound(address, cause.getMessage()), address);
        // The address may be from the command line, so the message names no line of the settings.
        return new JoinException(
                cause.getMessage() + ". This node has not joined", refined instanceof AbsentAddressException);
    }

    private String reason() {
        return hasFoundCluster ? FixedReasons.joining(clusterId) : FixedReasons.neverJoined(clusterId);
    }

    @Override
    public void close() {
        listener.close();
        http.close();
        network.close();
    }
}
