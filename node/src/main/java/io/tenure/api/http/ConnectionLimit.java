package io.tenure.api.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.tenure.transport.Network;
import io.tenure.transport.Places;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Applies {@code limits.connectionsMax}. A few spare connections are accepted beyond it, each for one health check or
 * one refusal. When the spare connections run out, those that are not being served are closed, so silent clients cannot
 * keep health checks out. Confined to the HTTP thread.
 */
final class ConnectionLimit {
    /** The time for a spare connection to send its request or read its response, when others wait to be accepted. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private static final long SWEEP_NANOS = PATIENCE_NANOS / 4;

    private static final int ACCEPT_BATCH_MAX = 256;

    private final Network network;
    private final Places places;

    /** The spare connections that are not being served, and since when. */
    private final Map<Channel, Long> idleSinceNanos = new HashMap<>();

    private int openCount;
    private boolean isSweepScheduled;

    ConnectionLimit(Network network, int connectionsMax) {
        this.network = network;
        places = new Places(connectionsMax);
    }

    int connectionsMax() {
        return places.countMax();
    }

    /** Registers a new connection until it closes. */
    void add(Channel channel) {
        openCount++;
        sizeAcceptBatch(channel.parent());
        admit(channel);
        onIdle(channel);
        channel.closeFuture().addListener(closed -> {
            openCount--;
            sizeAcceptBatch(channel.parent());
            idleSinceNanos.remove(channel);
        });
        scheduleSweep();
    }

    /**
     * Sets how many connections are accepted at once. Large batches keep a health check from waiting behind a burst of
     * new connections. NIO accepts a whole batch before the listener can pause, so a batch must also fit into the free
     * file descriptors.
     */
    private void sizeAcceptBatch(Channel server) {
        int free = connectionsMax() + HttpPort.SPARE_CONNECTIONS - openCount;
        MaxMessagesRecvByteBufAllocator accepts = server.config().getRecvByteBufAllocator();
        accepts.maxMessagesPerRead(Math.max(1, Math.min(ACCEPT_BATCH_MAX, free)));
    }

    /**
     * Returns whether the connection is within the limit. A spare connection moves up if another has closed meanwhile.
     */
    boolean admit(Channel channel) {
        if (places.tryTake(channel)) {
            idleSinceNanos.remove(channel);
        }
        return places.has(channel);
    }

    /** Records that the connection is waiting for the node's response. */
    void onBusy(Channel channel) {
        idleSinceNanos.remove(channel);
    }

    /** Records that the connection is waiting for its client. */
    void onIdle(Channel channel) {
        if (!places.has(channel) && channel.isOpen()) {
            idleSinceNanos.put(channel, network.clock().nanoTime());
        }
    }

    private boolean isExhausted() {
        return openCount >= (long) connectionsMax() + HttpPort.SPARE_CONNECTIONS;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The sweep throws nothing.
    private void scheduleSweep() {
        if (isExhausted() && !isSweepScheduled) {
            isSweepScheduled = true;
            long scheduledNanos = network.clock().nanoTime();
            network.loop().schedule(() -> sweep(scheduledNanos), SWEEP_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Closes idle spare connections. Idle time counts only up to when this task was scheduled, so that a pause of this
     * thread is not blamed on clients.
     */
    private void sweep(long scheduledNanos) {
        isSweepScheduled = false;
        if (isExhausted()) {
            List<Channel> overdue = idleSinceNanos.entrySet().stream()
                    .filter(idle -> scheduledNanos - idle.getValue() >= PATIENCE_NANOS - SWEEP_NANOS)
                    .map(Map.Entry::getKey)
                    .toList();
            overdue.forEach(channel -> channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE));
        }
        scheduleSweep();
    }
}
