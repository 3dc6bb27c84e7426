package io.tenure.cluster;

import io.tenure.protocol.HostPort;
import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import io.tenure.raft.MemberView;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The cluster as this node describes it to clients. It follows the members that the core publishes. Any thread may read
 * it.
 */
public final class ClusterView {
    private record Addresses(Configuration of, SortedMap<Integer, HostPort> byId) {}

    private final String clusterId;
    private final int nodeId;
    private final Supplier<MemberView> members;
    private final LongSupplier foundingId;
    private final BooleanSupplier hasOldPeer;
    private volatile Addresses addresses = new Addresses(null, null);

    public ClusterView(String clusterId, int nodeId, Supplier<MemberView> members) {
        this(clusterId, nodeId, members, () -> 0, () -> false);
    }

    public ClusterView(
            String clusterId,
            int nodeId,
            Supplier<MemberView> members,
            LongSupplier foundingId,
            BooleanSupplier hasOldPeer) {
        this.hasOldPeer = hasOldPeer;
        this.foundingId = foundingId;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.members = members;
    }

    /** Creates a view of a fixed set of voters with these client addresses. */
    public ClusterView(String clusterId, int nodeId, SortedMap<Integer, HostPort> clientAddresses) {
        this(clusterId, nodeId, fixed(clientAddresses));
    }

    private static Supplier<MemberView> fixed(SortedMap<Integer, HostPort> clientAddresses) {
        MemberView view = MemberView.of(Configuration.founding(clientAddresses.entrySet().stream()
                .map(each -> new Member(
                        each.getKey(), Member.Role.VOTER, "", each.getValue().toString(), "", 0, 0, false))
                .toList()));
        return () -> view;
    }

    public String clusterId() {
        return clusterId;
    }

    /** Returns the random ID of the cluster's founding, or 0 if this node knows none. */
    public long foundingId() {
        return foundingId.getAsLong();
    }

    /** Returns the ID to put into HTTP sessions and positions, or 0 if a member of version 0.11.0 would refuse them. */
    public long foundingIdToIssue() {
        return hasOldPeer.getAsBoolean() ? 0 : foundingId();
    }

    public int nodeId() {
        return nodeId;
    }

    public MemberView members() {
        return members.get();
    }

    public boolean isRemoved() {
        return members().isRemoved();
    }

    /** Whether a member advertises this address. It counts until its removal is committed, because it may lead. */
    public boolean hasClientAddress(String address) {
        return advertising(address).findAny().isPresent();
    }

    /** Like {@link #hasClientAddress}, for one member. */
    public boolean isClientAddressOf(int member, String address) {
        return advertising(address).anyMatch(each -> each.id() == member);
    }

    private Stream<Member> advertising(String address) {
        MemberView view = members();
        return Stream.of(view.current(), view.committed())
                .flatMap(configuration -> configuration.members().stream())
                .filter(member -> member.clientAddress().equals(address));
    }

    /**
     * The advertised client addresses of voters and learners. The instance changes only when the configuration does.
     */
    public SortedMap<Integer, HostPort> clientAddresses() {
        Configuration current = members().current();
        Addresses last = addresses;
        if (!current.equals(last.of)) {
            SortedMap<Integer, HostPort> byId = new TreeMap<>();
            current.members().stream()
                    .filter(member -> !member.clientAddress().isEmpty())
                    .forEach(member -> byId.put(member.id(), HostPort.parse(member.clientAddress())));
            last = new Addresses(current, Collections.unmodifiableSortedMap(byId));
            addresses = last;
        }
        return last.byId;
    }
}
