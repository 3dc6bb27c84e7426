package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Target;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A running store with a node in each region of an emulated network. Not thread-safe. */
interface GeoSystem extends AutoCloseable {
    /** Describes the system for the report. */
    SystemNote note();

    /** Returns the loads that the system supports. */
    List<GeoLoadSpec> specs();

    /** Returns the regions whose nodes have their read lease switched on. */
    default List<String> holders() {
        return List.of();
    }

    default FastWrites fastWrites() {
        return FastWrites.OFF;
    }

    /** Returns the loads that replace {@link #specs} if {@link #fastWrites} are in use, grouped by window. */
    default List<List<GeoLoadSpec>> fastWriteWindows() {
        return List.of();
    }

    /**
     * Waits until this client sends its default reads to the holder of a read lease, if one is nearer than the leader.
     * Any thread.
     */
    default void awaitNearestHolder(String region, String leader, Target client) throws InterruptedException {}

    /** Returns the leader's region, or empty if no majority currently follows a leader. */
    Optional<String> leaderNow() throws InterruptedException;

    /** Waits for a leader and returns its region. */
    String leader() throws InterruptedException;

    /** Waits until there is a leader, and returns its term. */
    long term() throws InterruptedException;

    /** Transfers leadership to this region, and waits until the transfer is complete. */
    void lead(String region) throws IOException, InterruptedException;

    /** Returns a connected client in this region. */
    Target connect(String region, GeoLoadSpec spec) throws IOException, InterruptedException;

    /** Returns a client that shares no connection with those of {@link #connect}. */
    default Target connectApart(String region, GeoLoadSpec spec) throws IOException, InterruptedException {
        return connect(region, spec);
    }

    /** Ends a node as {@code kill -9} does. */
    void kill(String region) throws InterruptedException;

    /** Ends a node as Ctrl-C does, and waits until it is gone. */
    void stop(String region) throws InterruptedException;

    /** Restarts a stopped node without waiting for it. */
    void start(String region) throws IOException;

    /** Waits until every node has caught up, and all read leases are granted. */
    void awaitRecovered() throws IOException, InterruptedException;

    @Override
    void close();
}
