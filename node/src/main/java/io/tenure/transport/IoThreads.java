package io.tenure.transport;

import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The event loops that read, write and encrypt for the client and Redis ports. The handlers of those ports stay on the
 * network thread, where a {@link RelayedChannel} stands in for each socket. Do not open or close it on an event loop.
 */
public final class IoThreads implements AutoCloseable {
    /** The file descriptors of one event loop: for polling, for wake-ups and for its timer. */
    public static final int DESCRIPTORS_PER_THREAD = 3;

    /** One I/O thread. Only the network thread may use {@code toSocket}, and only this thread {@code toHandlers}. */
    record Lane(EventLoop loop, Executor toSocket, Executor toHandlers) {}

    private final Network network;
    private final List<Lane> lanes = new ArrayList<>();
    /** The open sockets of each lane. Confined to the network thread. */
    private final int[] socketCounts;

    private volatile boolean isClosed;

    /**
     * Starts {@code count} threads, which may be zero.
     *
     * @param onFailure is called on any thread if an I/O thread fails. The node must stop, or its clients would hang.
     */
    public IoThreads(Network network, int count, ThreadFactory threads, Consumer<Throwable> onFailure) {
        this.network = network;
        socketCounts = new int[count];
        Mailbox handlers = new Mailbox(network.loop(), onFailure);
        try {
            for (int i = 0; i < count; i++) {
                EventLoop loop = network.transport().newGroup(1, threads).next();
                // Start the thread now with an empty task. Later, the system may be unable to create a thread.
                loop.execute(() -> {});
                lanes.add(new Lane(loop, new Mailbox(loop, onFailure).from(network.loop()), handlers.from(loop)));
                loop.terminationFuture().addListener(ended -> {
                    if (!isClosed) {
                        onFailure.accept(new IllegalStateException("an I/O thread has stopped", ended.cause()));
                    }
                });
            }
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    boolean isEmpty() {
        return lanes.isEmpty();
    }

    /** Assigns an unregistered socket to the thread that has the fewest. Call it on the network thread. */
    RelayedChannel assign(SocketChannel socket) {
        int lane = IntStream.range(0, lanes.size())
                .reduce(0, (best, each) -> socketCounts[each] < socketCounts[best] ? each : best);
        RelayedChannel channel = new RelayedChannel(socket, lanes.get(lane), network);
        socketCounts[lane]++;
        RelayedChannel.socketCloseFuture(channel).addListener(closed -> socketCounts[lane]--);
        return channel;
    }

    /** Stops each thread after the writes that are on their way to it, and waits for that. Close the ports first. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The ignored future is the termination future.
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        for (Lane lane : lanes) {
            Runnable stop = () -> lane.loop().shutdownGracefully(0, 5, TimeUnit.SECONDS);
            network.loop().execute(() -> lane.toSocket().execute(stop));
        }
        lanes.forEach(lane -> lane.loop().terminationFuture().awaitUninterruptibly());
    }
}
