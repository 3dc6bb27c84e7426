package io.tenure.sim;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.FrameException;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.replica.Dependencies;
import io.tenure.replica.Replica;
import io.tenure.replica.Replica.Part;
import io.tenure.replica.ReplicaRepair;
import io.tenure.stage.Clock;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.JournalFailure;
import io.tenure.transport.peer.MalformedFrameException;
import io.tenure.transport.peer.PeerCodec;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One life of a node: the wiring of production, with its threads run by hand. The process can be paused anywhere between
 * turns, and inside a turn where it reads the clock.
 */
final class SimProcess {
    /** Thrown through the stages of a process that died inside a turn; nobody else may catch it. */
    private static final class Died extends Error {
        private static final long serialVersionUID = 1L;

        Died() {
            super("the process died while it was paused", null, false, false);
        }
    }

    private final World world;
    private final SimNode node;
    private final RandomGenerator random;
    private final PeerCodec codec;
    private final Replica replica;
    private final SimThread repairThread; // null unless the folder is damaged
    private final SimThread raftThread;
    private final SimThread gatewayThread;
    private final SimThread applierThread;
    private final SimThread logThread;
    private final SimThread dumpThread;
    private final SimThread snapshotThread;
    private final SimThread scrubThread;
    private final SimThread checkThread;
    private final SimThread historyThread;
    /** Apart from the other jitter, so that a script without checks does not depend on their thread. */
    private final RandomGenerator checkRandom;

    private final Dependencies.Bounds bounds;
    private SimDoor door;
    private SimOutbox outbox;
    private PeerInbox peers;
    private boolean alive = true;
    private boolean serving;
    private long pausedUntil;
    private long checksSeen;
    private long pauseAtNextClockNanos;
    /** Whether the raft agent is at work, and no other stage in the midst of its turn. */
    private boolean inRaftTurn;
    /** Whether the raft agent is at work, perhaps with another stage in the midst of its turn. */
    private boolean raftTurnIsOpen;

    /** What the core is told in the midst of a read, or null. */
    private Input overtaking;

    private int clockReadsUntilOvertaken;

    private int clockReadsInRaftTurn;
    private int readsOfClockSincePause;

    /** Recovers; {@link #serve} is due when the disk is done with that. */
    SimProcess(World world, SimNode node, Settings settings, RandomGenerator random) {
        this.world = world;
        this.node = node;
        this.random = random;
        this.checkRandom = new SplittableRandom(world.scenario().seed + node.id);
        this.codec = new PeerCodec(node.id);
        Disk disk = node.disk.mount();
        bounds = world.scenario().bounds(node.room);
        replica = assemble(settings, disk);
        if (replica == null) {
            repairThread = thread(
                    new ReplicaRepair(settings, dependencies(disk, this::readClock), 0, () -> world.onRepaired(this))
                            .repairStage());
            raftThread = repairThread;
            gatewayThread = repairThread;
            applierThread = repairThread;
            logThread = repairThread;
            dumpThread = repairThread;
            snapshotThread = repairThread;
            scrubThread = repairThread;
            checkThread = repairThread;
            historyThread = repairThread;
            return;
        }
        repairThread = null;
        Part raft = replica.raftStage();
        Part gateway = replica.gatewayStage();
        Part applier = replica.applierStage();
        logThread = thread(replica.logStage());
        dumpThread = thread(replica.dumpStage());
        snapshotThread = thread(replica.snapshotStage());
        scrubThread = thread(replica.scrubStage());
        checkThread = new SimThread(world.timeline(), this, checkRandom, List.of(replica.checkStage()));
        historyThread = new SimThread(
                world.timeline(),
                this,
                new SplittableRandom(world.scenario().seed - node.id),
                world.scenario().hasHistory ? List.of(replica.historyStage()) : List.of());
        if (world.scenario().habits(node.id, node.lives).sharedThread()) {
            raftThread = thread(gateway, raft, applier);
            gatewayThread = raftThread;
            applierThread = raftThread;
        } else {
            raftThread = thread(raft);
            gatewayThread = thread(gateway);
            applierThread = thread(applier);
        }
    }

    /** Null if the folder is damaged: then it is repaired first. */
    private Replica assemble(Settings settings, Disk disk) {
        try {
            return new Replica(settings, dependencies(disk, () -> node.onClockRead(readClock())));
        } catch (CorruptionException e) {
            world.rot().explains(node, e);
            world.story().tell(world.timeline().now(), node + " repairs itself: " + e.getMessage());
            return null;
        }
    }

