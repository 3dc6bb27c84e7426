package io.tenure.replica;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.SettingsTiming;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.txn.LeaseEnding;
import io.tenure.raft.Input;
import io.tenure.raft.Parameters;
import io.tenure.replica.history.HistoryStage;
import io.tenure.stage.Clock;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.TableHash;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The disk, clock, network and threads that a replica uses. A server passes real ones, and the simulator passes
 * simulated ones.
 *
 * @param random the source of all jitter, and of the random ID of a new data directory
 * @param afterDisk runs the completion callbacks of disk operations: at once in a server, and after a delay in the
 *     simulator
 * @param background the executor that inserts keys into the store while a snapshot or the log is read
 */
public record Dependencies(
        Disk disk,
        Clock clock,
        RandomGenerator random,
        Bounds bounds,
        Links links,
        Consumer<Runnable> afterDisk,
        Executor background,
        Tls tls,
        HistoryStage.Resources history) {

    /**
     * What the replica must know about the process's TLS.
     *
     * @param dialsTls whether its outgoing peer connections are encrypted
     * @param statusNumbers further metrics for status responses, by name; any thread may read them
     */
    public record Tls(boolean dialsTls, Map<String, LongSupplier> statusNumbers) {}

    /**
     * Limits that are not settings.
     *
     * @param leaseMillisMax the longest lease that any member asks for; a node that has lost its record of leases waits
     *     this long
     * @param sentMax how many messages a leader remembers the send time of
     * @param memory this replica's share of the heap
     * @param offersAtAnyDistance whether early commit is used even where it gains little, so that a simulated LAN
     *     exercises it
     * @param hash places keys in tables, and so decides how much memory those take
     * @param partKeyBytesMax the size of the keys that one entry deletes, if a lease or a range ends in parts
     */
    public record Bounds(
            long leaseMillisMax,
            int sentMax,
            MemoryBounds memory,
            boolean offersAtAnyDistance,
            TableHash hash,
            int partKeyBytesMax) {
        /** The limits of a real node. */
        public Bounds(MemoryBounds memory, TableHash hash) {
            this(SettingsTiming.LEASE_MILLIS_MAX, Parameters.SENT_MAX, memory, false, hash, LeaseEnding.KEY_BYTES_MAX);
        }
    }

    /** Connects a replica to its peers, once its identity is known. */
    @FunctionalInterface
    public interface Links {
        /**
         * Returns the sender for messages to the peers.
         *
         * @param known the data directory that each peer had when it last connected
         * @param peers receives the peers' messages
         * @param linkEvents receives changes of the connections; it may drop them, because the core learns the same
         *     from messages a little later
         */
        PeerSender connect(NodeIdentity self, KnownPeers known, PeerInbox peers, Consumer<Input> linkEvents);
    }
}
