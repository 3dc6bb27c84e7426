package io.tenure.transport;

import io.netty.channel.Channel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Stops the connections of a port, and reports when all its work is done. Confined to the port's thread. */
public final class Drain {
    private final Map<Channel, Runnable> stops = new LinkedHashMap<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private int workCount;
    private boolean hasBegun;

    /** Waits for a connection too. {@code stop} closes it once its requests in flight have their responses. */
    public void add(Channel channel, Runnable stop) {
        stops.put(channel, stop);
        Runnable done = addWork();
        channel.closeFuture().addListener(closed -> {
            stops.remove(channel);
            done.run();
        });
        if (hasBegun) {
            stop.run();
        }
    }

    /** Waits until the returned task has run too. */
    public Runnable addWork() {
        workCount++;
        return () -> {
            if (--workCount == 0 && hasBegun) {
                drained.complete(null);
            }
        };
    }

    /** Stops all connections, also later ones. Any thread may call it. */
    public CompletableFuture<Void> begin(Executor portThread) {
        portThread.execute(() -> {
            Runnable done = addWork();
            hasBegun = true;
            List.copyOf(stops.values()).forEach(Runnable::run);
            done.run();
        });
        return drained;
    }
}
