package io.tenure.raft;

import java.util.List;

/** Creates the freshness values that the core publishes, for tests in other packages. */
public final class FreshnessOf {
    private FreshnessOf() {}

    public static Freshness confirmed(long sinceNanos, long index) {
        return new Freshness(List.of(new Freshness.Confirmed(sinceNanos, index)));
    }
}
