package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.KnownPeer;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerRefusal;
import io.tenure.raft.Configuration;
import io.tenure.raft.EntryId;
import io.tenure.raft.Member;
import io.tenure.raft.MemberView;
import io.tenure.storage.entry.Format;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Tests which peers node 2 admits once the members have changed. The cluster was founded by nodes 0, 1 and 2, and node
 * 3 has replaced node 1.
 */
final class PeerAdmissionTest {
    private static final long UID = 77;
    private static final Configuration FOUNDING = Configuration.ofVoters(List.of(0, 1, 2));
    private static final Configuration CHANGED = FOUNDING.withMembers(List.of(voter(0), voter(2), voter(3)))
            .withClusterUid(UID)
            .at(new EntryId(9, 1));

    private static Member voter(int id) {
        return new Member(id, Member.Role.VOTER, "log" + id + ":1", "log" + id + ":2", "", 0, 0, false);
    }

    private static Membership node(int id, MemberView view) {
        Membership membership = new Membership(
                new NodeIdentity("test", id, 100 + id, 1, 1, false),
                new TreeMap<>(Map.of(0, new HostPort("settings0", 1))),
                new KnownPeers(List.of(), peers -> {}),
                List.of(0, 1, 2),
                "a test");
        membership.follow(view);
        return membership;
    }

