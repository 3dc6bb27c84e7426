package io.tenure.transport.client;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.cluster.NodeIdentity;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.Frames;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transport;
import io.tenure.transport.Network;

/**
 * A client that passes through a real {@link ClientServer} pipeline without a socket. Confined to the gateway's thread.
 */
public final class MemoryClient {
    private final EmbeddedChannel connection;
    private final int frameBytesMax;
    private final ByteBuf received = Unpooled.buffer();

    /** Connects to the gateway of a node that listens nowhere. */
    public MemoryClient(NodeIdentity node, ClientGateway gateway, int valueBytesMax) {
        frameBytesMax = Limits.clientFrameBytesMax(valueBytesMax);
        connection = new EmbeddedChannel(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                // The clock never advances, so the clients' time slice never runs out.
                Network network = new Network(channel.eventLoop(), Transport.NIO, () -> 0);
                new ClientServer(network, node, gateway, ClientServerLimits.of(10_000, valueBytesMax)).accept(channel);
            }
        });
    }

    /** Sends a message in a frame. */
    public void send(MessageLite message) {
        connection.writeInbound(Frames.encode(message, connection.alloc()));
    }

    /** The next message that the node has sent, null if there is none. */
    public <M extends MessageLite> M receive(Parser<M> parser) {
        connection.runPendingTasks();
        for (ByteBuf sent = connection.readOutbound(); sent != null; sent = connection.readOutbound()) {
            received.discardReadBytes().writeBytes(sent);
            sent.release();
        }
        return Frames.decode(received, parser, frameBytesMax);
    }
}
