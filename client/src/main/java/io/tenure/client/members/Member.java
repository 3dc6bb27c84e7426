package io.tenure.client.members;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A member of the cluster, as the leader sees it.
 *
 * @param id the node ID, from 0 to 9999. IDs may have gaps, and are never reused.
 * @param role whether it votes
 * @param isLeader whether it is the leader that reported this list
 * @param peerAddress the {@code host:port} at which other nodes reach it
 * @param clientAddress the {@code host:port} at which clients reach it
 * @param region its region, or an empty string if it has none
 * @param priority how strongly it is preferred as the leader; a higher priority is preferred
 * @param lagEntries the number of the leader's log entries that it has not acknowledged as synced
 * @param promiseLeft the remaining time of its lease promise to the leader, or empty if it has no valid one
 * @param lastHeard the age of the latest message that it has responded to, or empty if it has never responded to this
 *     leader
 * @param snapshotStoredBytes how much it has stored of the snapshot that it is receiving, or 0 if it is receiving none
 * @param snapshotTotalBytes the size of that snapshot, or 0 if it is receiving none
 * @param readLease whether its read lease is switched on
 * @param readLeaseLeft for how long writes would still wait for it, or empty if it has no valid read lease
 * @param readLeaseEffect what its read lease changes or would change; empty for a learner, and until round trips are
 *     measured
 * @param readLeasePrefixes the key prefixes that its read lease covers; empty if that covers all keys, or is off
 */
public record Member(
        int id,
        Role role,
        boolean isLeader,
        String peerAddress,
        String clientAddress,
        String region,
        int priority,
        long lagEntries,
        Optional<Duration> promiseLeft,
        Optional<Duration> lastHeard,
        long snapshotStoredBytes,
        long snapshotTotalBytes,
        boolean readLease,
        Optional<Duration> readLeaseLeft,
        Optional<ReadLeaseEffect> readLeaseEffect,
        List<String> readLeasePrefixes) {
    /** Copies the prefixes. */
    public Member {
        readLeasePrefixes = List.copyOf(readLeasePrefixes);
    }

    /** Creates a member without {@link #readLeasePrefixes}. */
    public Member(
            int id,
            Role role,
            boolean isLeader,
            String peerAddress,
            String clientAddress,
            String region,
            int priority,
            long lagEntries,
            Optional<Duration> promiseLeft,
            Optional<Duration> lastHeard,
            long snapshotStoredBytes,
            long snapshotTotalBytes,
            boolean readLease,
            Optional<Duration> readLeaseLeft,
            Optional<ReadLeaseEffect> readLeaseEffect) {
        this(
                id,
                role,
                isLeader,
                peerAddress,
                clientAddress,
                region,
                priority,
                lagEntries,
                promiseLeft,
                lastHeard,
                snapshotStoredBytes,
                snapshotTotalBytes,
                readLease,
                readLeaseLeft,
                readLeaseEffect,
                List.of());
    }

    /**
     * What a read lease of one voter changes, by distance alone, with the present leader and the other present holders.
     *
     * @param readGain how much faster a read near that voter is
     * @param writeCost how much slower every write is
     */
    public record ReadLeaseEffect(Duration readGain, Duration writeCost) {}

    /** Whether a member votes. */
    public enum Role {
        /** The member votes, and counts toward a majority. */
        VOTER,
        /** The member receives the log and serves watches and follower reads, but does not vote. */
        LEARNER,
        /** A membership change in progress makes the member a voter. */
        INCOMING,
        /** A membership change in progress removes the member. */
        OUTGOING
    }
}
