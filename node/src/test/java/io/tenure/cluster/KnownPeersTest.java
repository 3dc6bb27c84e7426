package io.tenure.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A peer with a wiped disk or an old copy of its data must be refused, unless it declares that it is rejoining. */
class KnownPeersTest {
    private static final String REJOIN_ADVICE = "run \"tenure rejoin --conf FILE\" there";

    private final List<List<KnownPeer>> persisted = new ArrayList<>();
    private final List<Integer> shutOut = new ArrayList<>();
    private final KnownPeers known = new KnownPeers(List.of(), persisted::add);

    @Test
    void eachRestartOfAPeerIsPersistedOnce() {
        assertThat(admit(7, 1, 11)).isNull();
        assertThat(admit(7, 1, 11)).as("a reconnect").isNull();
        assertThat(admit(7, 3, 13)).isNull();
        assertThat(persisted).containsExactly(List.of(new KnownPeer(2, 7, 1, 11)), List.of(new KnownPeer(2, 7, 3, 13)));
    }

    @Test
    void aPeerWithANewDataDirectoryIsAdmittedOnlyIfItIsRejoining() {
        admit(7, 5, 11);
        KnownPeers restarted = new KnownPeers(persisted.get(0), persisted::add);
        assertThat(restarted.admit(new KnownPeer(2, 8, 1, 12), false))
                .startsWith(
                        "node 2 connected with a different data directory than before (incarnation 8, previously 7)")
                .contains(REJOIN_ADVICE);
        assertThat(restarted.admit(new KnownPeer(2, 8, 1, 12), true)).isNull();
        assertThat(restarted.admit(new KnownPeer(2, 8, 2, 14), false))
                .as("it has caught up")
                .isNull();
        assertThat(restarted.admit(new KnownPeer(2, 7, 6, 15), false))
                .as("the previous data directory")
                .contains(REJOIN_ADVICE);
    }

    @Test
    void anOldCopyOfADataDirectoryIsRefusedPermanently() {
        admit(7, 5, 11);
        assertThat(admit(7, 4, 12))
                .contains("connected with boot count 4, but had already reached 5", "old copy", REJOIN_ADVICE);
        assertThat(admit(7, 9, 13))
                .as("restarted until its boot count is high enough")
                .contains(REJOIN_ADVICE);
        assertThat(known.admit(new KnownPeer(2, 8, 1, 14), true)).isNull();
    }

    /** Two handshakes may arrive while this process is paused, and then be read in either order. */
    @Test
    void aDelayedHandshakeFromAnEarlierBootDoesNotBanThePeer() {
        int revisionBefore = known.revision();
        admit(7, 5, 12);
        KnownPeer late = new KnownPeer(2, 7, 4, 11);
        String mayBeLate = "node 2 may have restarted since it sent this handshake";
        assertThat(known.admit(late, false, revisionBefore)).isEqualTo(mayBeLate);
        assertThat(known.admit(new KnownPeer(2, 6, 9, 10), true, revisionBefore))
                .as("a handshake from the previous data directory")
                .isEqualTo(mayBeLate);
        assertThat(admit(7, 5, 12)).isNull();
        assertThat(known.admit(late, false, known.revision()))
                .as("a handshake sent after the newer boot")
                .contains("old copy", REJOIN_ADVICE);
    }

    @Test
    void anOldCopyOfADataDirectoryIsRefusedEvenIfAnotherPeerConnectedMeanwhile() {
        admit(7, 5, 12);
        int revisionBefore = known.revision();
        known.admit(new KnownPeer(3, 9, 1, 13), false);
        assertThat(known.admit(new KnownPeer(2, 7, 4, 11), false, revisionBefore))
                .contains("old copy", REJOIN_ADVICE);
    }

    /** A copy that was made before the last boot starts with the same boot count as the directory that it replaces. */
    @Test
    void aCopiedDataDirectoryWithTheSameBootCountIsRefused() {
        admit(7, 5, 11);
        assertThat(admit(7, 5, 12)).contains("connected with boot count 5, but had already reached 5", REJOIN_ADVICE);
    }

    /** A node does not increment its boot count until its files are repaired. */
    @Test
    void aRepairingPeerIsAdmittedUnlessItsDataDirectoryIsOld() {
        admit(7, 5, 11);
        assertThat(admit(7, 5, 0)).isNull();
        assertThat(admit(7, 6, 12)).isNull();
        assertThat(admit(7, 5, 0)).contains("connected with boot count 5, but had already reached 6");
    }

    @Test
    void aPeerThatLostAcknowledgedEntriesIsBannedUntilItRejoins() {
        known.onShutOut(shutOut::add);
        known.shutOut(2);
        admit(7, 5, 11);
        known.shutOut(2);
        assertThat(shutOut).containsExactly(2);
        assertThat(new KnownPeers(persisted.get(persisted.size() - 1), persisted::add)
                        .admit(new KnownPeer(2, 7, 6, 12), false))
                .contains("has lost entries that it had acknowledged", REJOIN_ADVICE);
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
        assertThat(persisted.get(persisted.size() - 1))
                .hasSize(KnownPeers.KEPT_MAX)
                .map(KnownPeer::id)
                .startsWith(0, 3);
        assertThat(known.admit(new KnownPeer(last, 8, 1, 1), false)).contains("a different data directory");
    }
}
