package io.tenure.cluster;

import io.tenure.stage.Wakeable;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** The highest storage format that each member allows. The network thread updates it; any thread may read it. */
public final class MemberFormats {
    private final int own;
    private final Wakeable changed;

    /** Never changed, but replaced. */
    private volatile Map<Integer, Integer> ofPeers;

    /** Starts with the persisted formats of the peers. {@code changed} is woken when they must be saved again. */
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
        replace(next);
    }

    void forget(IntPredicate isRemoved) {
        Map<Integer, Integer> next = new TreeMap<>(ofPeers);
        next.keySet().removeIf(isRemoved::test);
        replace(next);
    }

    private void replace(Map<Integer, Integer> next) {
        if (!next.equals(ofPeers)) {
            ofPeers = next;
            changed.wake();
        }
    }
}
