package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.netty.handler.timeout.IdleStateHandler;
import io.tenure.api.http.connection.ConnectionMemory;
import io.tenure.api.http.connection.ResponseWriter;
import io.tenure.protocol.Transport;
import io.tenure.transport.Network;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the progress events that a {@link ResponseWriter} writes to a real socket. */
final class OfferedEventsTest {
    private final Network network =
            new Network(Transport.NIO.newGroup(1, Thread::new).next(), Transport.NIO, System::nanoTime);
    private final AtomicInteger timeoutResets = new AtomicInteger();
    private final IdleStateHandler idleTimeout = new IdleStateHandler(0, 90, 0) {
        @Override
        public void resetWriteTimeout() {
            timeoutResets.incrementAndGet();
        }
    };

    @AfterEach
    void close() {
        network.close();
    }

    @Test
    void aSlowReaderGetsWholeEventsAndAtMostOneEventIsBuffered() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel channel = network.channels()
                    .connect(
                            server.getLocalSocketAddress(),
                            30_000,
                            opened -> opened.pipeline().addLast(idleTimeout))
                    .sync()
                    .channel();
            channel.config().setOption(ChannelOption.SO_SNDBUF, 64 << 10);
            ResponseWriter writer = new ResponseWriter(
                    channel, new ConnectionMemory(network, network.memory().open(channel, "HTTP")));
            String line = "x".repeat(998) + "!";
            byte[] event = (line + "\n").getBytes(StandardCharsets.UTF_8);
            long heldBytes = network.loop()
                    .submit(() -> {
                        IntStream.range(0, 20_000).forEach(i -> writer.offerEvent(event));
                        long used = network.memory().usedBytes();
                        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
                        return used;
                    })
                    .get();

            assertThat(heldBytes).isBetween(1L, 2L * event.length);
            assertThat(timeoutResets).hasPositiveValue();
            try (RawHttp reader = new RawHttp(server.accept())) {
                assertThat(reader.readToEnd().lines().distinct()).containsExactly(line);
            }
        }
    }
}
