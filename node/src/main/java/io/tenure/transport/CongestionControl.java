package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import io.tenure.stage.Clock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects a TCP congestion control algorithm for connected sockets while it is wanted. If the system refuses, it warns
 * once, and the socket keeps the default. Confined to the event loop.
 */
public final class CongestionControl implements Consumer<Channel> {
    private static final Logger LOGGER = LoggerFactory.getLogger(CongestionControl.class);
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_CONGESTION = 13;
    private static final int NAME_BYTES = 16;

    static final RawUnixChannelOption OPTION =
            new RawUnixChannelOption("TCP_CONGESTION", IPPROTO_TCP, TCP_CONGESTION, NAME_BYTES);

    private final String algorithm;
    private final long warnAfterNanos;
    private final Clock clock;

    /** The open connections, each with the algorithm to return to, or with null while it has that one. */
    private final Map<Channel, ByteBuffer> defaults = new HashMap<>();

    private boolean isWanted;
    private long wantedSinceNanos;
    private String refusal;
    private boolean hasWarned;

    /**
     * Creates the selection, which is off until {@link #follow} switches it on.
     *
     * @param algorithm its name in Linux, such as {@code bbr}
     * @param warnAfterNanos how long the algorithm must have been wanted before a refusal is worth a warning
     */
    public CongestionControl(String algorithm, long warnAfterNanos, Clock clock) {
        this.algorithm = algorithm;
        this.warnAfterNanos = warnAfterNanos;
        this.clock = clock;
    }

    @Override
    public void accept(Channel channel) {
        defaults.put(channel, null);
        var _ = channel.closeFuture().addListener(_ -> defaults.remove(channel));
        if (isWanted) {
            apply(channel);
        }
    }

    /** Asks once a second whether the algorithm is wanted, until the result is cancelled. Any thread may call it. */
    public Future<?> follow(Network network, BooleanSupplier wanted) {
        return network.loop().scheduleWithFixedDelay(() -> update(wanted.getAsBoolean()), 0, 1, TimeUnit.SECONDS);
    }

    /** Switches the algorithm on or off, also on open connections, and warns if that is due. */
    void update(boolean isWantedNow) {
        if (isWantedNow != isWanted) {
            isWanted = isWantedNow;
            wantedSinceNanos = clock.nanoTime();
            List.copyOf(defaults.keySet()).forEach(this::apply);
        }
        if (isWanted && refusal != null && !hasWarned && clock.nanoTime() - wantedSinceNanos >= warnAfterNanos) {
            hasWarned = true;
            LOGGER.warn(
                    "links to other members cannot use the congestion control {}: {}. Large writes may be slow when packets"
                            + " are lost. Set links.congestionControl to system to turn this warning off",
                    algorithm,
                    refusal);
        }
    }

    private void apply(Channel channel) {
        if (!channel.isOpen()) {
            return;
        }
        if (!(channel instanceof EpollSocketChannel)) {
            refusal = "that needs Linux and the epoll transport";
            return;
        }
        try {
            if (isWanted) {
                ByteBuffer before = channel.config().getOption(OPTION);
                byte[] name = Arrays.copyOf(algorithm.getBytes(StandardCharsets.US_ASCII), NAME_BYTES);
                channel.config().setOption(OPTION, ByteBuffer.wrap(name));
                defaults.put(channel, before);
            } else if (defaults.get(channel) != null) {
                channel.config().setOption(OPTION, defaults.put(channel, null));
            }
        } catch (ChannelException e) {
            refusal = "the kernel refused it (" + e.getMessage() + "). Run \"modprobe tcp_" + algorithm
                    + "\", and check that net.ipv4.tcp_allowed_congestion_control lists it";
        }
    }
}