    private Dependencies dependencies(Disk disk, Clock clock) {
        return new Dependencies(
                disk,
                clock,
                random,
                bounds,
                this::connect,
                this::afterDisk,
                Runnable::run,
                PastIsExact.resources(world.timeline()));
    }

    /** Whether it repairs its files, and takes no part. */
    boolean isRepairing() {
        return repairThread != null;
    }

    /** Takes part from now on, or repairs itself. */
    void serve() {
        serving = true;
        door.open();
        if (isRepairing()) {
            node.repairBegun = true;
            repairThread.start();
            return;
        }
        node.raft = replica.raft();
        node.lease = replica.published().lease;
        node.readLease = replica.published().readLease;
        node.store = replica.store();
        node.members = replica.published().members;
        world.witness().started(node);
        threads().forEach(SimThread::start);
    }

    SimNode node() {
        return node;
    }

    /** Whether frames of the other one get in; while it recovers, nobody is there. */
    boolean hears(SimDoor sender) {
        return alive && serving && door.admits(sender);
    }

    SimDoor door() {
        return door;
    }

    /** Whether its peer port is open, and it responds there. */
    boolean takesConnections() {
        return serving && isRunnable();
    }

    SimClock clock() {
        return node.clock;
    }

    ClientGateway gateway() {
        return replica.gateway();
    }

    /** Times that it has read all its files and found them good. */
    long scrubPasses() {
        return replica.scrubPasses();
    }

    SimThread gatewayThread() {
        return gatewayThread;
    }

    boolean isAlive() {
        return alive;
    }

    /** Whether it takes part; a process that recovers does not yet. */
    boolean isServing() {
        return alive && serving && !isRepairing();
    }

