package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.tenure.protocol.HostPort;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the budget for clients with what the allocator has really handed out for responses that nobody reads. */
@Timeout(120)
final class SlowReadersTest {
    private static final int CLIENTS = 1000;
    private static final int BUDGET_BYTES = 8 << 20;
    private static final int BUFFER_BYTES = 128 << 10;
    private static final int SOCKET_BUFFER_BYTES = 4 << 10;
    private static final PortRules RULES =
            new PortRules("a test", PortRules.Kind.CLIENTS, CLIENTS, 0, () -> new FixedRecvByteBufAllocator(64));

    private final ClientMemory memory = new ClientMemory(BUDGET_BYTES, System::nanoTime);
    private final Network network = Network.open(Thread::new, System::nanoTime, memory);
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final AtomicLong peakBytes = new AtomicLong();
    private final CountDownLatch responded = new CountDownLatch(CLIENTS);
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();

    @ParameterizedTest
    @CsvSource({"0, 51", "8, 51", "8, 100"})
    void aThousandSlowReadersStayWithinTheBudget(int ioThreads, int filledPercent) throws Exception {
        BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
        List<Socket> clients = new ArrayList<>();
        IoThreads threads = new IoThreads(network, ioThreads, Thread::new, failures::add);
        Listener listener = Listener.open(network.with(threads), new HostPort("127.0.0.1", 0), RULES, accepted::add);
        try {
            for (int i = 0; i < CLIENTS; i++) {
                Socket client = new Socket();
                clients.add(client);
                client.setReceiveBufferSize(SOCKET_BUFFER_BYTES);
                client.connect(listener.address());
            }
            Await.until("all clients are accepted", () -> accepted.size() == CLIENTS);
            for (Channel channel : accepted) {
                network.loop().execute(() -> network.turns().run(() -> respond(channel, filledPercent)));
            }
            responded.await();
            // The response that exceeds the budget is allocated before it is counted.
            assertThat(peakBytes.get()).isBetween(BUDGET_BYTES / 2L, (long) BUDGET_BYTES + BUFFER_BYTES);
            assertThat(accepted.stream().filter(Channel::isOpen).count())
                    .isGreaterThan(BUDGET_BYTES / BUFFER_BYTES / 2);
        } finally {
            listener.close();
            threads.close();
            network.close();
            for (Socket client : clients) {
                client.close();
            }
        }
        assertThat(failures).isEmpty();
        assertThat(memory.usedBytes()).isZero();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    /** TLS encrypts even a small response into a heap buffer that has room for a whole record. */
    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The write is never flushed.
    void aHeapBufferThatTheSocketHasCopiedCountsOnlyByItsLength() throws Exception {
        BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
        Listener listener = Listener.open(network, new HostPort("127.0.0.1", 0), RULES, accepted::add);
        try (Socket client = new Socket()) {
            client.connect(listener.address());
            Channel channel = accepted.take();
            channel.write(allocator.heapBuffer(16 << 10).writeZero(30));
            network.loop().submit(() -> memory.open(channel, "client").hold(0)).get();

            assertThat(allocator.metric().usedHeapMemory()).isZero();
            assertThat(memory.usedBytes()).isBetween(30L, 256L);
        } finally {
            listener.close();
            network.close();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Every write fails when its connection is closed.
    private void respond(Channel channel, int filledPercent) {
        channel.config().setOption(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES);
        channel.writeAndFlush(allocator.directBuffer(BUFFER_BYTES).writeZero(BUFFER_BYTES * filledPercent / 100));
        peakBytes.accumulateAndGet(allocator.metric().usedDirectMemory(), Math::max);
        memory.open(channel, "client").hold(0);
        responded.countDown();
    }
}
