package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.kv.store.RangeAt;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.store.Versions;
import io.tenure.protocol.HiddenKeys;
import io.tenure.reference.Store;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * {@link RangeAt} shows the {@link Store} at any revision in a node's ring, although the node goes on applying entries
 * and loading snapshots between two pages. It gives up only if the revision has left the ring.
 */
public final class VersionsAreExact extends Invariant {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final RandomGenerator random;
    private final List<ByteString> keys;
    private final List<Long> leases;
    private final Store model;

    public VersionsAreExact(World world, RandomGenerator random, List<ByteString> keys, List<Long> leases) {
        this.world = world;
        this.random = random;
        this.keys = keys;
        this.leases = leases;
        model = world.committed().model().etcd();
    }

    /** Reads at random nodes until the faults end. */
    public void begin() {
        if (!world.isInFaultPhase()) {
            return;
        }
        world.timeline()
                .in(
                        random.nextLong((world.scenario().profile == null
                                        ? world.scenario().pace() * 200
                                        : 2000)
                                * MILLI),
                        this::begin);
        SimNode node = world.node(world.anyInService(random));
        if (node.isAlive() && !node.pausedInTurn && node.store.versions().base() <= node.store.appliedIndex()) {
            new Reader(node).begin();
        }
    }

    /** Returns a record of the store as etcd shows it, or null for null. */
    static Kv toKv(byte[] record) {
        return record == null
                ? null
                : Kv.newBuilder()
                        .setKey(ByteString.copyFrom(KeyValue.keyBytes(record)))
                        .setValue(ByteString.copyFrom(record).substring(KeyValue.valueStart(record)))
                        .setModRevision(KeyValue.revision(record))
                        .setCreateRevision(KeyValue.createRevision(record))
                        .setVersion(KeyValue.version(record))
                        .setLease(KeyValue.lease(record))
                        .build();
    }

    private final class Reader {
        private final SimNode node;
        private final StateMachine store;
        private final long revision;
        private final ByteString seesNext;
        private final NavigableMap<ByteString, Kv> expected;
        private final List<Kv> found = new ArrayList<>();
        private final boolean isDescending = random.nextBoolean();
        private RangeAt range;

        Reader(SimNode node) {
            this.node = node;
            store = node.store;
            long applied = store.appliedIndex();
            revision = Math.max(store.versions().base(), applied - random.nextLong(1L << random.nextInt(10)));
            seesNext = revision < applied ? anyKey() : HiddenKeys.START;
            expected = model.keysAt(revision);
            expected.compute(seesNext, (key, old) -> model.find(key, revision + 1));
        }

        private ByteString anyKey() {
            return keys.get(random.nextInt(keys.size()));
        }

        private boolean seesNext(byte[] key) {
            return ByteString.copyFrom(key).equals(seesNext);
        }

        void begin() {
            range = new RangeAt(
                    store, new byte[0], HiddenKeys.START.toByteArray(), revision, this::seesNext, isDescending);
            same(range.count(), (long) expected.size());
            step();
        }

        private void step() {
            try {
                ByteString key = anyKey();
                same(toKv(RangeAt.find(store, key.toByteArray(), revision, this::seesNext, true)), expected.get(key));
                long lease = leases.get(random.nextInt(leases.size()));
                same(
                        RangeAt.keysOfLease(store, lease, revision, Long.MAX_VALUE).stream()
                                .map(ByteString::copyFrom)
                                .toList(),
                        model.keysOfLease(lease, revision).stream()
                                .map(Kv::getKey)
                                .toList());
                readPage();
            } catch (Versions.GoneException e) {
                require(
                        store.versions().baseOfValues() > revision,
                        "{} cannot read revision {} in its ring",
                        node,
                        revision);
            }
        }

        private void readPage() {
            TurnBudget budget = new TurnBudget(() -> 0);
            budget.spend(random.nextInt(4) == 0 ? TurnBudget.TURN_BYTES : 0);
            List<byte[]> page = range.next(1 + random.nextInt(6), true, budget);
            if (page == null) {
                same(found, List.copyOf((isDescending ? expected.descendingMap() : expected).values()));
                same(range.count(), (long) expected.size());
                world.checker().etcd().count("ranges read in steps");
            } else {
                page.forEach(record -> found.add(toKv(record)));
                world.timeline().in(random.nextLong(30 * MILLI), this::step);
            }
        }

        private void same(Object actual, Object inModel) {
            require(
                    Objects.equals(actual, inModel),
                    "{} shows {} at revision {}, not {}",
                    node,
                    actual,
                    revision,
                    inModel);
        }
    }
}
