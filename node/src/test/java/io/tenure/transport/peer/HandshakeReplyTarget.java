package io.tenure.transport.peer;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.fuzz.Choices;
import io.tenure.protocol.ConnectHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.transport.HandshakeValidator;
import io.tenure.transport.WatchedChannel;
import java.util.List;

/** Fuzzes the response to an outgoing peer handshake. No frames are expected after that response. */
public final class HandshakeReplyTarget {
    private static final NodeIdentity SELF = new NodeIdentity("test", 1, 101, 5, 9, false);

    private HandshakeReplyTarget() {}

    public static void run(byte[] input) {
        Choices choices = Choices.of(input);
        int cut = choices.below(256);
        byte[] sent = choices.rest();
        HandshakeValidator validator = new HandshakeValidator(SELF);
        KnownPeers known = new KnownPeers(List.of(), peers -> {});
        Membership membership =
                new Membership(SELF, PeerPortTarget.PEERS, known, List.copyOf(PeerPortTarget.PEERS.keySet()), "a test");
        try (WatchedChannel channel = new WatchedChannel(opened -> {
            FrameDecoder decoder = ConnectHandshake.newDecoder();
            opened.pipeline()
                    .addLast(
                            decoder,
                            new FrameEncoder(),
                            new ConnectHandshake(
                                    decoder,
                                    PeerPortTarget.hello(),
                                    PeerFrame.parser(),
                                    0,
                                    reply -> validator.wrongWithReply(reply, 2, membership, known.revision())),
                            new Closing());
        })) {
            channel.receive(sent, cut);
        }
    }

    /** Closes the channel on an error, as a real link does. */
    private static final class Closing extends io.netty.channel.ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(io.netty.channel.ChannelHandlerContext ctx, Throwable cause) {
            ctx.close().addListener(io.netty.channel.ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }
}
