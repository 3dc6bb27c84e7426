package io.tenure.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.PeerRefusal;
import io.tenure.storage.entry.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who is let in: not who comes with a wiped disk or a restored backup, unless it knows that. */
class KnownPeersTest {
    private static final String WAY_OUT = "run \"tenure rejoin --conf FILE\" there";

    private final List<List<KnownPeer>> noted = new ArrayList<>();
    private final List<Integer> shutOut = new ArrayList<>();
    private final KnownPeers known = new KnownPeers(List.of(), noted::add, Format.LATEST);

    @Test
    void everyNewStartIsNoted() {
        assertThat(admit(7, 1, 11)).isNull();
        assertThat(admit(7, 1, 11)).as("a reconnect").isNull();
        assertThat(admit(7, 3, 13)).isNull();
        assertThat(noted).containsExactly(List.of(new KnownPeer(2, 7, 1, 11)), List.of(new KnownPeer(2, 7, 3, 13)));
    }

    @Test
    void anotherFolderIsLetInOnlyIfItKnowsWhatItHasForgotten() {
        admit(7, 5, 11);
        KnownPeers restarted = new KnownPeers(noted.get(0), noted::add, Format.LATEST);
        assertThat(restarted.admit(new KnownPeer(2, 8, 1, 12), false))
                .startsWith(
                        "node 2 connected with a different data directory than before (incarnation 8, previously 7)")
                .contains(WAY_OUT);
        assertThat(restarted.admit(new KnownPeer(2, 8, 1, 12), true)).isNull();
        assertThat(restarted.admit(new KnownPeer(2, 8, 2, 14), false))
                .as("it has caught up")
                .isNull();
        assertThat(restarted.admit(new KnownPeer(2, 7, 6, 15), false))
                .as("the one before")
                .contains(WAY_OUT);
    }

    @Test
    void aBanByAnEarlierVersionDoesNotMakeThePeerLeaveTheCluster() {
        KnownPeers upgraded =
                new KnownPeers(List.of(new KnownPeer(2, 7, KnownPeer.SHUT_OUT, 0)), noted::add, Format.LATEST);
        KnownPeer peer = new KnownPeer(2, 7, 3, 13);
        assertThat(upgraded.admit(peer, false)).contains(WAY_OUT);
        assertThat(upgraded.objectionTo(peer, false, upgraded.revision()).kind())
                .isEqualTo(PeerRefusal.PEER_REFUSAL_UNSPECIFIED);
    }

    @Test
    void anOlderCopyIsRefusedForGood() {
        admit(7, 5, 11);
        assertThat(admit(7, 4, 12))
                .contains("connected with boot count 4, but had already reached 5", "old copy", WAY_OUT);
        assertThat(admit(7, 9, 13))
                .as("started until its count is large enough")
                .contains(WAY_OUT);
        assertThat(known.admit(new KnownPeer(2, 8, 1, 14), true)).isNull();
    }

    /** Two hellos may wait to be read while this process pauses, and be read in any order. */
    @Test
    void aHelloReadAfterThatOfTheNextStartHarmsNobody() {
        int revisionBefore = known.revision();
        admit(7, 5, 12);
        KnownPeer late = new KnownPeer(2, 7, 4, 11);
        String mayBeLate = "node 2 may have restarted since it sent this handshake";
        assertThat(known.admit(late, false, revisionBefore)).isEqualTo(mayBeLate);
        assertThat(known.admit(new KnownPeer(2, 6, 9, 10), true, revisionBefore))
                .as("of a folder that it has given up since")
                .isEqualTo(mayBeLate);
        assertThat(admit(7, 5, 12)).isNull();
        assertThat(known.admit(late, false, known.revision()))
                .as("said after that start")
                .contains("old copy", WAY_OUT);
    }

    @Test
    void newsOfAnotherPeerDoNotSaveAnOldCopy() {
        admit(7, 5, 12);
        int revisionBefore = known.revision();
        known.admit(new KnownPeer(3, 9, 1, 13), false);
        assertThat(known.admit(new KnownPeer(2, 7, 4, 11), false, revisionBefore))
                .contains("old copy", WAY_OUT);
    }

    /** A copy from the boot before the last counts as often as the folder it takes the place of. */
    @Test
    void aCopyWithTheSameBootCountIsRefused() {
        admit(7, 5, 11);
        assertThat(admit(7, 5, 12)).contains("connected with boot count 5, but had already reached 5", WAY_OUT);
    }

    /** Its start does not count until the files are repaired. */
    @Test
    void whoRepairsItsFilesIsLetInUnlessItsFolderIsOld() {
        admit(7, 5, 11);
        assertThat(admit(7, 5, 0)).isNull();
        assertThat(admit(7, 6, 12)).isNull();
        assertThat(admit(7, 5, 0)).contains("connected with boot count 5, but had already reached 6");
    }

    @Test
    void whoLostWhatItAcknowledgedIsShutOutUnlessItKnows() {
        known.onShutOut(shutOut::add);
        known.shutOut(2);
        admit(7, 5, 11);
        known.shutOut(2);
        assertThat(shutOut).containsExactly(2);
        assertThat(new KnownPeers(noted.get(noted.size() - 1), noted::add, Format.LATEST)
                        .admit(new KnownPeer(2, 7, 6, 12), false))
                .contains("has lost entries that it had acknowledged", WAY_OUT);
        known.admit(new KnownPeer(2, 8, 1, 13), true);
        known.shutOut(2);
        assertThat(shutOut).containsExactly(2);
        assertThat(known.admit(new KnownPeer(2, 8, 1, 13), true)).isNull();
    }

    private String admit(long incarnation, long bootCount, long bootId) {
        return known.admit(new KnownPeer(2, incarnation, bootCount, bootId), false);
    }

    @Test
    void onlyMembersThatWereRemovedLongAgoAreForgotten() {
        int last = KnownPeers.KEPT_MAX + 1;
        IntStream.rangeClosed(0, last).forEach(id -> known.admit(new KnownPeer(id, 7, 1, 1), false));
        known.forget(id -> id > 0);
        assertThat(noted.get(noted.size() - 1))
                .hasSize(KnownPeers.KEPT_MAX)
                .map(KnownPeer::id)
                .startsWith(0, 3);
        assertThat(known.admit(new KnownPeer(last, 8, 1, 1), false)).contains("a different data directory");
    }
}
