package io.tenure.cluster;

import io.tenure.protocol.proto.PeerRefusal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * Tells a member from a process that runs on a copy of its data directory. Their handshakes look like those before and
 * after a restart, so the member is the process that responds when this node connects to the member's address. Confined
 * to the network thread.
 */
public final class PeerProcesses {
    /**
     * The most unconfirmed processes that are remembered. Forgetting a process only costs an extra connection when it
     * returns.
     */
    private static final int SIGHTINGS_MAX = 256;

    /** {@code dialedAt} is the update counter of {@code KnownPeers} when the connection was begun. */
    private record Response(KnownPeer process, int dialedAt, boolean isAcceptable) {}

    private record Claim(KnownPeer process, int handshakes) {}

    private final KnownPeers known;

    /** The response to the latest connection to each peer, if there was one. */
    private final Map<Integer, Response> responses = new HashMap<>();

    /** The update counter of {@code KnownPeers} when each unconfirmed process first connected, oldest first. */
    private final Map<KnownPeer, Integer> sightings = new LinkedHashMap<>();

    /** By peer, the latest process that has stated an unknown address since the peer last responded. */
    private final Map<Integer, Claim> claims = new HashMap<>();

    private IntConsumer dial = peer -> {};

    PeerProcesses(KnownPeers known) {
        this.known = known;
    }

    /**
     * {@code listener} must make a new connection to the peer, even if one is established: the existing connection may
     * be dead.
     */
    public void onUnconfirmed(IntConsumer listener) {
        dial = listener;
    }

    /**
     * Records that the process has responded at its member's address, to a connection that was begun at
     * {@code revisionBefore}.
     */
    public void onResponse(KnownPeer process, boolean isRejoining, int revisionBefore) {
        Objection objection = known.objectionTo(process, isRejoining, revisionBefore);
        Response earlier = responses.put(process.id(), new Response(process, revisionBefore, objection == null));
        if (earlier == null || !earlier.process().equals(process)) {
            // Forget earlier repair runs. All have boot ID 0, so the member's next repair would look like a concurrent
            // clone.
            sightings.keySet().removeIf(seen -> seen.id() == process.id() && seen.bootId() == 0);
        }
        claims.remove(process.id());
        known.banIfOld(process, objection);
    }

    /** The peer has not responded to a connection. */
    public void onNoResponse(int peer) {
        responses.remove(peer);
    }

    /** Whether an acceptable process responded to the latest connection to the peer. */
    public boolean responds(int peer) {
        return responses.containsKey(peer) && responses.get(peer).isAcceptable();
    }

    /** This node connects only to these peers from now on. */
    void retain(Set<Integer> peers) {
        responses.keySet().retainAll(peers);
        claims.keySet().retainAll(peers);
    }

    /** Returns how often in a row this process has connected, including now, while its member did not respond. */
    int countHandshake(KnownPeer process) {
        Claim last = claims.get(process.id());
        int handshakes = last != null && last.process().equals(process) ? last.handshakes() + 1 : 1;
        claims.put(process.id(), new Claim(process, handshakes));
        return handshakes;
    }

    /**
     * Why a process that has connected must be refused, or null. Only the member's own process changes what is recorded
     * of its boots.
     */
    public Objection admit(KnownPeer process, boolean isRejoining, int revisionBefore) {
        Response response = responses.get(process.id());
        Objection objection = known.objectionTo(process, isRejoining, revisionBefore);
        boolean isConfirmed = known.isRecorded(process)
                || (response != null && response.process().equals(process));
        if (isConfirmed) {
            String reason = known.admit(process, isRejoining, revisionBefore);
            return objection != null || reason == null ? objection : Objection.of(reason);
        }
        if (!responds(process.id())) {
            return admitWithoutRival(process, isRejoining, objection);
        }
        // Only a response to a later connection proves that two processes run. An earlier response may predate a
        // restart.
        boolean bothAreRunning = response.dialedAt() >= firstSeenAt(process);
        return bothAreRunning ? objectionToSecond(process, response.process()) : confirm(process);
    }

    private Objection admitWithoutRival(KnownPeer process, boolean isRejoining, Objection objection) {
        if (objection == null && process.bootId() == 0 && !isRejoining) {
            known.noteDirectory(process);
            return null; // Admit a process that only repairs its files: it neither votes nor acknowledges.
        }
        Objection unconfirmed = confirm(process);
        if (objection == null) {
            return unconfirmed;
        }
        // Only an outdated directory makes the peer quarantine itself. A peer with a different directory ID may be a
        // healthy node of another cluster with the same name, so it is just refused.
        return objection.kind() == PeerRefusal.OLD_DIRECTORY ? objection : Objection.of(objection.reason());
    }

    private int firstSeenAt(KnownPeer process) {
        int revision = sightings.computeIfAbsent(process, _ -> known.nextRevision());
        if (sightings.size() > SIGHTINGS_MAX) {
            sightings.remove(sightings.keySet().iterator().next());
        }
        return revision;
    }

    private Objection confirm(KnownPeer process) {
        dial.accept(process.id());
        return new Objection(
                PeerRefusal.UNCONFIRMED_PROCESS,
                "this process of node " + process.id()
                        + " will be accepted once it has responded at that member's peer address");
    }

    /**
     * Refuses a second process that claims a member's ID. A process that repairs its files is not declared a duplicate,
     * because it has no boot ID to tell it from a later repair by the member itself.
     */
    private static Objection objectionToSecond(KnownPeer second, KnownPeer first) {
        String reason =
                "another process is already running as node " + second.id() + ", and responds at its peer address";
        return second.incarnation() == first.incarnation() && second.bootId() != 0
                ? new Objection(PeerRefusal.DUPLICATE_PROCESS, reason)
                : Objection.of(reason);
    }
}
