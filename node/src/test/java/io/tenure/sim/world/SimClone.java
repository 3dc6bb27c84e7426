package io.tenure.sim.world;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.raft.Input;
import io.tenure.raft.MemberView;
import io.tenure.raft.PeerMessage;
import io.tenure.replica.Dependencies;
import io.tenure.replica.Replica;
import io.tenure.replica.history.HistoryStage;
import io.tenure.sim.invariants.Violation;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.TableHash;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A second machine with a copy of a member's data directory and settings. It can connect to the members, but their
 * addresses lead to the original. Its core gets no turns, because it is already a violation if a member accepts its
 * connection.
 */
public final class SimClone {
    private final World world;
    private final Settings settings;
    private final RandomGenerator random;
    private final CrashDisk disk = new CrashDisk();
    private Replica replica;
    private Membership membership;
    private boolean hasExited;

    public SimClone(World world, int id, Map<String, byte[]> copy, RandomGenerator random) {
        this.world = world;
        this.random = random;
        settings = world.node(id).settings;
        try {
            new LogDirectory(disk, settings.nodeFolder()).create();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        copy.forEach((name, bytes) -> disk.setContent(settings.nodeFolder() + '/' + name, bytes.clone()));
        restart();
    }

    /** Returns whether the clone has exited because it found that it is a duplicate. */
    public boolean hasExited() {
        return hasExited;
    }

    /** Kills its process and starts another, which raises its boot count. */
    public void restart() {
        disk.afterKill();
        try {
            replica = new Replica(
                    settings,
                    new Dependencies(
                            disk,
                            world.timeline()::now,
                            random,
                            new Dependencies.Bounds(MemoryBounds.NONE, TableHash.seeded(0)),
                            this::connect,
                            Runnable::run,
                            Runnable::run,
                            new Dependencies.Tls(true, Map.of()),
                            new HistoryStage.Resources(
                                    () -> Instant.EPOCH.plusNanos(
                                            world.timeline().now()),
                                    1 << 20,
                                    bytes -> {})));
        } catch (StorageException e) {
            if (hasExited) {
                return;
            }
            throw e;
        }
        if (hasExited) {
            throw new Violation("DuplicateStaysDown", this + " has started again");
        }
        world.trace(this + " starts");
    }

    /** Tries one handshake with a member, which may then connect to the original. */
    public void dial(int peer) {
        if (hasExited || !membership.peers().contains(peer) || !takesConnections(peer)) {
            return;
        }
        SimHandshake handshake = world.process(peer).handshake();
        if (handshake.respondTo(membership).getAccepted()) {
            throw new Violation("CloneIsRefused", "node " + peer + " has accepted " + this);
        }
        int id = settings.nodeId();
        boolean isCut = world.network().isCut(peer, id) || world.network().isCut(id, peer);
        handshake.connectBack(
                id, !isCut && takesConnections(id) && world.stateLoss().mayMeet(peer, id));
        try {
            replica.logStage().stage().doWork();
        } catch (StorageException e) {
            hasExited = true;
            world.trace(this + " exits: " + e.getMessage());
        }
    }

    private boolean takesConnections(int id) {
        return world.process(id) != null && world.process(id).takesConnections();
    }

    private PeerSender connect(
            NodeIdentity self, KnownPeers known, PeerInbox unusedInbox, Consumer<Input> unusedEvents) {
        membership = SimHandshake.membershipOf(settings, self, known);
        return new PeerSender() {
            @Override
            public boolean send(int peer, PeerMessage message) {
                return false;
            }

            @Override
            public void shutOut(int peer) {
                known.shutOut(peer);
            }

            @Override
            public void flush() {}

            @Override
            public void follow(MemberView members) {
                membership.follow(members);
            }
        };
    }

    @Override
    public String toString() {
        return "a clone of node " + settings.nodeId();
    }
}
