package io.tenure.replica.members;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.MemberJoin;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.PrefixText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Works out which configuration a client's request asks for. It is pure, and knows nothing of the health of members.
 */
final class ChangePlan {
    /** The fewest voters that tolerate a failure. Shrinking below this number needs the operator's confirmation. */
    private static final int SAFE_VOTERS_MIN = 3;

    /** The change is not possible with the current members or settings. The message is a sentence for the operator. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;

        RefusedException(String reason) {
            super(reason);
        }
    }

    private final Configuration current;
    private final MembersRequest request;
    private final BiPredicate<Member, String> hasLeft;
    private final SortedMap<Integer, Member> members = new TreeMap<>();

    private ChangePlan(Configuration current, MembersRequest request, BiPredicate<Member, String> hasLeft) {
        this.hasLeft = hasLeft;
        this.current = current;
        this.request = request;
        current.members().forEach(member -> members.put(member.id(), member));
    }

    static boolean isChange(MembersRequest request) {
        return request.hasJoin() || request.hasUpdate() || request.getAddCount() + request.getRemoveCount() > 0;
    }

    /**
     * The configuration that the request wants after {@code current}, or empty if the change is complete.
     * {@code current} must not be joint.
     *
     * @param hasLeft whether a member no longer uses one of its addresses, so that an update may give it to another
     *     member
     */
    static Optional<Configuration> next(
            Configuration current, MembersRequest request, BiPredicate<Member, String> hasLeft)
            throws RefusedException {
        return new ChangePlan(current, request, hasLeft).plan();
    }

    /** The configuration in which these members hold read leases, and no others. */
    static Configuration withHolders(Configuration current, Map<Integer, KeyPrefixes> holders) throws RefusedException {
        return validated(current.withMembers(current.members().stream()
                .map(member -> holders.containsKey(member.id())
                        ? member.withReadLease(holders.get(member.id()))
                        : member.withReadLease(false))
                .toList()));
    }

    private static Configuration validated(Configuration next) throws RefusedException {
        for (Member member : next.members()) {
            requireValid(member);
        }
        require(
                ConfigurationText.fits(next),
                "the list of members would be too long; give the read leases fewer or shorter prefixes");
        return next;
    }

    /** Returns {@code wanted}, or the step before it: a read lease is switched off before it covers other keys. */
    static Configuration stepToward(Configuration current, Configuration wanted) {
        return wanted.withMembers(wanted.members().stream()
                .map(member -> current.has(member.id()) && member.holdsOtherKeysThan(current.member(member.id()))
                        ? member.withReadLease(false)
                        : member)
                .toList());
    }

    /** The member that has joined with this data directory. */
    static Optional<Member> joined(Configuration configuration, MemberJoin join) {
        return configuration.members().stream()
                .filter(member -> member.incarnation() == join.getIncarnation())
                .findAny();
    }

    private Optional<Configuration> plan() throws RefusedException {
        boolean changesVoters = request.getAddCount() > 0 || (request.getRemoveCount() > 0 && !request.hasJoin());
        if (Stream.of(request.hasJoin(), request.hasUpdate(), changesVoters)
                        .filter(asked -> asked)
                        .count()
                > 1) {
            throw new RefusedException(
                    "a request can join a node, update one, or add and remove nodes, but only one of these");
        }
        for (int id : request.getRemoveList()) {
            require(current.has(id) || current.hasRemoved(id), notMember(id));
        }
        if (request.hasJoin()) {
            join(request.getJoin());
        } else if (request.hasUpdate()) {
            update(request.getUpdate());
        } else {
            addAndRemove();
        }
        if (List.copyOf(members.values()).equals(current.members())) {
            return Optional.empty();
        }
        return Optional.of(validated(current.withMembers(members.values())));
    }

