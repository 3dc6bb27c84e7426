package io.tenure.replica;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.gateway.ClientGateway;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.raft.Input;
import io.tenure.raft.Raft;
import io.tenure.raft.lease.Lease;
import io.tenure.server.cli.RejoinCommand;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeup;
import io.tenure.storage.disk.Disk;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The wiring of a node, opened to the simulator: the very {@link Replica} that production runs. */
public final class SimulatedReplica {
    /** A stage and the bell that asks for its turn. */
    public record Part(Stage stage, Wakeup bell) {}

    /**
     * What the settings don't say.
     *
     * @param leaseMillisMax no member asks for a longer lease
     * @param sentMax messages whose sending time a leader remembers
     * @param memory what keys and values may take of it
     */
    public record Bounds(long leaseMillisMax, int sentMax, MemoryBounds memory) {
        Dependencies seams(Disk disk, Clock clock, RandomGenerator random, Links links, Consumer<Runnable> afterDisk) {
            return new Dependencies(
                    disk, clock, random, leaseMillisMax, sentMax, links::connect, memory, afterDisk, Runnable::run);
        }
    }

    /** Makes the way to the peers; see {@link Dependencies.Links}. */
    @FunctionalInterface
    public interface Links {
        /** Connects to the peers. */
        PeerSender connect(NodeIdentity self, KnownPeers known, PeerInbox peers, Inbox<Input> completions);
    }

    private final Replica replica;

    /** Recovers a node's folder and puts the node together, as production does. */
    public SimulatedReplica(
            Settings settings,
            Disk disk,
            Clock clock,
            RandomGenerator random,
            Bounds bounds,
            Links links,
            Consumer<Runnable> afterDisk) {
        replica = new Replica(settings, bounds.seams(disk, clock, random, links, afterDisk));
    }

    /** What {@code node.jar rejoin} does with the folder of a stopped node. */
    public static void rejoin(Settings settings, Disk disk, RandomGenerator random, long leaseMillisMax) {
        RejoinCommand.begin(disk, settings, random, leaseMillisMax);
    }

    /** The core. */
    public Raft raft() {
        return replica.raft();
    }

    /** The lease as readers see it. */
    public AtomicReference<Lease> lease() {
        return replica.lease();
    }

    /** What production does first at a stop. */
    public CompletableFuture<Void> resign(long patienceNanos) {
        return replica.resign(patienceNanos);
    }

    public StateMachine store() {
        return replica.store();
    }

    public ClientGateway gateway() {
        return replica.gateway();
    }

    public Part raftStage() {
        return part(replica.raftStage());
    }

    public Part applierStage() {
        return part(replica.applierStage());
    }

    public Part gatewayStage() {
        return part(replica.gatewayStage());
    }

    public Part logStage() {
        return part(replica.logStage());
    }

    public Part snapshotStage() {
        return part(replica.snapshotStage());
    }

    public Part scrubStage() {
        return part(replica.scrubStage());
    }

    /** Times that all files were read since the start, and found good. */
    public long scrubPasses() {
        return replica.scrubPasses();
    }

    public Part dumpStage() {
        return part(replica.dumpStage());
    }

    private static Part part(Replica.Part part) {
        return new Part(part.stage(), part.bell());
    }
}
