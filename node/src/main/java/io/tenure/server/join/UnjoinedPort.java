package io.tenure.server.join;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.tenure.config.Settings;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.server.AbsentAddressException;
import io.tenure.stage.Clock;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import java.net.BindException;

/**
 * The client port of a node that has not joined yet. It refuses each handshake, and says whether the node has never found a cluster.
 * With {@code --auto}, the first node founds a cluster only if all others say so.
 */
final class UnjoinedPort implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 64;

    private final Network network;
    private final Listener listener;
    private final String clusterId;
    private volatile boolean hasFoundCluster;

    /** Also checks that the peer port is free, so that the cluster does not register a node that cannot start. */
    UnjoinedPort(Settings settings, boolean hasFoundCluster) {
        this.clusterId = settings.clusterId();
        this.hasFoundCluster = hasFoundCluster;
        Clock clock = System::nanoTime;
        network = Network.open(
                task -> new Thread(task, "tenure-unjoined"), clock, Runnable::run, new ClientMemory(0, clock));
        try {
            listen(settings, settings.peerBind(), "peers").close();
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

    private Listener listen(Settings settings, HostPort address, String who) {
        try {
            return Listener.open(network, address, who, CONNECTIONS_MAX, this::accept);
        } catch (BindException e) {
            throw AbsentAddressException.refine(settings.notBound(address, e.getMessage()), address);
        }
    }

    private void accept(Channel channel) {
        FrameDecoder decoder = AcceptHandshake.newDecoder();
        AcceptHandshake handshake = new AcceptHandshake(
                decoder, hello -> refusal(), ClientRequest.parser(), 0, Limits.HANDSHAKE_MILLIS_MAX);
        channel.pipeline().addLast(decoder, new FrameEncoder(), handshake, new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                ctx.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
            }
        });
    }

    private HelloReply refusal() {
        return HelloReply.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setClusterId(clusterId)
                .setReason(
                        hasFoundCluster ? "this node is joining cluster \"" + clusterId + '"' : neverJoined(clusterId))
                .build();
    }

    @Override
    public void close() {
        listener.close();
        network.close();
    }
}
