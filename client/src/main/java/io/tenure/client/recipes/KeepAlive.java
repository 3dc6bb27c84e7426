package io.tenure.client.recipes;

import io.tenure.client.CallInterruptedException;
import io.tenure.client.ClientInternals;
import io.tenure.client.Condition;
import io.tenure.client.DeniedException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.client.driver.ClientLog;
import io.tenure.protocol.SleepClock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps keys alive while this process runs and can reach the cluster. Each key has a TTL, and all keys are renewed
 * together three times per TTL.
 *
 * <p>Its requests go through a second client with its own thread and connections, so the application's load and
 * callbacks do not delay them. It is thread-safe, and has one daemon thread and one that all KeepAlives share. One
 * KeepAlive is enough for a process.
 */
public final class KeepAlive implements AutoCloseable {
    /** The pause before a recipe repeats a failed request. */
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long a caller that gives up waits for its keys to be deleted. The deletion continues in the background. */
    static final Duration BRIEFLY = Duration.ofSeconds(1);

    private static final ClientLog log = new ClientLog(KeepAlive.class);

    final TenureClient client;
    final TenureClient background;
    final Duration timeToLive;
    final SleepClock clock;
    final Outage outage;
    final Renewals renewals;
    final CallbackThreads callbacks;

    /** Whether the cluster has responded to a claim, which shows that the certificates were right once. */
    volatile boolean hasWorked;

    private final Cleanup cleanup;
    private final ScheduledThreadPoolExecutor timer;
    private final Runnable renewSoon;
    private volatile boolean isClosed;

    /**
     * Creates a KeepAlive and starts its thread.
     *
     * @param client the client to use; close it after this KeepAlive
     * @param timeToLive how long others wait for a process that has died, or longer if the leader changes. A lock is
     *     renewed after a third of it and ends at 80%, so it surely survives an outage of only 47% of it. On a LAN, 15
     *     s covers a killed, paused or isolated leader and silently dropped connections, but not a restart of all
     *     nodes. Choose 30 s in a fleet of hundreds of clients.
     * @throws IllegalArgumentException if the TTL is not from 100 ms to 1 day
     */
    public KeepAlive(TenureClient client, Duration timeToLive) {
        this(client, timeToLive, new SleepClock());
    }

    KeepAlive(TenureClient client, Duration timeToLive, SleepClock clock) {
        this(client, timeToLive, clock, CallbackThreads.OF_PROCESS);
    }

