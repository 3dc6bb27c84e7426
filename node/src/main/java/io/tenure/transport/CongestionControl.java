package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects a TCP congestion control algorithm for connected sockets. If the system refuses, it warns once, and the
 * socket keeps the default. Confined to the event loop.
 */
public final class CongestionControl implements Consumer<Channel> {
    private static final Logger LOGGER = LoggerFactory.getLogger(CongestionControl.class);
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_CONGESTION = 13;
    private static final int NAME_BYTES = 16;

    static final RawUnixChannelOption OPTION =
            new RawUnixChannelOption("TCP_CONGESTION", IPPROTO_TCP, TCP_CONGESTION, NAME_BYTES);

    private final String algorithm;
    private boolean hasWarned;

    /** Takes the algorithm's name in Linux, such as {@code bbr}. */
    public CongestionControl(String algorithm) {
        this.algorithm = algorithm;
    }

    @Override
    public void accept(Channel channel) {
        if (!(channel instanceof EpollSocketChannel)) {
            warn("that needs Linux and the epoll transport");
            return;
        }
        try {
            byte[] name = Arrays.copyOf(algorithm.getBytes(StandardCharsets.US_ASCII), NAME_BYTES);
            channel.config().setOption(OPTION, ByteBuffer.wrap(name));
        } catch (ChannelException e) {
            warn("the kernel refused it (" + e.getMessage() + "). Run \"modprobe tcp_" + algorithm
                    + "\", and check that net.ipv4.tcp_allowed_congestion_control lists it");
        }
    }

    private void warn(String reason) {
        if (!hasWarned) {
            hasWarned = true;
            LOGGER.warn(
                    "links to other members cannot use the congestion control {}: {}. Large writes may be slow when packets"
                            + " are lost. Set links.congestionControl to system to turn this warning off",
                    algorithm,
                    reason);
        }
    }
}
