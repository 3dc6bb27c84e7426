package io.tenure.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import java.io.IOException;
import java.net.Socket;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** An echo port with one I/O thread, on real sockets. The tests block either thread to fill the queues between them. */
@Timeout(60)
@ParameterizedClass
@ValueSource(booleans = {false, true})
@SuppressWarnings("FutureReturnValueIgnored") // The tests check what arrives.
final class IoThreadsTest {
    private static final int BUDGET_BYTES = 8 << 20;
    private static final int SOCKET_BUFFER_BYTES = 128 << 10;
    private static final int READ_BYTES = 16 << 10;

    private final ClientMemory memory = new ClientMemory(BUDGET_BYTES, System::nanoTime);
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    private final BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
    private final CompletableFuture<EventExecutor> ioLoop = new CompletableFuture<>();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final List<ByteBuf> buffers = new CopyOnWriteArrayList<>();
    private final Socket client = new Socket();
    private final Network network;
    private final IoThreads threads;
    private final Listener listener;
    private final RelayedChannel channel;

    IoThreadsTest(boolean usesNio) throws Exception {
        Transport transport = usesNio ? Transport.NIO : Transport.best();
        network = new Network(transport.newGroup(1, Thread::new).next(), transport, System::nanoTime, memory);
        threads = new IoThreads(network, 1, Thread::new, failures::add);
        PortRules rules = new PortRules("a test", PortRules.Kind.CLIENTS, 1, 0, this::readSizes);
        listener = Listener.open(network.with(threads), new HostPort("127.0.0.1", 0), rules, added -> {
            added.config().setOption(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES);
            added.pipeline().addLast(new Echo());
            accepted.add(added);
        });
        client.setReceiveBufferSize(SOCKET_BUFFER_BYTES);
        client.setSoTimeout(20_000);
        client.connect(listener.address());
        channel = (RelayedChannel) accepted.take();
    }

    /** Runs on the I/O thread, and records every buffer that it reads into. */
    @SuppressWarnings("deprecation") // Netty's interface still returns this type.
    private RecvByteBufAllocator readSizes() {
        ioLoop.complete(ThreadExecutorMap.currentExecutor());
        return new FixedRecvByteBufAllocator(READ_BYTES) {
            @Override
            public RecvByteBufAllocator.Handle newHandle() {
                return new MaxMessageHandle() {
                    @Override
                    public int guess() {
                        return READ_BYTES;
                    }

                    @Override
                    public ByteBuf allocate(ByteBufAllocator unused) {
                        return newBuffer(READ_BYTES);
                    }
                };
            }
        };
    }

    @AfterEach
    void closeAndCheckForLeaks() throws IOException {
        unblocked.complete(null);
        client.close();
        listener.close();
        threads.close();
        network.close();
        assertThat(failures).isEmpty();
        assertThat(memory.usedBytes()).isZero();
        assertThat(buffers).allMatch(buffer -> buffer.refCnt() == 0);
    }

    @Test
    void aSlowReaderIsPausedAndReceivesEverythingInOrderAfterItsHalfClose() throws Exception {
        onNetworkThread(() -> channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true));
        byte[] sent = new byte[6 << 20];
        new Random(1).nextBytes(sent);
        FutureTask<Void> sending = new FutureTask<>(() -> {
            client.getOutputStream().write(sent);
            client.shutdownOutput();
            return null;
        });
        new Thread(sending).start();
        Await.until("the output credit is used up", () -> !channel.isWritable());