    boolean isRunnable() {
        return alive && world.timeline().now() >= pausedUntil;
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /** Stops all its threads for a while, between turns. */
    void pause(long nanos) {
        pausedUntil = Math.max(pausedUntil, world.timeline().now() + nanos);
    }

    /** Stops the applier for a while, and whoever shares its thread. */
    void stallApplier(long nanos) {
        applierThread.stayBusyUntil(world.timeline().now() + nanos);
    }

    /** Stops all its threads for a while when one of them next reads the clock, before or after it does. */
    void pauseAtNextClock(long nanos) {
        pauseAtNextClockNanos = nanos;
    }

    /** Has the core take a turn with {@code input} when the gateway, on a thread of its own, reads the clock for the k-th time. */
    void overtakeGateway(int k, Input input) {
        overtaking = input;
        clockReadsUntilOvertaken = k;
    }

    /** Something changed about its clock. */
    void ringAll() {
        threads().forEach(SimThread::ring);
    }

    private List<SimThread> threads() {
        return List.of(
                logThread,
                snapshotThread,
                scrubThread,
                checkThread,
                historyThread,
                dumpThread,
                applierThread,
                gatewayThread,
                raftThread);
    }

    void die() {
        alive = false;
        serving = false;
        door.close();
        node.raft = null;
        node.lease = null;
        node.store = null;
    }

    /** Closes the journal, as production does at a stop. */
    void closeJournal() {
        replica.logStage().stage().onClose();
    }

    /** A frame of a peer arrived. */
    void receive(int from, byte[] frame) {
        PeerMessage message;
        try {
            message = codec.decode(from, SimWire.peerFrame(frame));
        } catch (MalformedFrameException | FrameException e) {
            throw new IllegalStateException("node " + from + " sent what node " + node.id + " can't read", e);
        }
        if (message instanceof Message.Pulse pulse) {
            message =
                    pulse.withArrivedBytes(world.network().queue(from, node.id).partialBytes());
        }
        if (peers.offer(from, message) && !isRepairing() && message instanceof Message ofCore) {
            world.witness().arrived(from, node, ofCore);
        }
    }

    /** The link to a peer broke. */
    void linkLost(int peer) {
        tell(new Input.LinkLost(peer));
    }

    /** A link to a peer stands. */
    void linkUp(int peer) {
        if (door.dials(peer)) {
            tell(new Input.LinkUp(peer));
        }
    }

    /** Tells the core something that may be lost. */
    void tell(Input hint) {
        if (isServing()) {
            replica.offer(hint);
        }
    }

    /** Leads no more, as at a stop; done when it may end. */
    CompletableFuture<Void> resign(long patienceNanos) {
        return replica.resign(patienceNanos);
    }

    /** Runs a turn of a thread; false if the process died in it. */
    boolean inTurn(Runnable work) {
        try {
            work.run();
            return alive;
        } catch (Died e) {
            return false;
        } catch (JournalFailure e) {
            world.onDiskFailure(this, e);
            return false;
        } catch (StorageException e) {
            world.rot().onFound(this, e);
            return false;
        }
    }

    /** Gives a stage its turn; whether it wants another one at once. */
    boolean work(SimThread thread, Part part) {
        if (isRepairing()) {
            boolean goesOn = part.stage().doWork() > 0;
            outbox.carryAll(false);
            thread.stayBusyUntil(node.disk.endNanos());
            return goesOn;
        }
        boolean isRaft =
                thread == raftThread && part.stage() == replica.raftStage().stage();
        inRaftTurn = isRaft;
        raftTurnIsOpen |= isRaft;
        clockReadsInRaftTurn = isRaft ? 0 : clockReadsInRaftTurn;
        boolean more = part.stage().doWork() > 0;
        inRaftTurn = false;
        raftTurnIsOpen &= !isRaft;
        if (isRaft) {
            afterRaftTurn();
        } else if (thread == historyThread) {
            // Files are rolled and deleted between the steps of a reader.
            thread.stayBusyUntil(world.timeline().now() + 1_000_000);
        } else if (thread == checkThread) {
            // Real hashing takes a while, during which the store changes.
            thread.stayBusyUntil(world.timeline().now() + checkRandom.nextLong(30_000_000));
        } else if (thread == logThread || thread == snapshotThread || thread == scrubThread) {
            thread.stayBusyUntil(node.disk.endNanos());
            if (thread == snapshotThread) {
                world.witness().snapshotTurned(node);
            }
        }
        return more;
    }

    private void afterRaftTurn() {
        world.witness().turned(node);
        if (replica.checkFindings().checks() > checksSeen) {
            checksSeen = replica.checkFindings().checks();
            world.witness().checks().onResult(node, replica.checkFindings());
        }
        world.beforeSending(node);
        outbox.carryAll(true);
        node.pausedInTurn = false;
        world.onRaftTurn(node);
    }

    /** A stage is asked to take a turn, maybe by another one in the midst of its own. */
    void onBell(SimThread thread, Part part) {
        if (isRepairing()) {
            thread.ring();
            return;
        }
        boolean leaves = part.stage() == replica.gatewayStage().stage()
                || part.stage() == replica.applierStage().stage();
        if (inRaftTurn && leaves) {
            world.leasePublishedFirst().onOutput(node, part.stage().roleName());
        }
        thread.ring();
        if (leaves && thread != raftThread && isServing() && random.nextInt(8) == 0) {
            boolean outer = inRaftTurn;
            inRaftTurn = false;
            thread.turnAtOnce();
            if (!alive) {
                throw new Died();
            }
            inRaftTurn = outer;
        }
    }

    private PeerSender connect(NodeIdentity self, KnownPeers known, PeerInbox newPeers, Consumer<Input> linkEvents) {
        door = new SimDoor(world, this, self, known, linkEvents);
        peers = newPeers;
        outbox = new SimOutbox(world, this, door, codec);
        return outbox;
    }

    private void afterDisk(Runnable consequence) {
        world.timeline().at(node.disk.endNanos(), () -> {
            if (alive) {
                consequence.run();
            }
        });
    }

    private long readClock() {
        if (overtaking != null && gatewayThread.isRunning() && --clockReadsUntilOvertaken == 0) {
            tell(overtaking);
            overtaking = null;
            raftThread.turnAtOnce();
        }
        // A turn of the raft agent is one step to the god, so it is interrupted at its beginning or not at all.
        boolean splitsStep = raftTurnIsOpen && clockReadsInRaftTurn++ > 0;
        if (pauseAtNextClockNanos == 0 || !serving || world.isInsidePause() || splitsStep) {
            return node.clock.nanoTime();
        }
        // Now and then it goes a few reads further before it stops, so that every place has its turn.
        if (readsOfClockSincePause++ < random.nextInt(4)) {
            return node.clock.nanoTime();
        }
        long nanos = pauseAtNextClockNanos;
        pauseAtNextClockNanos = 0;
        readsOfClockSincePause = 0;
        long before = node.clock.nanoTime();
        boolean raftTurn = inRaftTurn;
        node.pausedInTurn = true;
        inRaftTurn = false;
        pause(nanos);
        world.passWhilePaused(nanos);
        if (!alive) {
            throw new Died();
        }
        inRaftTurn = raftTurn;
        return random.nextBoolean() ? before : node.clock.nanoTime();
    }

    private SimThread thread(Part... parts) {
        return new SimThread(world.timeline(), this, random, List.of(parts));
    }
}