    private void join(MemberJoin join) throws RefusedException {
        require(join.getIncarnation() != 0, "a node that joins must name its data directory's incarnation");
        if (joined(current, join).isPresent()) {
            return;
        }
        int id = join.hasNodeId() ? join.getNodeId() : current.nextId();
        require(
                id >= current.nextId(),
                "node ID " + id + " is not above all earlier IDs, and IDs are never reused. Set nodeId to "
                        + current.nextId()
                        + " or higher, or leave it out"
                        + (current.has(id)
                                ? ". To take the place of node " + id + ", also pass --replaces " + id
                                : ""));
        require(
                id <= Configuration.NODE_ID_MAX,
                "node ID " + id + " is above the limit of " + Configuration.NODE_ID_MAX);
        require(
                members.size() < Configuration.MEMBERS_MAX,
                "the cluster has " + members.size() + " members, which is the limit; remove one first");
        require(
                join.getFormatAllowed() >= Format.LATEST,
                "the new node runs an older version. Start it with the cluster's version");
        Member learner = new Member(
                id,
                Member.Role.LEARNER,
                join.getPeerAddress(),
                join.getClientAddress(),
                join.getRegion(),
                join.getPriority(),
                join.getIncarnation(),
                false);
        requireOwnAddresses(learner, "; to take its place, pass --replaces ");
        members.put(id, learner);
    }

    private void update(MemberUpdate update) throws RefusedException {
        Member old = current.member(update.getNodeId());
        require(old != null, notMember(update.getNodeId()));

        Member updated = new Member(
                old.id(),
                old.role(),
                update.hasPeerAddress() ? update.getPeerAddress() : old.peerAddress(),
                update.hasClientAddress() ? update.getClientAddress() : old.clientAddress(),
                update.hasRegion() ? update.getRegion() : old.region(),
                update.hasPriority() ? update.getPriority() : old.priority(),
                old.incarnation(),
                old.holdsReadLease(),
                old.readLeasePrefixes());
        if (update.hasPeerAddress() || update.hasClientAddress()) {
            requireOwnAddresses(
                    updated,
                    "; if the nodes exchange addresses, restart them with the new ones first. Otherwise, first give an unused address to node ");
        }
        members.put(old.id(), withReadLease(updated, update));
    }

    private static Member withReadLease(Member member, MemberUpdate update) throws RefusedException {
        List<ByteString> prefixes = update.getReadLeasePrefixesList();
        if (prefixes.isEmpty()) {
            return update.hasReadLease() ? member.withReadLease(update.getReadLease()) : member;
        }
        require(!update.hasReadLease(), "an update can set the read lease or its prefixes, but not both");
        require(prefixes.stream().allMatch(ByteString::isValidUtf8), "a prefix of a read lease must be UTF-8 text");
        try {
            return member.withReadLease(PrefixText.parse(
                    prefixes.stream().map(ByteString::toStringUtf8).toList()));
        } catch (IllegalArgumentException e) {
            throw new RefusedException(e.getMessage());
        }
    }

    private void addAndRemove() throws RefusedException {
        for (int id : request.getAddList()) {
            require(current.has(id), notMember(id) + ". A new node must first be started with \"tenure join\"");
            require(!request.getRemoveList().contains(id), "node " + id + " cannot be both added and removed");
            if (!current.isVoter(id)) {
                requireOwnAddresses(current.member(id), "; use \"kv members replace\" to remove node ");
                members.put(id, current.member(id).as(Member.Role.INCOMING));
            }
        }
        // A member is replaced atomically. So if the new node votes and the old node remains, this cannot be a retry.
        boolean addsNobody =
                request.getAddCount() > 0 && request.getAddList().stream().allMatch(current::isVoter);
        for (int id : request.getRemoveList()) {
            require(
                    !addsNobody || !current.has(id),
                    "node " + request.getAddList().stream().findFirst().orElse(id)
                            + " is a voter already, so it cannot replace node " + id
                            + ". Name the old member first and the learner second, or use \"kv members remove\"");
            members.computeIfPresent(id, (key, member) -> member.votes() ? member.as(Member.Role.OUTGOING) : null);
        }
        passOnPlacement();
        passOnReadLeases();
        long voters = members.values().stream().filter(Member::isInNewHalf).count();
        require(voters > 0, "the last voter cannot be removed; add another first");
        require(
                voters >= Math.min(SAFE_VOTERS_MIN, current.voters().size()) || request.getAllowFewVoters(),
                "this leaves " + (voters == 1 ? "one voter" : "two voters")
                        + ", and the cluster then stops if any voter fails. To do it anyway, confirm with --yes");
    }

