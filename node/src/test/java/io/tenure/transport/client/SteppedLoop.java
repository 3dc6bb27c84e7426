package io.tenure.transport.client;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import io.tenure.transport.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** An event loop for real sockets, whose timers run on virtual time. */
final class SteppedLoop {
    private final MockTicker time = Ticker.newMockTicker();
    private final IoEventLoop loop;

    SteppedLoop() {
        // The selector computes its waits from the real time, and would spin if a deadline seemed to have passed.
        time.advance(System.nanoTime() + TimeUnit.DAYS.toNanos(1), TimeUnit.NANOSECONDS);
        loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... arguments) {
                return new SingleThreadIoEventLoop(this, executor, handlers) {
                    @Override
                    public Ticker ticker() {
                        return time;
                    }
                };
            }
        }.next();
    }

    IoEventLoop loop() {
        return loop;
    }

    /** Moves the time forward, and returns once all timers that are due have run. */
    void advance(long millis) {
        // A due timer from another thread would skip the queue of timers, and could overtake them.
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> {
            time.advanceMillis(millis);
            var _ = loop.schedule(() -> done.complete(null), 0, TimeUnit.MILLISECONDS);
        });
        done.join();
    }

    /** A loop stops only once some time has passed since its last task. */
    void close() {
        Future<?> stopped = loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS);
        Await.until("the end of the event loop", () -> {
            time.advanceMillis(1);
            return stopped.isDone();
        });
    }
}
