package io.tenure.explore;

import io.tenure.raft.lease.Release;
import java.util.Map;

/** Converts a node's lease and promises to real time, because the clocks of different nodes cannot be compared. */
final class LeaseTimes {
    private final NodeRun run;
    private final double rate;

    LeaseTimes(NodeRun run, double clockDriftMax) {
        this.run = run;
        this.rate = 1 + run.rate * clockDriftMax;
    }

    /**
     * Returns how long this node will still report the holder's lease to candidates. A promise to an unknown holder
     * counts for all.
     */
    double realNanos(int holder) {
        Object promises = CanonicalForm.get(CanonicalForm.get(run.raft, "node"), "promises");
        Object promise = byHolder(promises).get(holder);
        Release release =
                (Release) byHolder(CanonicalForm.get(promises, "releases")).get(holder);
        boolean isReported = promise != null && (release == null || !covers(release, promise));
        double known = isReported ? left((long) CanonicalForm.get(promise, "deadlineNanos")) : 0;
        boolean hasUnknown = (boolean) CanonicalForm.get(promises, "unknown");
        return Math.max(known, hasUnknown ? left((long) CanonicalForm.get(promises, "unknownUntilNanos")) : 0);
    }

    private static Map<?, ?> byHolder(Object promisesOrReleases) {
        return (Map<?, ?>) CanonicalForm.get(promisesOrReleases, "byHolder");
    }

    private static boolean covers(Release release, Object promise) {
        return release.covers((long) CanonicalForm.get(promise, "term"), (long) CanonicalForm.get(promise, "epoch"));
    }

    /** For how long readers may still use the published lease. */
    double leaseRealNanos() {
        return run.published == null ? 0 : left(run.published.endNanos());
    }

    private double left(long untilNanos) {
        return Math.max(0, untilNanos - run.now) / rate;
    }
}
