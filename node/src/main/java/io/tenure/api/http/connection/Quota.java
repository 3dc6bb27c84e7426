package io.tenure.api.http.connection;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.ScheduledFuture;
import io.tenure.transport.Network;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes that are in one step of their path through the HTTP port. Work that does not fit waits, in order of
 * arrival. One reservation always fits, however large it is.
 */
public final class Quota {
    private static final int WAIT_SECONDS_MAX = 30;

    private record Waiter(long bytes, CompletableFuture<Reservation> granted) {}

    private final Network network;
    private final long bytesMax;
    private final boolean sharesOneTurn;

    /** Guarded by this, as are the other fields. */
    private final Set<Waiter> waiters = new LinkedHashSet<>();

    private long usedBytes;
    private boolean isGrantScheduled;

    public Quota(Network network, long bytesMax) {
        this(network, bytesMax, false);
    }

    /**
     * With {@code sharesOneTurn}, even work that fits waits here, so that all of it takes one turn among the clients.
     */
    Quota(Network network, long bytesMax, boolean sharesOneTurn) {
        this.sharesOneTurn = sharesOneTurn;
        this.network = network;
        this.bytesMax = bytesMax;
    }

    /** Returns null if the bytes do not fit now, or if others wait. Any thread may call it. */
    public synchronized Reservation tryReserve(long bytes) {
        return waiters.isEmpty() && fits(bytes) ? take(bytes) : null;
    }

    /** Reserves bytes that are in memory already, even beyond the limit. */
    public synchronized Reservation take(long bytes) {
        Reservation reservation = new Reservation();
        reservation.growTo(bytes);
        return reservation;
    }

    /**
     * Waits until the bytes fit, or fails with status 503 after 30 s. Cancel the future to stop waiting. Call it on the
     * HTTP thread, where the future also completes. What depends on it runs before the next waiter is served.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The clean-up throws nothing.
    CompletableFuture<Reservation> reserve(long bytes) {
        Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
        synchronized (this) {
            Reservation reservation = sharesOneTurn ? null : tryReserve(bytes);
            if (reservation != null) {
                return CompletableFuture.completedFuture(reservation);
            }
            waiters.add(waiter);
            scheduleGrant();
        }
        ScheduledFuture<?> limit = network.loop()
                .schedule(() -> waiter.granted().completeExceptionally(busy()), WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        waiter.granted().whenComplete((reservation, thrown) -> {
            limit.cancel(false);
            remove(waiter);
        });
        return waiter.granted();
    }

    private static HttpException busy() {
        return HttpException.of(
                HttpResponseStatus.SERVICE_UNAVAILABLE,
                "not done: the node is busy with other HTTP requests, and no memory became free for this one within "
                        + WAIT_SECONDS_MAX + " s; retry later");
    }

    private boolean fits(long bytes) {
        return usedBytes == 0 || usedBytes + bytes <= bytesMax;
    }

    private synchronized void remove(Waiter waiter) {
        waiters.remove(waiter);
        scheduleGrant();
    }

    private void scheduleGrant() {
        if (!isGrantScheduled && !waiters.isEmpty()) {
            isGrantScheduled = true;
            network.loop().execute(() -> network.turns().runLater(this::grant));
        }
    }

    private void grant() {
        do {
            Waiter first;
            Reservation reservation;
            synchronized (this) {
                isGrantScheduled = false;
                first = waiters.stream().findFirst().orElse(null);
                if (first == null || !fits(first.bytes())) {
                    return;
                }
                waiters.remove(first);
                reservation = take(first.bytes());
                isGrantScheduled = true;
            }
            first.granted().complete(reservation);
        } while (!network.turns().isSliceOver());
        network.turns().runLater(this::grant);
    }

    /** A reserved part of this quota. Any thread may use it. */
    public final class Reservation {
        private long bytes;

        public long bytes() {
            synchronized (Quota.this) {
                return bytes;
            }
        }

        /** Enlarges the reservation, even beyond the quota's limit, which makes other requests wait longer. */
        void growTo(long newBytes) {
            synchronized (Quota.this) {
                usedBytes += Math.max(0, newBytes - bytes);
                bytes = Math.max(bytes, newBytes);
            }
        }

        /** Returns the bytes to the quota. It may be called more than once. */
        public void release() {
            synchronized (Quota.this) {
                usedBytes -= bytes;
                bytes = 0;
                scheduleGrant();
            }
        }
    }
}
