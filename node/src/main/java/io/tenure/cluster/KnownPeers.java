package io.tenure.cluster;

import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.PeerRecord;
import io.tenure.protocol.proto.PeerRefusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks each peer's last known data directory and boot. A member that returns with another directory, or an older copy
 * of its own, has lost votes and promises that it gave (docs/internals/lease.md, 7.2). It is admitted only if it
 * declares that it is rejoining. Confined to the network thread.
 */
public final class KnownPeers {
    private static final String WAY_OUT =
            "it has lost its votes, lease promises and acknowledged writes. To recover: stop"
                    + " that node and check that its disk is mounted. If its own data directory is"
                    + " gone or was replaced by a copy, run \"tenure rejoin --conf FILE\" there. Then start it again";

    private static final String OLD_COPY = " its data directory was restored from an old copy, so " + WAY_OUT;

    /** The limit on peer records, which is far above the size of any cluster. */
    static final int KEPT_MAX = 100;

    private final SortedMap<Integer, KnownPeer> known = new TreeMap<>();
    /** The peers whose last handshake declared that they are rejoining after a loss of data. */
    private final Set<Integer> rejoining = new HashSet<>();

    private final Map<Integer, Hello> stated = new ConcurrentHashMap<>();
    private final Quarantine quarantine;
    private final PeerProcesses processes = new PeerProcesses(this);
    private final Consumer<List<KnownPeer>> changed;
    private final Supplier<List<KnownPeer>> noted;
    private final List<IntConsumer> shutOut = new ArrayList<>();
    private BooleanSupplier acceptsOtherDirectories = () -> false;
    private LongSupplier foundingId = () -> 0;

    /** A counter of updates to the records. The map below has its value at each peer's last update. */
    private int revision;

    private final Map<Integer, Integer> revisions = new HashMap<>();

    /** Starts from the persisted records, and treats each update as durable at once. */
    public KnownPeers(List<KnownPeer> remembered, Consumer<List<KnownPeer>> changed) {
        this(remembered, changed, new Quarantine(Optional.empty(), () -> false, () -> {}));
    }

    /** Like the constructor above, for a node that records its own quarantine. */
    public KnownPeers(List<KnownPeer> remembered, Consumer<List<KnownPeer>> changed, Quarantine quarantine) {
        this.quarantine = quarantine;
        remembered.forEach(peer -> known.put(peer.id(), peer));
        this.changed = changed;
        this.noted = () -> List.copyOf(known.values());
    }

    /**
     * Starts from the persisted records.
     *
     * @param changed receives all records, ordered by ID, after each change, and must persist them
     * @param noted supplies the records that are durable
     */
    public KnownPeers(
            List<KnownPeer> remembered,
            Consumer<List<KnownPeer>> changed,
            Supplier<List<KnownPeer>> noted,
            Quarantine quarantine) {
        this.quarantine = quarantine;
        remembered.forEach(peer -> known.put(peer.id(), peer));
        this.changed = changed;
        this.noted = noted;
    }

    /**
     * While the condition holds, a peer may return with another data directory. It is for a node that waits without
     * data: its peers may have started without their disks too, and its refusal would quarantine their real data.
     */
    public void acceptOtherDirectoriesWhile(BooleanSupplier condition) {
        acceptsOtherDirectories = condition;
    }

    /** Sets the source of this node's founding ID. Call it before any port opens. */
    public void belongTo(LongSupplier founding) {
        foundingId = founding;
    }

    /** The founding ID that peers must have if they have one, or 0 if this node knows none. */
    long foundingId() {
        return foundingId.getAsLong();
    }

    public Quarantine quarantine() {
        return quarantine;
    }

    /** The peer address that a member stated when it was last admitted, or the empty string. Any thread. */
    public String statedAddress(int peer) {
        return handshakeOf(peer).getPeerAddress();
    }

    /** The handshake with which a member was last admitted, or an empty one. Any thread. */
    public Hello handshakeOf(int peer) {
        return stated.getOrDefault(peer, Hello.getDefaultInstance());
    }

