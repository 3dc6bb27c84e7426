package io.tenure.bench.measure.geo;

import io.tenure.bench.load.Target;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A store with a node in each region of an emulated network; its nodes run. One thread controls it. */
interface GeoSystem extends AutoCloseable {
    /** What readers of a report must know. */
    SystemNote note();

    /** What can be measured of it. */
    List<Line> lines();

    /** The regions whose nodes have their read lease switched on. */
    default List<String> holders() {
        return List.of();
    }

    default FastWrites fastWrites() {
        return FastWrites.OFF;
    }

    /** Waits until this client sends its default reads to the holder of a read lease, if one is nearer than the leader. Any thread. */
    default void awaitNearestHolder(String region, String leader, Target client) throws InterruptedException {}

    /** The region of the node that leads, if a majority acknowledges one now. */
    Optional<String> leaderNow() throws InterruptedException;

    /** Waits until there is a leader; the region of its node. */
    String leader() throws InterruptedException;

    /** Waits until there is a leader, and returns its term. */
    long term() throws InterruptedException;

    /** Has the node in this region lead, and waits until it does. */
    void lead(String region) throws IOException, InterruptedException;

    /** A client in a region; it is ready when this returns. */
    Target connect(String region, Line line) throws IOException, InterruptedException;

    /** Ends a node as {@code kill -9} does. */
    void kill(String region) throws InterruptedException;

    /** Ends a node as Ctrl-C does, and waits until it is gone. */
    void stop(String region) throws InterruptedException;

    /** Starts a node again that was ended, without waiting for it. */
    void start(String region) throws IOException;

    /** Waits until every node is there and has what the others have, and each holder has its read lease. */
    void awaitWhole() throws IOException, InterruptedException;

    @Override
    void close();
}
