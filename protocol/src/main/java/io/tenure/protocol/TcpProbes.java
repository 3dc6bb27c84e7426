package io.tenure.protocol;

import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;

/**
 * Makes the kernel probe a quiet connection. By default, it would wait for two hours, and a NAT or a balancer forgets a
 * connection after as little as four minutes, so a watch would get neither events nor an error.
 */
final class TcpProbes {
    /** Linux repeats a lost probe after 75 s, which is still in time. */
    private static final int IDLE_SECONDS = 120;

    /** Null if the Java runtime was built without that module. */
    private static final ChannelOption<Integer> NIO_IDLE =
            ModuleLayer.boot().findModule("jdk.net").isPresent()
                    ? NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE)
                    : null;

    private TcpProbes() {}

    /** Keeps a shorter time that the system has chosen. */
    static void enable(SocketChannel channel) {
        ChannelOption<Integer> option =
                channel instanceof EpollSocketChannel ? EpollChannelOption.TCP_KEEPIDLE : NIO_IDLE;
        Integer idleSeconds = option == null ? null : channel.config().getOption(option);
        if (idleSeconds != null && idleSeconds > IDLE_SECONDS) {
            channel.config().setOption(option, IDLE_SECONDS);
        }
        channel.config().setKeepAlive(true);
    }
}
