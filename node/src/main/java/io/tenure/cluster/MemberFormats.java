package io.tenure.cluster;

import io.tenure.stage.Wakeable;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** The highest storage format that each member allows. The network thread updates it; any thread may read it. */
public final class MemberFormats {
    private final int own;
    private final Wakeable changed;

    /** The map is replaced, never modified. */
    private volatile Map<Integer, Integer> ofPeers;

    /** Starts with the persisted formats of the peers. {@code changed} is woken when they must be saved again. */
    public MemberFormats(int own, Map<Integer, Integer> noted, Wakeable changed) {
        this.own = own;
        this.ofPeers = noted;
        this.changed = changed;
    }

    /** Returns the highest format that this node's settings allow. */
    public int own() {
        return own;
    }

    /** Returns each peer's format from its latest handshake. Peers that have never connected are missing. */
    public Map<Integer, Integer> ofPeers() {
        return ofPeers;
    }

    /** Records the format of an admitted peer. A peer that declares none supports format 1. */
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
