package io.tenure.cluster;

import io.tenure.stage.Wakeable;
import java.util.Map;
import java.util.TreeMap;

/** To which format of log and snapshots each member allows a switch. The network thread tells, any thread asks. */
public final class MemberFormats {
    private final int own;
    private final Wakeable changed;

    /** Never changed, but replaced. */
    private volatile Map<Integer, Integer> ofPeers;

    /** Begins with what an earlier life has noted of the peers; {@code changed} rings when that is to be noted anew. */
    public MemberFormats(int own, Map<Integer, Integer> noted, Wakeable changed) {
        this.own = own;
        this.ofPeers = noted;
        this.changed = changed;
    }

    /** By this node's settings. */
    public int own() {
        return own;
    }

    /** By node, as of its latest handshake; without those that were never heard. */
    public Map<Integer, Integer> ofPeers() {
        return ofPeers;
    }

    /** A peer was let in; one that tells no format knows the first. */
    public void onHandshake(int peer, int told) {
        Map<Integer, Integer> next = new TreeMap<>(ofPeers);
        next.put(peer, Math.max(1, told));
        if (!next.equals(ofPeers)) {
            ofPeers = next;
            changed.wake();
        }
    }
}
