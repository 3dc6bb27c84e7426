package io.tenure.replica;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.raft.Input;
import io.tenure.raft.Parameters;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.storage.disk.Disk;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The world outside a node, real or simulated: everything else is the same in both.
 *
 * @param random all jitter and the incarnation of a new folder come from here
 * @param leaseMillisMax no member asks for a longer lease: a node that has forgotten its promises waits for as long
 * @param sentMax messages whose sending time a leader remembers
 * @param memory what keys and values may take of it
 * @param afterDisk runs what follows from work of the disk that has returned: at once, unless the disk's time is simulated
 * @param background fills the table while a snapshot or the log is read; on another thread, where there are threads
 */
public record Dependencies(
        Disk disk,
        Clock clock,
        RandomGenerator random,
        long leaseMillisMax,
        int sentMax,
        Links links,
        MemoryBounds memory,
        Consumer<Runnable> afterDisk,
        Executor background) {
    /** Where memory is not looked at. */
    public Dependencies(
            Disk disk,
            Clock clock,
            RandomGenerator random,
            long leaseMillisMax,
            Links links,
            Consumer<Runnable> afterDisk) {
        this(
                disk,
                clock,
                random,
                leaseMillisMax,
                Parameters.SENT_MAX,
                links,
                MemoryBounds.NONE,
                afterDisk,
                Runnable::run);
    }

    /** Makes the way to the peers, once it is known who this node is. */
    @FunctionalInterface
    public interface Links {
        /**
         * Connects to the peers.
         *
         * @param peers takes their messages
         * @param known with which folders the peers were last seen
         * @param completions takes {@link Input.LinkLost}
         */
        PeerSender connect(NodeIdentity self, KnownPeers known, PeerInbox peers, Inbox<Input> completions);
    }
}
