package io.tenure.client;

import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The options of a {@link TenureClient}. Start with {@link #of}; each {@code with} method returns a modified copy.
 *
 * @param addresses the client addresses of nodes, as {@code host:port}. The client learns the remaining ones from the
 *     cluster.
 * @param timeout the time limit of a call, including all retries, from 1 ms to 1 day. The default is 10 s.
 * @param attemptTimeout how long the client waits for one node before it tries another, from 1 ms to 1 day. The default
 *     is 1 s.
 * @param readMode the mode of reads that do not specify one. The default is {@link ReadMode#LEASE}.
 * @param outstandingMax the maximum number of calls in flight. A further call fails at once. The default is 16,384.
 * @param outstandingBytesMax the maximum size of the keys and values of all calls in flight. The default is 64 MiB.
 * @param nativeTransport whether to use epoll where it is available, which takes a moment to load. The default is true.
 * @param clusterId the only cluster that the client may use; see {@link #withClusterId}. The default is empty.
 */
public record ClientOptions(
        List<String> addresses,
        Duration timeout,
        Duration attemptTimeout,
        ReadMode readMode,
        int outstandingMax,
        long outstandingBytesMax,
        boolean nativeTransport,
        Optional<String> clusterId) {
    private static final Duration LONGEST = Duration.ofDays(1);

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if an address is missing or malformed, or a value is out of range
     */
    public ClientOptions {
        addresses = List.copyOf(Objects.requireNonNull(addresses, "addresses is null"));
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("no address given; use the form host:port,host:port");
        }
        addresses.forEach(HostPort::parse);
        Objects.requireNonNull(clusterId, "clusterId is null").ifPresent(ClusterIdentity::parse);
        checkTime("timeout", timeout);
        checkTime("attemptTimeout", attemptTimeout);
        Objects.requireNonNull(readMode, "readMode is null");
        if (outstandingMax < 1 || outstandingBytesMax < 1) {
            throw new IllegalArgumentException("outstandingMax and outstandingBytesMax must be at least 1");
        }
    }

    /** Creates options that pin no cluster. */
    public ClientOptions(
            List<String> addresses,
            Duration timeout,
            Duration attemptTimeout,
            ReadMode readMode,
            int outstandingMax,
            long outstandingBytesMax,
            boolean nativeTransport) {
        this(
                addresses,
                timeout,
                attemptTimeout,
                readMode,
                outstandingMax,
                outstandingBytesMax,
                nativeTransport,
                Optional.empty());
    }

    /**
     * Returns the default options for the given addresses.
     *
     * @param addresses separated by commas, as {@code "host:port,host:port"}; empty items are skipped
     * @throws IllegalArgumentException if an address is malformed; the message names it
     */
    public static ClientOptions of(String addresses) {
        List<String> all = new ArrayList<>();
        for (String address :
                Objects.requireNonNull(addresses, "addresses is null").split(",", -1)) {
            if (address.isBlank()) {
                continue;
            }
            String normal = HostPort.parse(address.strip()).toString();
            if (!all.contains(normal)) {
                all.add(normal);
            }
        }
        return new ClientOptions(
                all, Duration.ofSeconds(10), Duration.ofSeconds(1), ReadMode.LEASE, 16_384, 64L << 20, true);
    }

    /**
     * Returns the mode for reads that must be linearizable: {@link ReadMode#QUORUM} if that is the {@link #readMode},
     * and otherwise {@link ReadMode#LEASE}.
     */
    public ReadMode linearizableReadMode() {
        return readMode == ReadMode.QUORUM ? ReadMode.QUORUM : ReadMode.LEASE;
    }

    /** Returns a copy with the given {@link #timeout}, which must be from 1 ms to 1 day. */
    public ClientOptions withTimeout(Duration newTimeout) {
        return new ClientOptions(
                addresses,
                newTimeout,
                attemptTimeout,
                readMode,
                outstandingMax,
                outstandingBytesMax,
                nativeTransport,
                clusterId);
    }

    /** Returns a copy with the given {@link #attemptTimeout}, which must be from 1 ms to 1 day. */
    public ClientOptions withAttemptTimeout(Duration newAttemptTimeout) {
        return new ClientOptions(
                addresses,
                timeout,
                newAttemptTimeout,
                readMode,
                outstandingMax,
                outstandingBytesMax,
                nativeTransport,
                clusterId);
    }

    /** Returns a copy with the given default {@link #readMode}. */
    public ClientOptions withReadMode(ReadMode newReadMode) {
        return new ClientOptions(
                addresses,
                timeout,
                attemptTimeout,
                newReadMode,
                outstandingMax,
                outstandingBytesMax,
                nativeTransport,
                clusterId);
    }

    /** Returns a copy with the given limits on the number and the bytes of calls in flight. Both must be at least 1. */
    public ClientOptions withOutstanding(int newOutstandingMax, long newOutstandingBytesMax) {
        return new ClientOptions(
                addresses,
                timeout,
                attemptTimeout,
                readMode,
                newOutstandingMax,
                newOutstandingBytesMax,
                nativeTransport,
                clusterId);
    }

    /** Returns a copy that does or does not use epoll where it is available. */
    public ClientOptions withNativeTransport(boolean newNativeTransport) {
        return new ClientOptions(
                addresses,
                timeout,
                attemptTimeout,
                readMode,
                outstandingMax,
                outstandingBytesMax,
                newNativeTransport,
                clusterId);
    }

    /**
     * Returns a copy that pins the cluster. The client then ignores the nodes of any other cluster, and logs a warning
     * about them.
     *
     * @param newClusterId the setting {@code clusterId} of the nodes. To tell two clusters with one name apart, use the
     *     identity that {@code kv status} prints.
     * @throws IllegalArgumentException if it has neither form
     */
    public ClientOptions withClusterId(String newClusterId) {
        return new ClientOptions(
                addresses,
                timeout,
                attemptTimeout,
                readMode,
                outstandingMax,
                outstandingBytesMax,
                nativeTransport,
                Optional.of(Objects.requireNonNull(newClusterId, "clusterId is null")));
    }

    private static void checkTime(String name, Duration time) {
        Objects.requireNonNull(time, name + " is null");
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(name + " is " + time.toMillis() + " ms; it must be 1 ms to 1 day");
        }
    }
}
