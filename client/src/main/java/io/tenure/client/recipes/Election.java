package io.tenure.client.recipes;

import io.tenure.client.KeyRange;
import io.tenure.client.TenureException;
import io.tenure.client.Watch;
import io.tenure.client.driver.ClientLog;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Elects one leader among the instances of an application. The leader is the holder of a {@link FencedLock} whose value
 * is its name. After a pause, a former leader may still believe that it leads, but writes with its
 * {@link HeldKey#guard} fail.
 */
public final class Election {
    private static final ClientLog log = new ClientLog(Election.class);

    private final KeepAlive keepAlive;
    private final String key;

    /** Creates an election on the given key, without entering it. */
    public Election(KeepAlive keepAlive, String key) {
        this.keepAlive = keepAlive;
        this.key = key;
    }

    /**
     * Waits until this candidate is the leader, however long others lead or the cluster is unreachable. Candidates are
     * elected in the order of their arrival. The candidate leads until {@link HeldKey#ended} completes. Close the key
     * to resign. Once the {@link KeepAlive} has worked, a failed certificate check is retried too.
     *
     * @throws io.tenure.client.CallInterruptedException if the thread is interrupted
     * @throws io.tenure.client.TenureException if the client is denied, or the key or name is too long
     * @throws IllegalStateException if the {@link KeepAlive} or its client is closed
     */
    public HeldKey campaign(String candidate) {
        return campaign(candidate, ChronoUnit.FOREVER.getDuration()).orElseThrow();
    }

    /**
     * Like {@link #campaign(String)}, but the result is empty if this candidate is not the leader when {@code patience}
     * ends. The candidate has then left the election. The call may return as late as {@link FencedLock#acquire} does.
     *
     * @param patience the maximum time to wait. If it is zero or negative, the candidate wins only if nobody leads now.
     * @throws io.tenure.client.CallInterruptedException if the thread is interrupted
     * @throws io.tenure.client.TenureException if the cluster is unreachable when the wait ends, the client is denied,
     *     or the key or name is too long
     * @throws IllegalStateException if the {@link KeepAlive} or its client is closed
     */
    public Optional<HeldKey> campaign(String candidate, Duration patience) {
        FencedLock lock = new FencedLock(keepAlive, key, candidate);
        KeyWait wait = new KeyWait(keepAlive, patience);
        boolean isCheckFailing = false;
        while (true) {
            try {
                return lock.acquire(wait.remaining());
            } catch (TenureException e) {
                if (!keepAlive.hasWorked || !KeepAlive.isCertificateFailure(e) || wait.isOver()) {
                    throw e;
                }
                if (!isCheckFailing) {
                    log.warn("a campaign will retry until the certificates are valid: {}", e.getMessage());
                }
                isCheckFailing = true;
                keepAlive.pause(KeepAlive.RETRY_NANOS);
            }
        }
    }

    /** Returns the name of the current leader, or empty if there is none. The read is linearizable. */
    public Optional<String> leader() {
        return keepAlive.client.get(key, keepAlive.client.options().linearizableReadMode());
    }

    /**
     * Returns a watch that delivers the current leader, and then each change. A deleted key means that there is no
     * leader.
     */
    public Watch observe() {
        return keepAlive.client.listAndWatch(KeyRange.key(key));
    }
}
