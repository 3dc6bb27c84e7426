package io.tenure.client.recipes;

import io.tenure.client.Condition;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps keys for as long as this process lives and reaches the cluster: each has a time to live, and all are renewed together three
 * times in it. Has one daemon thread; one suffices for a process.
 */
public final class KeepAlive implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(KeepAlive.class);
    private static final int RENEWALS = 3;

    /** Of the time to live; the rest allows for clocks that run a tenth off, this one and the leader's. */
    private static final double TRUSTED_SHARE = 0.8;

    /** What one transaction may renew, whatever the nodes' limits are. */
    private static final int KEYS_MAX = 1000;

    private static final int KEY_BYTES_MAX = 4096;
    private static final int VALUE_BYTES_MAX = 1 << 20;

    final TenureClient client;
    final Duration timeToLive;
    private final Set<HeldKey> held = ConcurrentHashMap.newKeySet();
    private final ScheduledThreadPoolExecutor timer;

    /**
     * Starts one. The time to live is how long others wait for a process that has died; make it several times as long as a failover.
     *
     * @throws IllegalArgumentException unless that is 100 ms to 1 day
     */
    public KeepAlive(TenureClient client, Duration timeToLive) {
        if (timeToLive.compareTo(Duration.ofMillis(100)) < 0 || timeToLive.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "timeToLive is " + timeToLive.toMillis() + " ms; it must be 100 ms to 1 day");
        }
        this.client = Objects.requireNonNull(client, "client is null");
        this.timeToLive = timeToLive;
        timer = new ScheduledThreadPoolExecutor(
                1,
                work -> {
                    Thread thread = new Thread(work, "tenure-keep-alive");
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        after(timeToLive.toNanos() / RENEWALS, this::renewAll);
    }

    /**
     * Makes the key, and keeps it; empty if it is there already, or the answers came too late to trust it. If the outcome is unknown, a key that was made expires.
     *
     * @throws IllegalStateException if this is closed
     */
    public Optional<HeldKey> claim(String key, String value) {
        if (isClosed()) {
            throw new IllegalStateException("the KeepAlive or its client is closed");
        }
        long sentNanos = System.nanoTime();
        WriteResult result = client.execute(Transaction.when(Condition.absent(key))
                .then(Step.set(key, value).expiringIn(timeToLive)));
        if (!result.held()) {
            return Optional.empty();
        }
        if (System.nanoTime() - sentNanos > timeToLive.toNanos() / RENEWALS) {
            // It took so long, through a failover perhaps, that the next renewal may be too late.
            sentNanos = System.nanoTime();
            if (!client.execute(Transaction.when(Condition.hasRevision(key, result.revision()))
                            .then(Step.expire(key, timeToLive)))
                    .held()) {
                return Optional.empty();
            }
        }
        HeldKey made = new HeldKey(client, key, value, result.revision(), trustedUntil(sentNanos));
        if (!made.isHeld()) {
            log.warn("a key is given back: to make it took most of its time to live of {} ms", timeToLive.toMillis());
            made.close();
            return Optional.empty();
        }
        held.add(made);
        if (isClosed()) {
            made.close();
        }
        return Optional.of(made);
    }

    boolean isClosed() {
        return timer.isShutdown() || client.isClosed();
    }

    /** Counts from the request, as the leader's count can't have begun before. */
    private long trustedUntil(long sentNanos) {
        return sentNanos + (long) (timeToLive.toNanos() * TRUSTED_SHARE);
    }

    private void renewAll() {
        long periodNanos = timeToLive.toNanos() / RENEWALS;
        after(periodNanos, this::renewAll);
        List<HeldKey> batch = new ArrayList<>();
        int keyBytes = 0;
        int valueBytes = 0;
        for (HeldKey key : held) {
            if (!endIfOver(key)) {
                if (key.leftNanos() < periodNanos) {
                    after(key.leftNanos(), () -> endIfOver(key));
                }
                keyBytes += key.keyBytes;
                valueBytes += key.valueBytes;
                if (batch.size() == KEYS_MAX || keyBytes > KEY_BYTES_MAX || valueBytes > VALUE_BYTES_MAX) {
                    renew(batch);
                    batch = new ArrayList<>();
                    keyBytes = key.keyBytes;
                    valueBytes = key.valueBytes;
                }
                batch.add(key);
            }
        }
        renew(batch);
        if (client.isClosed() && held.isEmpty()) {
            timer.shutdownNow();
        }
    }

    private boolean endIfOver(HeldKey key) {
        if (key.isHeld()) {
            return false;
        }
        held.remove(key);
        key.end();
        return true;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Both outcomes are handled.
    private void renew(List<HeldKey> keys) {
        if (keys.isEmpty() || client.isClosed()) {
            return;
        }
        long untilNanos = trustedUntil(System.nanoTime());
        List<Step> steps = keys.stream()
                .map(key -> Step.expire(key.key, timeToLive).onlyIf(key.guard()))
                .toList();
        client.executeAsync(Transaction.of(steps)).whenComplete((result, failure) -> {
            if (failure != null) {
                log.warn("{} keys were not renewed: {}", keys.size(), failure.getMessage());
            } else if (result.steps().isEmpty()) {
                renew(keys); // The first answer got lost, and with it which of them were still there.
            } else {
                for (int i = 0; i < keys.size(); i++) {
                    if (result.steps().get(i).skipped()) {
                        keys.get(i).end();
                    } else {
                        keys.get(i).onRenewed(untilNanos);
                    }
                }
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The work throws nothing, and ends with the timer.
    private void after(long nanos, Runnable work) {
        timer.schedule(work, nanos, TimeUnit.NANOSECONDS);
    }

    /** Gives all keys back; to be called before the client is closed. If that fails, they expire. */
    @Override
    public void close() {
        timer.shutdownNow();
        List<HeldKey> left = held.stream().filter(HeldKey::isHeld).toList();
        held.forEach(HeldKey::end);
        held.clear();
        left.forEach(HeldKey::close);
    }
}