        assertThat(Arrays.mismatch(client.getInputStream().readAllBytes(), sent))
                .isEqualTo(-1);
        sending.get();
    }

    @Test
    void readingStopsAndQueuedInputCountsAsMemoryWhileTheNetworkThreadIsBusy() throws Exception {
        ioLoop.get();
        block(network.loop());
        int bytes = RelayedChannel.READ_AHEAD_BYTES + 3 * READ_BYTES;
        client.getOutputStream().write(new byte[bytes]);
        Await.until("the input is counted", () -> memory.usedBytes() >= RelayedChannel.READ_AHEAD_BYTES);
        for (int polls = 0; polls < 10; polls++) {
            ioLoop.get().schedule(() -> {}, 1, TimeUnit.MILLISECONDS).sync();
        }
        assertThat(memory.usedBytes()).isLessThan(RelayedChannel.READ_AHEAD_BYTES + READ_BYTES);

        unblocked.complete(null);
        assertThat(client.getInputStream().readNBytes(bytes)).hasSize(bytes);
    }

    @Test
    void aCloseArrivesBehindTheFlushedWrites() throws Exception {
        block(ioLoop.get());
        onNetworkThread(() -> {
            channel.writeAndFlush(newBuffer(1).writeByte('a'));
            channel.writeAndFlush(newBuffer(1).writeByte('b'));
            channel.close();
            channel.writeAndFlush(newBuffer(1).writeByte('c'));
        });
        unblocked.complete(null);
        threads.close();

        assertThat(client.getInputStream().readAllBytes()).asString(US_ASCII).isEqualTo("ab");
    }

    @Test
    void aCloseDoesNotWaitForAClientThatIsNotReading() throws Exception {
        ChannelFuture flushed = channel.writeAndFlush(newBuffer(4 << 20).writerIndex(4 << 20));
        assertThat(client.getInputStream().read()).isNotNegative();
        ChannelFuture unflushed = channel.write(newBuffer(1).writeByte('a'));
        channel.close();

        assertThat(flushed.await().cause()).isInstanceOf(ClosedChannelException.class);
        assertThat(unflushed.await().cause()).isInstanceOf(ClosedChannelException.class);
    }

    @Test
    void aPausedHandlerGetsNoInputUntilTheInputEnds() throws Exception {
        onNetworkThread(() -> channel.config().setAutoRead(false));
        client.getOutputStream().write('a');
        Await.until("the input is queued", () -> channel.queuedBytes() > 0);
        onNetworkThread(channel::deliver);
        assertThat(channel.input.usedBytes()).isPositive();

        client.shutdownOutput();
        assertThat(client.getInputStream().readAllBytes()).asString(US_ASCII).isEqualTo("a");
    }

    @Test
    void closingAPausedConnectionFreesItsInput() throws Exception {
        onNetworkThread(() -> channel.config().setAutoRead(false));
        client.getOutputStream().write('a');
        Await.until("the input is queued", () -> channel.queuedBytes() > 0);
        block(ioLoop.get());
        channel.close().sync();

        assertThat(buffers).isNotEmpty().allMatch(buffer -> buffer.refCnt() == 0);
    }

    @Test
    void theMemoryBudgetFreesQueuedOutputWhileTheIoThreadIsBusy() throws Exception {
        block(ioLoop.get());
        ByteBuf large = newBuffer(BUDGET_BYTES).writerIndex(BUDGET_BYTES);
        onNetworkThread(() -> {
            channel.writeAndFlush(large);
            channel.memory.hold(1);
        });

        assertThat(channel.isOpen()).isFalse();
        assertThat(large.refCnt()).isZero();
    }

    @Test
    void outputThatAnEvictionFreesAtOnceDoesNotPauseClientWork() throws Exception {
        block(ioLoop.get());
        onNetworkThread(() -> {
            channel.writeAndFlush(newBuffer(BUDGET_BYTES).writerIndex(BUDGET_BYTES / 2));
            channel.memory.hold(1);
        });

        assertThat(memory.awaitsClosing()).isFalse();
        assertThat(memory.usedBytes()).isEqualTo(1);
    }

    @Test
    void clientWorkWaitsUntilTheSocketOfAnEvictedConnectionHasFreedItsOutput() throws Exception {
        ByteBuf large = newBuffer(BUDGET_BYTES / 2).writerIndex(BUDGET_BYTES / 2);
        channel.writeAndFlush(large);
        assertThat(client.getInputStream().read()).isNotNegative();
        block(ioLoop.get());
        CompletableFuture<Integer> references = new CompletableFuture<>();
        onNetworkThread(() -> {
            channel.memory.hold(BUDGET_BYTES / 2);
            network.turns().run(() -> references.complete(large.refCnt()));
        });
        assertThat(channel.isOpen()).isFalse();
        assertThat(memory.usedBytes()).isGreaterThan(large.capacity());

        unblocked.complete(null);
        assertThat(references.get()).isZero();
    }

    @Test
    void aClosedConnectionCountsTowardMemoryAndConnectionLimitsUntilItsSocketCloses() throws Exception {
        block(ioLoop.get());
        onNetworkThread(() -> {
            channel.writeAndFlush(newBuffer(1000).writerIndex(1000));
            channel.memory.hold(0);
            channel.close();
        });
        assertThat(memory.usedBytes()).isGreaterThan(1000);
        assertThat(channel.parent().config().isAutoRead()).isFalse();

        unblocked.complete(null);
        Await.until("the port accepts again", channel.parent().config()::isAutoRead);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void aResetByTheClientClosesTheChannel() throws Exception {
        onNetworkThread(() -> channel.config().setAutoRead(false));
        ioLoop.get();
        client.setSoLinger(true, 0);
        client.close();

        Await.until("the channel is closed", () -> !channel.isOpen());
    }

    @Test
    void aResetDoesNotOvertakeTheTaskThatHandlesEarlierInput() throws Exception {
        CompletableFuture<Boolean> wasOpen = new CompletableFuture<>();
        onNetworkThread(() -> channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelReadComplete(ChannelHandlerContext ctx) {
                ctx.executor().execute(() -> wasOpen.complete(channel.isOpen()));
            }
        }));
        ioLoop.get();
        block(network.loop());
        client.getOutputStream().write('a');
        Await.until("the input is queued", () -> channel.queuedBytes() > 0);
        long queuedBytes = channel.queuedBytes();
        client.setSoLinger(true, 0);
        client.close();
        Await.until("the reset is queued", () -> channel.queuedBytes() > queuedBytes);

        unblocked.complete(null);
        assertThat(wasOpen.get()).isTrue();
    }

    @Test
    void anIoThreadThatStopsIsReportedAsAFailure() throws Exception {
        ioLoop.get().shutdownGracefully(0, 5, TimeUnit.SECONDS);

        assertThat(failures.take()).hasMessage("an I/O thread has stopped");
    }

    @Test
    void aTaskThatThrowsIsReportedAndLaterTasksStillRun() throws Exception {
        Executor mailbox = new Mailbox((EventLoop) ioLoop.get(), failures::add).from(network.loop());
        CountDownLatch ran = new CountDownLatch(1);
        onNetworkThread(() -> {
            mailbox.execute(() -> {
                throw new IllegalStateException("injected");
            });
            mailbox.execute(ran::countDown);
        });

        ran.await();
        assertThat(failures.poll()).hasMessage("injected");
    }

    private ByteBuf newBuffer(int bytes) {
        ByteBuf buffer = Unpooled.directBuffer(bytes);
        buffers.add(buffer);
        return buffer;
    }

    private void onNetworkThread(Runnable task) throws InterruptedException {
        network.loop().submit(task).sync();
    }

    private void block(EventExecutor loop) throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        loop.execute(() -> {
            blocked.countDown();
            unblocked.join();
        });
        blocked.await();
    }

    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            ctx.writeAndFlush(bytes);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            ctx.channel().config().setAutoRead(ctx.channel().isWritable());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}