    KeepAlive(TenureClient client, Duration timeToLive, SleepClock clock, CallbackThreads callbacks) {
        if (timeToLive.compareTo(Duration.ofMillis(100)) < 0 || timeToLive.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "timeToLive is " + timeToLive.toMillis() + " ms; it must be 100 ms to 1 day");
        }
        this.client = Objects.requireNonNull(client, "client is null");
        this.timeToLive = timeToLive;
        this.clock = clock;
        background = ClientInternals.backgroundClient(client);
        outage = Outage.of(client);
        renewals = new Renewals(this);
        cleanup = new Cleanup(this);
        timer = new ScheduledThreadPoolExecutor(
                1, work -> Worker.daemon("tenure-keep-alive", work), new ThreadPoolExecutor.DiscardPolicy());
        timer.prestartCoreThread();
        this.callbacks = callbacks;
        callbacks.retain();
        renewSoon = () -> after(0, renewals::renewAll);
        background.addResetListener(renewSoon);
        after(renewals.periodNanos, this::tick);
    }

    /**
     * Creates a key and keeps renewing it. The result is empty if the key already exists, or if the responses came so
     * late that the key may have expired. If this method throws, a key that it may have created is deleted in the
     * background.
     *
     * @throws IllegalStateException if this KeepAlive or its client is closed
     */
    public Optional<HeldKey> claim(String key, String value) {
        return claim(key, value, HeldKey.Kind.EXCLUSIVE);
    }

    Optional<HeldKey> claim(String key, String value, HeldKey.Kind kind) {
        CompletableFuture<Void> work = cleanup.begin(); // close() waits for a claim that is in flight.
        try {
            checkMayContinue();
            long sentNanos = clock.nowNanos();
            WriteResult result = create(key, value);
            hasWorked = true;
            outage.onSuccess();
            if (!result.held()) {
                return Optional.empty();
            }
            HeldKey made = new HeldKey(this, kind, key, value, result.revision(), renewals.trustedUntil(sentNanos));
            // After a slow claim, as during a failover, renew the TTL at once: the next regular renewal may be too
            // late.
            boolean wasSlow = clock.nowNanos() - sentNanos > renewals.periodNanos;
            return (wasSlow ? renewFirst(made, value) : Optional.of(made)).filter(this::keep);
        } catch (OutcomeUnknownException e) {
            // The claim is being undone, so an interrupted caller has no outcome to ask for.
            throw e.isInterrupted() ? new CallInterruptedException() : e;
        } finally {
            cleanup.finish(work);
        }
    }

    private WriteResult create(String key, String value) {
        try {
            return background.execute(Transaction.when(Condition.absent(key))
                    .then(Step.set(key, value).expiringIn(timeToLive)));
        } catch (OutcomeUnknownException e) {
            awaitBriefly(cleanup.undoClaim(key, e.requestId().orElseThrow()));
            throw e;
        }
    }

    /**
     * Renews a newly claimed key. The caller has not seen {@code made} yet, so it may be replaced even if it has
     * expired by the local clock.
     */
    private Optional<HeldKey> renewFirst(HeldKey made, String value) {
        long untilNanos = renewals.trustedUntil(clock.nowNanos());
        try {
            return background
                            .execute(Transaction.when(made.guard()).then(Step.expire(made.key, timeToLive)))
                            .held()
                    ? Optional.of(new HeldKey(this, made.kind, made.key, value, made.token(), untilNanos))
                    : Optional.empty();
        } catch (TenureException e) {
            made.end(); // Nobody has held it, so it is not logged as lost.
            awaitBriefly(release(List.of(made)));
            throw e;
        }
    }

    private boolean keep(HeldKey made) {
        if (!made.hasTimeLeft()) {
            log.warn("released a new key, because creating it took most of its TTL of {} ms", timeToLive.toMillis());
            made.end();
            made.close();
            return false;
        }
        renewals.add(made);
        if (isClosed()) {
            made.close();
            throw closed();
        }
        return true;
    }

    /** Throws if this is closed or the calling thread is interrupted. */
    void checkMayContinue() {
        if (isClosed()) {
            throw closed();
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new CallInterruptedException();
        }
    }

    /** Returns whether a request failed by a denial, perhaps after an attempt whose outcome is unknown. */
    static boolean isDenial(Throwable failure) {
        return failure != null && (failure instanceof DeniedException || isDenial(failure.getCause()));
    }

    /** Returns whether the failure is a denial that ends once the certificates or the clocks are right. */
    static boolean isCertificateFailure(Throwable failure) {
        return failure instanceof DeniedException denial
                ? denial.isCertificateFailure()
                : failure != null && isCertificateFailure(failure.getCause());
    }

    /** Waits this long, but throws soon after {@link #checkMayContinue} would. */
    void pause(long nanos) {
        long endNanos = System.nanoTime() + nanos;
        for (long leftNanos = nanos; leftNanos > 0; leftNanos = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(Math.min(leftNanos, RETRY_NANOS));
            checkMayContinue();
        }
    }

    private static IllegalStateException closed() {
        return new IllegalStateException("the KeepAlive or its client is closed");
    }

    boolean isClosed() {
        return isClosed || client.isClosed() || background.isClosed();
    }

    /** Ends the keys, and only then starts to delete them. The future completes when the first attempt is over. */
    CompletableFuture<Void> release(List<HeldKey> keys) {
        CompletableFuture<Void> work = cleanup.begin(); // close() must find each key either held or being deleted.
        try {
            keys.forEach(renewals::endIfLost); // The holder may have noticed a loss before the timer has logged it.
            keys.forEach(HeldKey::end);
            keys.forEach(renewals.keys::remove);
            return cleanup.delete(keys.stream().filter(key -> !key.isTokenVoid).toList());
        } finally {
            cleanup.finish(work);
        }
    }

    /** Deletes a lock that its holder has given up, unless the key belongs to another holder by now. */
    void deleteLost(HeldKey key) {
        if (!isClosed() && !key.isTokenVoid) {
            var _ = cleanup.delete(List.of(key));
        }
    }

    void await(CompletableFuture<Void> deletion) {
        await(deletion, outage.isAssumed() ? Duration.ZERO : longestWait());
    }

    void awaitBriefly(CompletableFuture<Void> deletion) {
        await(deletion, outage.isAssumed() ? Duration.ZERO : BRIEFLY);
    }

    private Duration longestWait() {
        return client.options().timeout().plus(BRIEFLY);
    }

    private void await(CompletableFuture<Void> deletion, Duration longest) {
        if (!ClientInternals.isCallbackThread(background)) {
            Uninterruptibly.await(deletion, longest);
        }
    }

    private void tick() {
        after(renewals.periodNanos, this::tick);
        callbacks.retry();
        renewals.renewAll();
        if (isClosed() && renewals.keys.isEmpty()) {
            var _ = stopAfterCleanup();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task throws nothing, and stops with the timer.
    void after(long nanos, Runnable work) {
        timer.schedule(work, nanos, TimeUnit.NANOSECONDS);
    }

    private CompletableFuture<Void> stopAfterCleanup() {
        background.removeResetListener(renewSoon);
        return cleanup.finished().thenRun(this::stop);
    }

    private synchronized void stop() {
        if (!timer.isShutdown()) {
            timer.shutdownNow();
            callbacks.release();
        }
    }

    /**
     * Deletes all keys of this KeepAlive and stops renewing. Call it before you close the client. It waits as
     * {@link HeldKey#close} does, but for up to a second if another deletion has just timed out. It never throws. Keys
     * that could not be deleted expire.
     */
    @Override
    public void close() {
        isClosed = true;
        var _ = release(List.copyOf(renewals.keys));
        // Nothing is retried after this, so the deletions get a moment in case the outage has just ended.
        await(stopAfterCleanup(), outage.isAssumed() ? BRIEFLY : longestWait());
    }
}