    /** Whether a member has last connected with a version that knows no founding IDs. Any thread. */
    public boolean hasPeerWithoutFoundingIds() {
        return stated.values().stream().anyMatch(hello -> !hello.hasFoundingId());
    }

    void onAdmitted(Hello hello) {
        stated.put(hello.getNodeId(), hello);
    }

    public PeerProcesses processes() {
        return processes;
    }

    /** Returns the ID of the peer's data directory, or 0 if it has never connected. */
    public long incarnationOf(int peer) {
        KnownPeer last = known.get(peer);
        return last == null ? 0 : last.incarnation();
    }

    /** What is known of each peer, for this node's status. */
    public List<PeerRecord> records() {
        return known.values().stream()
                .map(peer -> PeerRecord.newBuilder()
                        .setNodeId(peer.id())
                        .setIncarnation(peer.incarnation())
                        .setBootCount(peer.bootCount())
                        .setResponds(processes.responds(peer.id()))
                        .build())
                .toList();
    }

    /**
     * Returns the update counter, which the caller saves when a handshake begins. After a pause of this process,
     * handshakes from two boots of a peer may be read in either order. The counter distinguishes the earlier boot from
     * an outdated copy of the data directory.
     */
    public int revision() {
        return revision;
    }

    /**
     * Advances the update counter, so that handshakes which begin after this call see a higher value than earlier
     * handshakes.
     */
    int nextRevision() {
        return ++revision;
    }

    /** Like {@link #admit(KnownPeer, boolean, int)}, for a handshake that has just begun. */
    public String admit(KnownPeer peer, boolean isRejoining) {
        return admit(peer, isRejoining, revision);
    }

    /**
     * Returns why the peer must be refused, or records the peer and returns null.
     *
     * @param isRejoining whether the peer declares that it has lost its data
     * @param revisionBefore {@link #revision()} when the handshake began
     */
    public String admit(KnownPeer peer, boolean isRejoining, int revisionBefore) {
        if (peer.incarnation() == 0) {
            // The peer has lost its metadata and only asks for repair data. It may yet recover its identity.
            return null;
        }
        Objection objection = objectionTo(peer, isRejoining, revisionBefore);
        if (objection != null) {
            banIfOld(peer, objection);
            return objection.reason();
        }
        if (isRejoining) {
            rejoining.add(peer.id());
        } else {
            rejoining.remove(peer.id());
        }
        if (!hasDirectory(peer) || peer.bootId() != 0) {
            remember(peer);
        }
        return isWaiting(peer)
                ? "node " + peer.id()
                        + " has a new data directory, and will be accepted as soon as this node has recorded that on disk"
                : null;
    }

    /** Returns why the peer's recorded data directory or boot requires refusing it, or null. It changes nothing. */
    Objection objectionTo(KnownPeer peer, boolean isRejoining, int revisionBefore) {
        KnownPeer before = known.get(peer.id());
        if (before == null || peer.incarnation() == 0) {
            return null;
        }
        boolean sameFolder = hasDirectory(peer);
        boolean isLate = revisions.getOrDefault(peer.id(), 0) > revisionBefore;
        if (isLate && (!sameFolder || isOlder(peer, before))) {
            // Refusing is safe: if the peer is still running, it retries with a new handshake.
            return Objection.of("node " + peer.id() + " may have restarted since it sent this handshake");
        }
        if (!sameFolder && !isRejoining && !acceptsOtherDirectories.getAsBoolean()) {
            return new Objection(
                    PeerRefusal.OTHER_DIRECTORY,
                    "node " + peer.id() + " connected with a different data directory than before (incarnation "
                            + Long.toHexString(peer.incarnation()) + ", previously "
                            + Long.toHexString(before.incarnation()) + "), so " + WAY_OUT);
        }
        if (sameFolder && before.bootCount() == KnownPeer.SHUT_OUT) {
            return new Objection(
                    PeerRefusal.OLD_DIRECTORY,
                    "node " + peer.id() + " has lost entries that it had acknowledged, or" + OLD_COPY);
        }
        if (sameFolder && isOlder(peer, before)) {
            return new Objection(
                    PeerRefusal.OLD_DIRECTORY,
                    "node " + peer.id() + " connected with boot count " + Long.toUnsignedString(peer.bootCount())
                            + ", but had already reached " + Long.toUnsignedString(before.bootCount()) + ":"
                            + OLD_COPY);
        }
        return null;
    }

