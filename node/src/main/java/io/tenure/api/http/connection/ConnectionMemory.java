package io.tenure.api.http.connection;

import io.netty.util.concurrent.ScheduledFuture;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.Network;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Counts the memory of one HTTP connection. A large upload or download is covered by a {@link Quota} while it makes
 * progress. When the client stalls, the reservation goes to the next waiter and the bytes count against the budget for
 * clients, which closes the largest connections when it is exceeded. Confined to the HTTP thread.
 */
public final class ConnectionMemory {
    /** A transfer has stalled if it moves less than {@link #PROGRESS_BYTES} in this time. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int PROGRESS_BYTES = 32 << 10;

    private final Network network;
    private final ClientMemory.Account account;
    private long requestBytes;
    private long responseBytes;
    private long watchBytes;

    /** Null unless the connection waits for a quota. */
    private CompletableFuture<Quota.Reservation> awaited;

    /** Null unless a large transfer is in progress. */
    private Quota.Reservation transfer;

    /** The part of the connection's bytes that the transfer's quota covers in place of the budget. */
    private long coveredBytes;

    private ScheduledFuture<?> stallCheck;
    private long progressAtNanos;
    private long movedBytes;

    public ConnectionMemory(Network network, ClientMemory.Account account) {
        this.network = network;
        this.account = account;
    }

    /** Whether the connection is closed or about to be. */
    public boolean isClosed() {
        return account.isClosed();
    }

    /** As {@link Quota#reserve}, but cancelled when the connection closes. One wait at a time. */
    public CompletableFuture<Quota.Reservation> reserve(Quota quota, long bytes) {
        if (isClosed()) {
            return CompletableFuture.failedFuture(new CancellationException());
        }
        CompletableFuture<Quota.Reservation> reservation = quota.reserve(bytes);
        awaited = reservation.isDone() ? null : reservation;
        return reservation;
    }

    /** Keeps the reservation until the transfer ends or stalls. */
    public void beginTransfer(Quota.Reservation reservation) {
        releaseTransfer();
        transfer = reservation;
        coveredBytes = reservation.bytes();
        progressAtNanos = network.clock().nanoTime();
        checkStall();
    }

    /** Reports bytes that were received or sent. */
    public void onProgress(long bytes) {
        movedBytes += bytes;
        if (movedBytes >= PROGRESS_BYTES) {
            movedBytes = 0;
            progressAtNanos = network.clock().nanoTime();
        }
    }

    /**
     * Records that a large body has arrived. It occupies the upload quota until the response, even if a stall had
     * released its reservation.
     */
    public void onUploaded(Quota uploads, long bytes) {
        if (transfer == null) {
            transfer = uploads.take(bytes);
        } else {
            stallCheck.cancel(false);
        }
    }

    private void checkStall() {
        long leftNanos = progressAtNanos + STALL_NANOS - network.clock().nanoTime();
        if (leftNanos > 0) {
            stallCheck = network.loop().schedule(this::checkStall, leftNanos, TimeUnit.NANOSECONDS);
        } else {
            releaseTransfer();
            count();
        }
    }

    private void releaseTransfer() {
        if (stallCheck != null) {
            stallCheck.cancel(false);
        }
        if (transfer != null) {
            transfer.release();
            transfer = null;
            coveredBytes = 0;
        }
    }

    /** Sets the bytes of the current request and of the input behind it. */
    public void holdRequest(long bytes) {
        requestBytes = bytes;
        count();
    }

    /**
     * Sets the bytes of the response or event that is being sent. JSON may be six times as large as what was reserved
     * for it.
     */
    public void holdResponse(long bytes) {
        responseBytes = bytes;
        if (coveredBytes > 0 && bytes > coveredBytes) {
            transfer.growTo(bytes);
            coveredBytes = bytes;
        }
        count();
    }

    /** Sets the bytes that a watch keeps between its events. */
    public void holdWatch(long bytes) {
        watchBytes = bytes;
        count();
    }

    /** The response or event has been sent. */
    public void endTransfer() {
        responseBytes = 0;
        releaseTransfer();
        count();
    }

    /** Recounts the connection's memory, including what was written to the channel and is not sent yet. */
    void count() {
        account.hold(Math.max(0, requestBytes + responseBytes + watchBytes - coveredBytes));
    }

    /** The connection has closed. */
    public void close() {
        releaseTransfer();
        if (awaited != null) {
            awaited.cancel(false);
        }
    }
}
