package io.tenure.sim.invariants;

import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.Timeline;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The guarantees that clients rely on. */
public final class ClientInvariants {
    private ClientInvariants() {}

    /**
     * A read returns at least the newest version that any client had written or read before the read began. A version
     * is the log index of a write. This check fails at once, whereas the linearizability check runs only at the end.
     */
    public static final class ReadsAreFresh extends Invariant {
        private final Timeline timeline;
        private final CommittedLog committed;
        private final Map<String, Long> floors = new HashMap<>();
        private final Map<String, TreeMap<Long, Long>> floorsSince = new HashMap<>();

        ReadsAreFresh(Timeline timeline, CommittedLog committed) {
            this.timeline = timeline;
            this.committed = committed;
        }

        /** Returns the oldest version that a read which starts now may return. */
        public long floor(String key) {
            return floors.getOrDefault(key, 0L);
        }

        /** Returns the newest version of any key that a client has seen. */
        long newest() {
            return floors.values().stream().mapToLong(Long::longValue).max().orElse(0);
        }

        /** Checks an acknowledged write, and returns its version. */
        public long acknowledged(String key, String value, long index) {
            long version = committed.indexOfValue(value);
            require(version > 0, "the write of {} to {} was acknowledged, and no node has it committed", value, key);
            require(
                    version == index,
                    "the write of {} is entry {}, but was acknowledged as entry {}",
                    value,
                    version,
                    index);
            raise(key, version);
            return version;
        }

        /** Returns the oldest version that a read which started at {@code time} may return. */
        long floorAt(String key, long time) {
            Map.Entry<Long, Long> last =
                    floorsSince.getOrDefault(key, new TreeMap<>()).floorEntry(time);
            return last == null ? 0 : last.getValue();
        }

        /** Records that a client has seen this version, so later linearizable reads must not return an older one. */
        private void raise(String key, long version) {
            if (version > floor(key)) {
                floors.put(key, version);
                floorsSince.computeIfAbsent(key, each -> new TreeMap<>()).put(timeline.now(), version);
            }
        }

        /** Returns the version of a value that was read, and checks that it is committed. */
        public long versionRead(String key, String value, int node) {
            long version = value == null ? 0 : committed.indexOfValue(value);
            require(
                    value == null || version > 0,
                    "node {} read {} of {}, which no node has committed",
                    node,
                    value,
                    key);
            return version;
        }

        /** Records the result of a read that is allowed to be stale. */
        public void seen(String key, long version) {
            raise(key, version);
        }

        /** A read was answered; {@code value} is null if the key is absent. */
        public void answered(String key, String value, long floor, int node) {
            long version = versionRead(key, value, node);
            require(
                    version >= floor,
                    "node {} read version {} ({}) of {}, though version {} was known before the read began",
                    node,
                    version,
                    value,
                    key,
                    floor);
            raise(key, version);
        }
    }

    /**
     * A bounded-staleness read reports an age within the requested bound, and reflects everything that any client had
     * seen that long before the read began.
     */
    public static final class AgeIsTrue extends Invariant {
        private final ReadsAreFresh reads;
        private final boolean clocksKeepBound;

        /** If {@code clocksKeepBound} is false, the reported age is compared only with the requested bound. */
        AgeIsTrue(ReadsAreFresh reads, boolean clocksKeepBound) {
            this.reads = reads;
            this.clocksKeepBound = clocksKeepBound;
        }

        /** Checks a read that started at time {@code invoke} and returned {@code version}. */
        public void answered(String key, long version, long invoke, long ageMillis, long ageMillisMax, int node) {
            require(
                    ageMillis >= 0 && ageMillis <= ageMillisMax,
                    "node {} answered with data {} ms old where {} ms were allowed",
                    node,
                    ageMillis,
                    ageMillisMax);
            long least = reads.floorAt(key, invoke - ageMillis * 1_000_000);
            require(
                    version >= least || !clocksKeepBound,
                    "node {} read version {} of {} and called it {} ms old, though version {} was known before that",
                    node,
                    version,
                    key,
                    ageMillis,
                    least);
        }
    }

    /**
     * A session reads its own writes, and never an older version than before, whichever node answers and whoever leads.
     */
    public static final class SessionsGoForward extends Invariant {
        /** Checks a read that returned {@code version} to a client that had already seen version {@code floor}. */
        public void answered(int client, String key, long version, long floor, int node) {
            require(
                    version >= floor,
                    "client {} read version {} of {} at node {}, and had seen version {} before",
                    client,
                    version,
                    key,
                    node,
                    floor);
        }
    }

    /** A node acknowledges a write only after it has applied the write. */
    public static final class VisibleBeforeAnswer extends Invariant {
        /** A node acknowledges a write, which is its entry {@code index}. */
        public void onWritten(SimNode node, long index) {
            long applied = node.store.appliedIndex();
            require(applied >= index, "{} acknowledged entry {} with only {} applied", node, index, applied);
        }
    }

    /** A node withdraws its lease from readers before the core emits anything that depends on the end of that lease. */
    public static final class LeasePublishedFirst extends Invariant {
        /** Called when the Raft agent emits a message, or work for the stage that {@code what} names. */
        public void onOutput(SimNode node, Object what) {
            Lease published = node.lease.get();
            if (published == null) {
                return;
            }
            boolean leads = node.raft.role() == Role.LEADER && node.raft.currentTerm() == published.term();
            require(
                    leads,
                    "{} is {} in term {} and emits {} while readers see its lease of term {}",
                    node,
                    node.raft.role(),
                    node.raft.currentTerm(),
                    what,
                    published.term());
            if (what instanceof Message.AppendEntry append
                    && append.entries().stream().anyMatch(entry -> entry.configuration() != null)) {
                Lease own = node.raft.lease();
                require(
                        node.validLease() == null || (own != null && published.endNanos() - own.endNanos() <= 0),
                        "{} sends a configuration while readers see a longer lease than that configuration allows",
                        node);
            }
        }
    }
}