    /**
     * Gives each new voter the region and the priority of one member that it replaces, unless it has its own. Members
     * of the same region are paired first, and voters before learners, which may be the remains of a failed attempt.
     */
    private void passOnPlacement() {
        List<Member> replaced = new ArrayList<>(current.members());
        replaced.removeIf(member -> !request.getRemoveList().contains(member.id()));
        replaced.sort(Comparator.comparing(member -> !member.votes()));
        List<Member> heirs = new ArrayList<>(members.values());
        heirs.removeIf(member -> member.role() != Member.Role.INCOMING);
        pair(
                replaced,
                heirs,
                (old, heir) -> !heir.region().isEmpty() && heir.region().equals(old.region()));
        pair(replaced, heirs, (_, _) -> true);
    }

    /** Lets the heirs inherit from the first member that matches, and removes each such pair from the lists. */
    private void pair(List<Member> replaced, List<Member> heirs, BiPredicate<Member, Member> matches) {
        for (Member heir : List.copyOf(heirs)) {
            replaced.stream().filter(old -> matches.test(old, heir)).findFirst().ifPresent(old -> {
                String region = heir.region().isEmpty() ? old.region() : heir.region();
                members.put(
                        heir.id(), heir.withPlacement(region, heir.priority() == 0 ? old.priority() : heir.priority()));
                replaced.remove(old);
                heirs.remove(heir);
            });
        }
    }

    /** Moves the read lease of each replaced member to a new voter, in the same region if there is one. */
    private void passOnReadLeases() {
        for (int id : current.idsOf(
                member -> member.holdsReadLease() && request.getRemoveList().contains(member.id()))) {
            String region = current.member(id).region();
            members.values().stream()
                    .filter(member -> member.role() == Member.Role.INCOMING && !member.holdsReadLease())
                    .max(Comparator.comparing(member -> member.region().equals(region)))
                    .ifPresent(heir -> members.put(
                            heir.id(), heir.withReadLease(current.member(id).readLeasePrefixes())));
        }
    }

    /**
     * Refuses an address that another member has, unless that member is being removed or has moved. Its ID is appended
     * to {@code advice}.
     */
    private void requireOwnAddresses(Member member, String advice) throws RefusedException {
        require(
                !member.peerAddress().equals(member.clientAddress()),
                "the peer address and the client address must differ");
        for (Member other : current.members()) {
            boolean stays =
                    other.id() != member.id() && !request.getRemoveList().contains(other.id());
            // Handshakes show only that a peer address has moved, so assume that the client address moved with it.
            boolean takesOver =
                    member.peerAddress().equals(other.peerAddress()) && hasLeft.test(other, other.peerAddress());
            for (String address : List.of(member.peerAddress(), member.clientAddress())) {
                boolean isShared = address.equals(other.peerAddress()) || address.equals(other.clientAddress());
                require(
                        !(stays && isShared) || (request.hasUpdate() && (takesOver || hasLeft.test(other, address))),
                        "node " + other.id() + " already has the address " + address + advice + other.id());
            }
        }
    }

    /**
     * Refuses a member that a {@code MEMBERS} entry cannot hold. This can hit a founding member, because settings are
     * checked less strictly.
     */
    private static void requireValid(Member member) throws RefusedException {
        for (String address : List.of(member.peerAddress(), member.clientAddress())) {
            require(
                    ConfigurationText.isAddress(address),
                    "\"" + address + "\" of node " + member.id()
                            + " is not a valid address; write host:port, with a host that other machines can reach");
        }
        require(
                member.region().isEmpty()
                        || ConfigurationText.REGION.matcher(member.region()).matches(),
                "\"" + member.region()
                        + "\" is not a valid region; use 1 to 64 letters, digits, dots, dashes and underscores");
        require(
                member.priority() >= 0 && member.priority() <= ConfigurationText.PRIORITY_MAX,
                "priority " + member.priority() + " is not in 0.." + ConfigurationText.PRIORITY_MAX);
    }

    private String notMember(int id) {
        return "node " + id + (current.hasRemoved(id) ? " has been removed" : " is not a member") + "; the members are "
                + current.ids();
    }

    private static void require(boolean condition, String reason) throws RefusedException {
        if (!condition) {
            throw new RefusedException(reason);
        }
    }
}
