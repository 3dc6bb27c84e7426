package io.tenure.transport.client;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.security.Identity;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import io.tenure.transport.PortRules;
import java.net.BindException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A port that refuses each handshake with a reason, for a node that cannot serve yet. Do not open or close it on the
 * event loop.
 */
public final class RefusingPort implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 64;

    private final Listener listener;

    /**
     * Listens. {@code reason} is called on the event loop.
     *
     * @param who who is expected to connect, for the message of the exception
     * @param clientAddress the address by which other nodes know this one, which each refusal states
     */
    public RefusingPort(Network network, HostPort address, String who, HostPort clientAddress, Supplier<String> reason)
            throws BindException {
        listener = Listener.open(
                network,
                address,
                new PortRules(who, CONNECTIONS_MAX),
                channel -> accept(channel, clientAddress, reason));
    }

    private static void accept(Channel channel, HostPort clientAddress, Supplier<String> reason) {
        FrameDecoder decoder = AcceptHandshake.newDecoder();
        boolean needsTls = ChannelSecurity.of(channel).identity().equals(Identity.NEEDS_TLS);
        Function<Hello, HelloReply> refuse = hello -> HelloReply.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setReason(needsTls ? "this node accepts only TLS connections" : reason.get())
                .setUnjoinedClientAddress(needsTls ? "" : clientAddress.toString())
                .build();
        AcceptHandshake handshake =
                new AcceptHandshake(decoder, refuse, ClientRequest.parser(), 0, Limits.HANDSHAKE_MILLIS_MAX);
        channel.pipeline().addLast(decoder, new FrameEncoder(), handshake, new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                ctx.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
            }
        });
    }

    @Override
    public void close() {
        listener.close();
    }
}
