package io.tenure.raft;

import io.tenure.raft.lease.KeyPrefixes;

/**
 * One node of a {@link Configuration}. The core reads only the ID, the role and the read lease.
 *
 * @param peerAddress host:port for other nodes; empty for a founding member whose address this node does not know
 * @param clientAddress host:port for clients; empty like {@code peerAddress}
 * @param region empty if it has none
 * @param priority among the members that could lead, one with the highest priority is preferred
 * @param incarnation the random ID of the data directory with which it joined; 0 for a founding member
 * @param holdsReadLease whether it is granted read leases while it follows
 * @param readLeasePrefixes the keys that its read leases cover; {@link KeyPrefixes#ALL} if it holds none
 */
public record Member(
        int id,
        Role role,
        String peerAddress,
        String clientAddress,
        String region,
        int priority,
        long incarnation,
        boolean holdsReadLease,
        KeyPrefixes readLeasePrefixes) {
    public Member {
        if (!holdsReadLease && !readLeasePrefixes.isAll()) {
            throw new IllegalArgumentException("node " + id + " has prefixes, but no read lease");
        }
    }

    /** A member whose read lease, if it holds one, covers all keys. */
    public Member(
            int id,
            Role role,
            String peerAddress,
            String clientAddress,
            String region,
            int priority,
            long incarnation,
            boolean holdsReadLease) {
        this(id, role, peerAddress, clientAddress, region, priority, incarnation, holdsReadLease, KeyPrefixes.ALL);
    }

    /** Where a member votes. A joint configuration has two halves: the old voters and the new voters. */
    public enum Role {
        /** Votes both before and after any change in progress. */
        VOTER,
        /** Receives the log, but does not vote. */
        LEARNER,
        /** Is being promoted, and votes only in the new half of the joint configuration. */
        INCOMING,
        /** Is being removed, and votes only in the old half of the joint configuration. */
        OUTGOING
    }

    /** A founding voter of which only the ID is known. */
    public static Member founder(int id) {
        return new Member(id, Role.VOTER, "", "", "", 0, 0, false);
    }

    public Member as(Role other) {
        return new Member(
                id,
                other,
                peerAddress,
                clientAddress,
                region,
                priority,
                incarnation,
                holdsReadLease,
                readLeasePrefixes);
    }

    public Member withPlacement(String newRegion, int newPriority) {
        return new Member(
                id,
                role,
                peerAddress,
                clientAddress,
                newRegion,
                newPriority,
                incarnation,
                holdsReadLease,
                readLeasePrefixes);
    }

    public Member withReadLease(boolean holds) {
        return new Member(id, role, peerAddress, clientAddress, region, priority, incarnation, holds);
    }

    public Member withReadLease(KeyPrefixes prefixes) {
        return new Member(id, role, peerAddress, clientAddress, region, priority, incarnation, true, prefixes);
    }

    /** Whether this member and the other both hold a read lease, but for different keys. */
    public boolean holdsOtherKeysThan(Member other) {
        return holdsReadLease && other.holdsReadLease && !readLeasePrefixes.equals(other.readLeasePrefixes);
    }

    public boolean votes() {
        return role != Role.LEARNER;
    }

    /**
     * Whether the member votes once the change in progress is complete. Only such a member can be the target of a
     * leadership transfer.
     */
    public boolean isInNewHalf() {
        return role == Role.VOTER || role == Role.INCOMING;
    }

    boolean isInOldHalf() {
        return role == Role.VOTER || role == Role.OUTGOING;
    }
}
