package io.tenure.client.members;

import io.tenure.protocol.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * One change of a cluster's members. It is immutable. The methods that create one throw
 * {@link IllegalArgumentException} for a node ID that is repeated or not from 0 to 9999, and for a malformed address.
 * The leader validates everything else.
 */
public sealed interface MemberChange {
    /**
     * Makes learners voters, once they have caught up. A node becomes a learner when it is started with {@code tenure
     * join}.
     */
    static MemberChange add(int... learners) {
        return new AddAndRemove(Arrays.stream(learners).boxed().toList(), List.of());
    }

    /** Removes voters or learners permanently. They need not be running. */
    static MemberChange remove(int... members) {
        return new AddAndRemove(List.of(), Arrays.stream(members).boxed().toList());
    }

    /**
     * Removes a member and makes a learner a voter in one step, which tolerates more failures than two separate
     * changes.
     */
    static MemberChange replace(int member, int learner) {
        return new AddAndRemove(List.of(learner), List.of(member));
    }

    /** Starts an update of one member. Set at least one property with the {@code with} methods. */
    static Update update(int member) {
        return new Update(
                member, Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.empty(), Optional.empty());
    }

    /**
     * Any number of additions and removals, which take effect together.
     *
     * @param add the IDs of the learners that become voters
     * @param remove the IDs of the members that are removed
     */
    record AddAndRemove(List<Integer> add, List<Integer> remove) implements MemberChange {
        /** Copies and validates the IDs. */
        public AddAndRemove {
            add = List.copyOf(add);
            remove = List.copyOf(remove);
            Set<Integer> seen = new HashSet<>();
            for (List<Integer> ids : List.of(add, remove)) {
                for (int id : ids) {
                    checkId(id);
                    if (!seen.add(id)) {
                        throw new IllegalArgumentException("node " + id + " is given twice; give each node once");
                    }
                }
            }
            if (seen.isEmpty()) {
                throw new IllegalArgumentException("no node ID is given");
            }
        }
    }

    /**
     * New properties of one member. An empty property stays as it is.
     *
     * @param id the member's node ID
     * @param peerAddress the {@code host:port} at which other nodes reach it
     * @param clientAddress the {@code host:port} at which clients reach it
     * @param region its region; an empty string removes the region
     * @param priority how strongly it is preferred as the leader, from 0 to 100
     * @param readLease whether it serves linearizable reads by itself while it follows. Writes of the keys that the
     *     lease covers then wait for it.
     * @param readLeasePrefixes if {@code readLease} is true, the key prefixes that the lease covers; empty for all keys
     */
    record Update(
            int id,
            Optional<String> peerAddress,
            Optional<String> clientAddress,
            Optional<String> region,
            OptionalInt priority,
            Optional<Boolean> readLease,
            List<String> readLeasePrefixes)
            implements MemberChange {
        /** Validates the ID and the addresses. */
        public Update {
            checkId(id);
            peerAddress.ifPresent(address -> checkAddress("peer", address));
            clientAddress.ifPresent(address -> checkAddress("client", address));
            Objects.requireNonNull(region, "region is null");
            Objects.requireNonNull(priority, "priority is null");
            Objects.requireNonNull(readLease, "readLease is null");
            readLeasePrefixes = List.copyOf(readLeasePrefixes);
            if (!readLeasePrefixes.isEmpty() && !readLease.orElse(false)) {
                throw new IllegalArgumentException("a read lease that is not switched on cannot have prefixes");
            }
            if (!readLeasePrefixes.stream().allMatch(StandardCharsets.UTF_8.newEncoder()::canEncode)) {
                throw new IllegalArgumentException("a prefix of a read lease must be valid Unicode text");
            }
        }

        /** Creates an update without {@link #readLeasePrefixes}. */
        public Update(
                int id,
                Optional<String> peerAddress,
                Optional<String> clientAddress,
                Optional<String> region,
                OptionalInt priority,
                Optional<Boolean> readLease) {
            this(id, peerAddress, clientAddress, region, priority, readLease, List.of());
        }

        /** Returns a copy that sets the {@link #peerAddress}. */
        public Update withPeerAddress(String address) {
            return new Update(id, Optional.of(address), clientAddress, region, priority, readLease, readLeasePrefixes);
        }

        /** Returns a copy that sets the {@link #clientAddress}. */
        public Update withClientAddress(String address) {
            return new Update(id, peerAddress, Optional.of(address), region, priority, readLease, readLeasePrefixes);
        }

        /** Returns a copy that sets the {@link #region}. */
        public Update withRegion(String newRegion) {
            return new Update(
                    id, peerAddress, clientAddress, Optional.of(newRegion), priority, readLease, readLeasePrefixes);
        }

        /** Returns a copy that sets the {@link #priority}. */
        public Update withPriority(int newPriority) {
            return new Update(
                    id, peerAddress, clientAddress, region, OptionalInt.of(newPriority), readLease, readLeasePrefixes);
        }

        /** Returns a copy that switches the {@link #readLease} on for all keys, or off. */
        public Update withReadLease(boolean isOn) {
            return new Update(id, peerAddress, clientAddress, region, priority, Optional.of(isOn));
        }

        /**
         * Returns a copy that switches the read lease on for these key prefixes, instead of any that it had. A lease
         * that covered other keys is first switched off, and stays off if the change is abandoned at that point.
         *
         * @param prefixes 1 to 8 prefixes, each of 1 to 64 bytes in UTF-8
         * @throws IllegalArgumentException if the list is empty
         */
        public Update withReadLeasePrefixes(List<String> prefixes) {
            if (prefixes.isEmpty()) {
                throw new IllegalArgumentException("no prefix is given; use withReadLease(true) for all keys");
            }
            return new Update(id, peerAddress, clientAddress, region, priority, Optional.of(true), prefixes);
        }
    }

    private static void checkId(int id) {
        if (id < 0 || id > 9999) {
            throw new IllegalArgumentException(id + " is not a node ID; an ID is a number from 0 to 9999");
        }
    }

    private static void checkAddress(String kind, String address) {
        int port;
        try {
            port = HostPort.parse(address).port();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the " + kind + " address " + e.getMessage(), e);
        }
        if (port == 0) {
            throw new IllegalArgumentException(
                    "the " + kind + " address \"" + address + "\" has port 0; use a port from 1 to 65535");
        }
    }
}
