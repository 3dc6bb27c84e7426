package io.tenure.cli.keys;

import io.tenure.client.TenureClient;
import java.time.Duration;

/** The TTL of a lock or a registration without {@code --ttl}. It outlasts a failover (docs/locks.md). */
public final class DefaultTtl {
    /** For {@code --help}. */
    public static final String TEXT = "15s, or 22s across regions";

    private DefaultTtl() {}

    /** Returns {@code given} unless it is null. The default is right only once a node has responded to the client. */
    public static Duration unless(Duration given, TenureClient client) {
        return given != null ? given : Duration.ofSeconds(client.hasGeoTiming() ? 22 : 15);
    }
}