    private static Hello hello(Membership from) {
        return from.addTo(Hello.newBuilder())
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.PEER)
                .setClusterId("test")
                .setNodeId(from.self().nodeId())
                .setIncarnation(from.self().incarnation())
                .setTargetNodeId(2)
                .setFormatRead(Format.LATEST)
                .build();
    }

    private static HelloReply connect(Membership from, Membership to) {
        return new HandshakeValidator(to.self())
                .validatePeer(hello(from), to, to.known().revision());
    }

    @Test
    void anUnknownNodeWithANewerConfigurationIsAdmittedAndDialed() {
        Membership stale = node(2, MemberView.of(FOUNDING));
        Membership stranger = node(3, MemberView.of(CHANGED));
        assertThat(connect(stranger, stale).getAccepted()).isTrue();
        stale.onAdmitted(hello(stranger));
        assertThat(stale.peers()).contains(3);
        assertThat(stale.addressesOf(3)).containsExactly(new HostPort("log3", 1));
    }

    @Test
    void aMemberThatHasMovedMeanwhileIsDialedAtTheAddressThatItStates() {
        Member moved = new Member(3, Member.Role.VOTER, "moved:1", "moved:2", "", 0, 0, false);
        MemberView newer = MemberView.of(
                CHANGED.withMembers(List.of(voter(0), voter(2), moved)).at(new EntryId(20, 1)));
        Membership stale = node(2, MemberView.of(CHANGED));
        stale.onAdmitted(hello(node(3, newer)));
        stale.follow(MemberView.of(CHANGED));
        assertThat(stale.addressesOf(3)).containsExactly(new HostPort("log3", 1), new HostPort("moved", 1));
        stale.follow(newer);
        assertThat(stale.addressesOf(3)).containsExactly(new HostPort("moved", 1));
    }

    @Test
    void aMemberWithAWrongAddressInTheLogIsDialedAtTheOneInItsOwnSettings() {
        Membership membership = node(2, MemberView.of(CHANGED));
        membership.onAdmitted(hello(node(3, MemberView.of(CHANGED))).toBuilder()
                .setPeerAddress("real:1")
                .build());
        assertThat(membership.addressesOf(3)).containsExactly(new HostPort("log3", 1), new HostPort("real", 1));
    }

    @Test
    void aCloneAtItsOwnAddressIsNotDialedWhileTheOriginalIsBrieflyUnreachable() {
        Membership membership = node(2, MemberView.of(CHANGED));
        KnownPeer original = new KnownPeer(3, 103, 1, 1);
        membership.known().admit(original, false);

        for (int attempt = 1; attempt < Membership.HANDSHAKES_BEFORE_MOVE; attempt++) {
            assertThat(secondBootConnects("clone:1", membership)).isEqualTo(PeerRefusal.UNCONFIRMED_PROCESS);
            assertThat(membership.addressesOf(3)).containsExactly(new HostPort("log3", 1));
        }
        membership
                .known()
                .processes()
                .onResponse(original, false, membership.known().revision());
        assertThat(secondBootConnects("clone:1", membership)).isEqualTo(PeerRefusal.UNCONFIRMED_PROCESS);
        membership
                .known()
                .processes()
                .onResponse(original, false, membership.known().revision());

        assertThat(secondBootConnects("clone:1", membership)).isEqualTo(PeerRefusal.DUPLICATE_PROCESS);
        assertThat(membership.addressesOf(3)).containsExactly(new HostPort("log3", 1));
    }

    @Test
    void aMemberThatHasMovedWithoutAnUpdateIsDialedOnceItsOldAddressStaysSilent() {
        Membership membership = node(2, MemberView.of(CHANGED));

        for (int attempt = 0; attempt < Membership.HANDSHAKES_BEFORE_MOVE; attempt++) {
            secondBootConnects("moved:1", membership);
        }

        assertThat(membership.addressesOf(3)).contains(new HostPort("moved", 1));
    }

    @Test
    void aNewMemberAndAnExchangedAddressAreDialedAtOnce() {
        Membership stale = node(2, MemberView.of(FOUNDING));
        secondBootConnects("log3:1", stale);
        assertThat(stale.addressesOf(3)).containsExactly(new HostPort("log3", 1));

        Membership current = node(2, MemberView.of(CHANGED));
        secondBootConnects("log0:1", current);
        assertThat(current.addressesOf(3)).contains(new HostPort("log0", 1));
    }

    private static PeerRefusal secondBootConnects(String statedAddress, Membership to) {
        Hello hello = hello(node(3, MemberView.of(CHANGED))).toBuilder()
                .setBootCount(2)
                .setBootId(2)
                .setPeerAddress(statedAddress)
                .build();
        return new HandshakeValidator(to.self())
                .validatePeer(hello, to, to.known().revision())
                .getPeerRefusal();
    }

    @Test
    void anUnknownNodeWithoutANewerConfigurationIsRefused() {
        HelloReply reply = connect(node(7, MemberView.of(CHANGED)), node(2, MemberView.of(CHANGED)));
        assertThat(reply.getReason()).isEqualTo("node 7 is not a member; members are [0, 2, 3]");
        assertThat(reply.getRemoved()).isFalse();
    }

    @Test
    void aNodeLearnsOfItsRemovalOnlyFromACommittedConfiguration() {
        Membership removed = node(1, MemberView.of(FOUNDING));
        MemberView uncommitted = MemberView.of(CHANGED, FOUNDING, List.of(FOUNDING, CHANGED), false);
        assertThat(connect(removed, node(2, uncommitted)).getAccepted()).isTrue();
        assertThat(removed.provesRemoval(connect(removed, node(2, MemberView.of(CHANGED)))))
                .isTrue();
    }

    @Test
    void aDifferentClusterWithTheSameNameIsRefusedAndCannotDeclareANodeRemoved() {
        Membership namesake = node(2, MemberView.of(CHANGED));
        HelloReply reply = connect(node(1, MemberView.of(CHANGED.withClusterUid(UID + 1))), namesake);
        assertThat(reply.getReason()).contains("different clusters with the same clusterId");
        assertThat(reply.getRemoved()).isFalse();

        Membership withoutUid = node(1, MemberView.of(FOUNDING));
        withoutUid.known().admit(new KnownPeer(2, 555, 1, 1), false);
        assertThat(withoutUid.provesRemoval(connect(withoutUid, namesake)))
                .as("its own node 2 has another data directory")
                .isFalse();
    }

    @Test
    void theAddressInTheSettingsIsDialedFirst() {
        Membership membership = node(2, MemberView.of(CHANGED));
        assertThat(membership.peers()).containsExactly(0, 3);
        assertThat(membership.addressesOf(0)).containsExactly(new HostPort("settings0", 1), new HostPort("log0", 1));
    }
}
