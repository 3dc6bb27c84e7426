package io.tenure.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.PeerRefusal;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerProcessesTest {
    /** A node that has lost its metadata reports zero for its incarnation, boot count and boot ID. */
    private static final KnownPeer REPAIRING = new KnownPeer(2, 0, 0, 0);

    private final KnownPeers known = new KnownPeers(List.of(), changed -> {});
    private final PeerProcesses processes = known.processes();

    @Test
    void aPeerThatRepairsItselfTwiceIsNotMistakenForADuplicateProcess() {
        respond(new KnownPeer(2, 7, 1, 11));
        assertThat(connectWhileRepairing().kind()).isEqualTo(PeerRefusal.UNCONFIRMED_PROCESS);

        respond(new KnownPeer(2, 7, 2, 12));

        assertThat(connectWhileRepairing().kind()).isEqualTo(PeerRefusal.UNCONFIRMED_PROCESS);
    }

    @Test
    void aRepairingPeerIsRefusedWhileAnotherProcessRespondsUnderItsNodeId() {
        KnownPeer member = new KnownPeer(2, 7, 1, 11);
        respond(member);
        assertThat(connectWhileRepairing().kind()).isEqualTo(PeerRefusal.UNCONFIRMED_PROCESS);

        respond(member);

        assertThat(connectWhileRepairing().reason()).startsWith("another process is already running as node 2");
    }

    private void respond(KnownPeer process) {
        processes.onResponse(process, false, known.revision());
    }

    private Objection connectWhileRepairing() {
        return processes.admit(REPAIRING, false, known.revision());
    }
}
