package io.tenure.api.etcd;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelFutureListener;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.connection.ConnectionMemory;
import io.tenure.api.etcd.connection.EtcdConnection;
import io.tenure.api.etcd.connection.Service;
import io.tenure.api.etcd.service.EtcdService;
import io.tenure.protocol.ClientPort;
import io.tenure.protocol.HostPort;
import io.tenure.transport.ConnectionMeter;
import io.tenure.transport.Drain;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import io.tenure.transport.Places;
import io.tenure.transport.PortLoad;
import io.tenure.transport.PortRules;
import io.tenure.transport.RateLimitedLog;
import io.tenure.transport.client.ClientServerLimits;
import java.net.BindException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * The listener for etcd's clients. One thread at a time opens and closes it, and that must not be its loop's thread.
 */
public final class EtcdPort {
    private record NodeService(EtcdService service) implements Service {
        @Override
        public Call.Listener open(EtcdMethod method, Call call) {
            return service.open(method, call);
        }

        @Override
        public String whyUnhealthy(boolean needsLeader) {
            return service.whyUnhealthy(needsLeader);
        }

        @Override
        public boolean isFull() {
            return service.isFull();
        }

        @Override
        public boolean isLearner() {
            return service.isLearner();
        }

        @Override
        public boolean divertsClients() {
            return service.divertsClients();
        }

        @Override
        public int messageBytesMax() {
            return service.messageBytesMax();
        }
    }

    private final EtcdConnection.Port shared;
    private final Network network;
    private final PortRules rules;
    private final Drain drain = new Drain();
    private Listener listener;

    /**
     * Creates the port, which does not listen until {@link #open}.
     *
     * @param network the port's own event loop
     * @param connectionsMax it is lowered if the memory for clients is too small for so many
     */
    public EtcdPort(Network network, EtcdService service, EtcdMeter meter, int connectionsMax) {
        this(network, new NodeService(service), meter, connectionsMax);
    }

    EtcdPort(Network network, Service service, EtcdMeter meter, int connectionsMax) {
        this.network = network;
        int placesMax = (int) Math.min(
                connectionsMax,
                ConnectionMemory.connectionsMax(network.memory(), network.tls().isPresent()));
        RateLimitedLog log = new RateLimitedLog(LoggerFactory.getLogger(EtcdPort.class), network.clock());
        shared = new EtcdConnection.Port(
                network, service, EtcdService.VERSION, Places.sharedByAddresses(placesMax), meter::onCallEnded, log);
        rules = new PortRules(
                "etcd clients",
                PortRules.Kind.ETCD,
                placesMax,
                ClientServerLimits.REFUSALS_MAX,
                AdaptiveRecvByteBufAllocator::new);
        // Loading protobuf's descriptors takes long, and the first calls would wait for it.
        for (EtcdMethod method : EtcdMethod.values()) {
            var _ = method.request().getDescriptorForType();
        }
    }

    /**
     * Checks that {@link #open} could listen now.
     *
     * @throws BindException whose message names host and port
     */
    public void probe(HostPort bind) throws BindException {
        Listener.open(
                        network,
                        bind,
                        rules,
                        channel -> channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE))
                .close();
        network.loads().onEtcdPort(bind);
    }

    /**
     * Starts listening.
     *
     * @throws BindException whose message names host and port
     */
    public void open(HostPort bind) throws BindException {
        PortLoad load = network.loads().add(ClientPort.ETCD, rules.connectionsMax(), network);
        listener = Listener.open(network, bind, rules, channel -> {
            ConnectionMeter meter = load.newMeter();
            EtcdConnection connection = new EtcdConnection(shared, channel, meter);
            channel.pipeline().addLast(meter, new ProtocolChoice(connection), connection);
            drain.add(channel, connection::stop);
        });
    }

    /**
     * Stops listening, and sends clients to other nodes. Their writes in flight finish first, because they would not
     * retry those. The future completes when all connections are closed.
     */
    public CompletableFuture<Void> drain() {
        if (listener != null) {
            listener.stopAccepting();
        }
        return drain.begin(network.loop());
    }

    /** Stops listening and closes all connections. It may be called again. */
    public void close() {
        if (listener != null) {
            listener.close();
            listener = null;
        }
    }
}