    /**
     * Bans a peer that runs on an outdated copy of its data directory. The ban is permanent, because the boot count of
     * an old copy catches up if it is started often enough.
     */
    void banIfOld(KnownPeer peer, Objection objection) {
        if (objection != null && objection.kind() == PeerRefusal.OLD_DIRECTORY) {
            remember(new KnownPeer(peer.id(), peer.incarnation(), KnownPeer.SHUT_OUT, 0));
        }
    }

    /** Whether this very process has been admitted as the member. */
    boolean isRecorded(KnownPeer process) {
        return process.bootId() != 0 && process.equals(known.get(process.id()));
    }

    /**
     * Records the data directory ID (incarnation) of a peer that has never connected before, but not its boot count or
     * boot ID.
     */
    void noteDirectory(KnownPeer peer) {
        if (peer.incarnation() != 0 && !known.containsKey(peer.id())) {
            remember(new KnownPeer(peer.id(), peer.incarnation(), 0, 0));
        }
    }

    private boolean hasDirectory(KnownPeer peer) {
        return known.containsKey(peer.id()) && mayBe(peer.id(), peer.incarnation());
    }

    /**
     * Whether the peer is rejoining and this node has not yet persisted its new incarnation. This node must not reply
     * before then: after a crash, it would refuse the peer, which by then no longer says that it is rejoining.
     */
    public boolean isWaiting(KnownPeer peer) {
        return peer.incarnation() != 0
                && rejoining.contains(peer.id())
                && noted.get().stream()
                        .noneMatch(each -> each.id() == peer.id() && each.incarnation() == peer.incarnation());
    }

    /**
     * An incarnation and a boot count identify one boot. A node that is repairing its files has not counted its boot
     * yet.
     */
    private static boolean isOlder(KnownPeer peer, KnownPeer before) {
        int order = Long.compareUnsigned(peer.bootCount(), before.bootCount());
        return order < 0 || (order == 0 && peer.bootId() != 0 && peer.bootId() != before.bootId());
    }

    /** Whether the peer had this data directory when it last connected, or has never connected. */
    boolean mayBe(int peer, long incarnation) {
        return !known.containsKey(peer) || known.get(peer).incarnation() == incarnation;
    }

    /**
     * Forgets the oldest removed members, so that the metadata does not grow for ever. Recent ones are kept: after a
     * restart, this node may not know at first that their removal is committed, and must still refuse one that has lost
     * its data.
     */
    void forget(IntPredicate isRemoved) {
        stated.keySet().removeIf(isRemoved::test);

        List<Integer> oldest = known.keySet().stream()
                .filter(isRemoved::test)
                .limit(Math.max(0, known.size() - KEPT_MAX))
                .toList();
        if (known.keySet().removeAll(oldest)) {
            changed.accept(List.copyOf(known.values()));
        }
    }

    /** Sets the listener that receives the ID of each banned peer. */
    public void onShutOut(IntConsumer listener) {
        shutOut.add(listener);
    }

    /**
     * Bans a peer that has lost acknowledged entries until it rejoins, unless it is rejoining already.
     *
     * @return whether the peer is banned
     */
    public boolean shutOut(int peer) {
        KnownPeer last = known.get(peer);
        if (last == null || rejoining.contains(peer)) {
            return false;
        }
        remember(new KnownPeer(peer, last.incarnation(), KnownPeer.SHUT_OUT, 0));
        shutOut.forEach(listener -> listener.accept(peer));
        return true;
    }

    private void remember(KnownPeer peer) {
        if (!peer.equals(known.put(peer.id(), peer))) {
            revisions.put(peer.id(), ++revision);
            changed.accept(List.copyOf(known.values()));
        }
    }
}
