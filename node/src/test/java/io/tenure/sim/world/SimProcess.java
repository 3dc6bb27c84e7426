package io.tenure.sim.world;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.GatewayFixture;
import io.tenure.protocol.FrameException;
import io.tenure.protocol.proto.NodeReport;
import io.tenure.protocol.proto.TermRecord;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.replica.Dependencies;
import io.tenure.replica.Replica;
import io.tenure.replica.Replica.Part;
import io.tenure.replica.ReplicaRepair;
import io.tenure.sim.invariants.PastIsExact;
import io.tenure.stage.Clock;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.JournalFailure;
import io.tenure.transport.peer.MalformedFrameException;
import io.tenure.transport.peer.PeerCodec;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One boot of a node, wired as in production but with simulated threads. The process can be paused between turns, and
 * within a turn wherever it reads the clock.
 */
public final class SimProcess {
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
    private final SimThread repairThread; // null unless the files are corrupt
    private final SimThread raftThread;
    private final SimThread gatewayThread;
    private final SimThread applierThread;
    private final SimThread logThread;
    private final SimThread dumpThread;
    private final SimThread snapshotThread;
    private final SimThread scrubThread;
    private final SimThread checkThread;
    private final SimThread historyThread;
    /** A separate generator, so that the thread for consistency checks does not affect scripts that run none. */
    private final RandomGenerator checkRandom;

    private final Dependencies.Bounds bounds;
    private SimHandshake handshake;
    private SimOutbox outbox;
    private PeerInbox peers;
    private SimEtcdPort etcdPort;
    private SimRedisAndHttp redisAndHttp;
    private boolean alive = true;
    private boolean serving;
    private long pausedUntil;
    private long checksSeen;
    private long pauseAtNextClockNanos;
    /** Whether the Raft agent is executing, and no other stage has interrupted it. */
    private boolean inRaftTurn;
    /** Whether a turn of the Raft agent is in progress, even if another stage has interrupted it. */
    private boolean raftTurnIsOpen;

    /** The input to give the core in the middle of a read, or null. */
    private Input overtaking;

    private int clockReadsUntilOvertaken;

    private int clockReadsInRaftTurn;
    private int readsOfClockSincePause;

    /** Recovers the node's state. Call {@link #serve} once the disk operations of the recovery are complete. */
    SimProcess(World world, SimNode node, Settings settings, RandomGenerator random) {
        this.world = world;
        this.node = node;
        this.random = random;
        this.checkRandom = new SplittableRandom(world.scenario().seed + node.id);
        this.codec = new PeerCodec(node.id);
        Disk disk = node.disk.mount();
        bounds = world.scenario().bounds(node.memory);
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
                List.of(replica.historyStage()));
        if (world.scenario().nodeSettings(node.id, node.boots).sharedThread()) {
            raftThread = thread(gateway, raft, applier);
            gatewayThread = raftThread;
            applierThread = raftThread;
        } else {
            raftThread = thread(raft);
            gatewayThread = thread(gateway);
            applierThread = thread(applier);
        }
    }

    /** Creates the replica, or returns null if the files are corrupt and need a repair first. */
    private Replica assemble(Settings settings, Disk disk) {
        try {
            return new Replica(settings, dependencies(disk, new OwnClock()));
        } catch (CorruptionException e) {
            world.corruption().requireInjected(node, e);
            world.trace(node + " repairs itself: " + e.getMessage());
            return null;
        }
    }

    private final class OwnClock implements Clock {
        @Override
        public long nanoTime() {
            return node.onClockRead(readClock());
        }

        @Override
        public long wallMillis() {
            return node.clock.wallMillis();
        }

        @Override
        public long machineId() {
            return SimClock.machineOf(node.id);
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
                new Dependencies.Tls(true, Map.of()),
                PastIsExact.resources(world.timeline()));
    }

    /** Returns whether the process is repairing its files instead of running Raft. */
    public boolean isRepairing() {
        return repairThread != null;
    }

    /** Starts the threads of the replica, or of the repair. */
    void serve() {
        serving = true;
        handshake.open();
        if (isRepairing()) {
            node.repairBegun = true;
            repairThread.start();
            return;
        }
        node.raft = replica.raft();
        node.lease = replica.published()::lease;
        node.readLease = replica.published()::readLease;
        node.store = replica.store();
        node.foundingId = replica.cluster()::foundingId;
        node.members = replica.published()::members;
        for (int i = 0; i < world.scenario().crowd; i++) {
            gateway().connect(GatewayFixture.CALLER, _ -> {});
        }
        world.checker().started(node);
        threads().forEach(SimThread::start);
        etcdPort = world.scenario().hasEtcd ? new SimEtcdPort(world, this, replica) : null;
    }

    /** Returns the etcd port, or null if the process has none or does not serve. */
    SimEtcdPort etcdPort() {
        return etcdPort;
    }

    /** Returns the Redis and HTTP ports, which a process with an etcd port opens on their first use. */
    SimRedisAndHttp redisAndHttp() {
        redisAndHttp = redisAndHttp == null ? new SimRedisAndHttp(world, this, replica) : redisAndHttp;
        return redisAndHttp;
    }

    public SimNode node() {
        return node;
    }

    /** Returns whether the sender's frames are accepted. A recovering process accepts none. */
    boolean hears(SimHandshake sender) {
        return alive && serving && handshake.admits(sender);
    }

    long incarnation() {
        return replica.identity().incarnation();
    }

    SimHandshake handshake() {
        return handshake;
    }

    /** Returns whether the process accepts and answers peer connections. */
    boolean takesConnections() {
        return serving && isRunnable();
    }

    World world() {
        return world;
    }

    SimClock clock() {
        return node.clock;
    }

    public ClientGateway gateway() {
        return replica.gateway();
    }

    /** Returns the leaderships that this process has recorded for the timeline. */
    public List<TermRecord> terms() {
        return records().getTermsList();
    }

    /** Returns what this process has recorded for the timeline. */
    public NodeReport records() {
        try {
            return NodeReport.parseFrom(replica.published().leadership().records());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns how often the scrub has verified all files. */
    public long scrubPasses() {
        return replica.scrubPasses();
    }

    public SimThread gatewayThread() {
        return gatewayThread;
    }

    boolean isAlive() {
        return alive;
    }

    /** Returns whether the process has finished recovery and runs Raft. */
    public boolean isServing() {
        return alive && serving && !isRepairing();
    }

    boolean isRunnable() {
        return alive && world.now() >= pausedUntil;
    }

    public long pausedUntil() {
        return pausedUntil;
    }

    /** Stops all its threads for a while, between turns. */
    public void pause(long nanos) {
        pausedUntil = Math.max(pausedUntil, world.now() + nanos);
    }

    /** Stalls the applier's thread, which other stages may share. */
    public void stallApplier(long nanos) {
        applierThread.stayBusyUntil(world.now() + nanos);
    }

    /** Stops all its threads for a while when one of them next reads the clock, before or after it does. */
    public void pauseAtNextClock(long nanos) {
        pauseAtNextClockNanos = nanos;
    }

    /** Lets code outside of the stages read the clock, which then leaves a pending pause to them. */
    boolean withoutPause(BooleanSupplier read) {
        long pendingNanos = pauseAtNextClockNanos;
        pauseAtNextClockNanos = 0;
        boolean result = read.getAsBoolean();
        pauseAtNextClockNanos = pendingNanos;
        return result;
    }

    /** Runs a turn of the core with {@code input} at the gateway thread's {@code k}-th clock reading from now. */
    public void overtakeGateway(int k, Input input) {
        overtaking = input;
        clockReadsUntilOvertaken = k;
    }

    /** Wakes all threads, so that they reschedule their timers after a change of the clock rate. */
    public void wakeAllThreads() {
        threads().forEach(SimThread::wakeUp);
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
        handshake.close();
        node.raft = null;
        node.lease = null;
        node.store = null;
        if (etcdPort != null) {
            etcdPort.onDeath();
        }
    }

    /** Closes the journal, as production does at a stop. */
    public void closeJournal() {
        replica.logStage().stage().onClose();
    }

    /** A frame of a peer arrived. */
    public void receive(int from, byte[] frame) {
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
            world.checker().arrived(from, node, ofCore);
        }
    }

    void linkLost(int peer) {
        offer(new Input.LinkLost(peer));
    }

    public void linkUp(int peer) {
        if (handshake.dials(peer)) {
            offer(new Input.LinkUp(peer));
        }
    }

    /** Offers an input to the core. The input may be dropped. */
    public void offer(Input hint) {
        if (isServing()) {
            if (hint instanceof Input.LinkLost lost) {
                world.checker().costs().onLoss(node.id, lost.peer());
            }
            replica.offer(hint);
        }
    }

    /** Gives up leadership as in a graceful stop. The future completes when the process may exit. */
    CompletableFuture<Void> resign(long timeoutNanos) {
        return replica.resign(timeoutNanos);
    }

    /** Whether a peer has shown this process that its data directory lacks data that the member once had. */
    public boolean isRefusedForLostData() {
        return handshake().refusal().filter(cause -> !cause.isDuplicate()).isPresent();
    }

    /** Runs a turn of a thread; false if the process died in it. */
    public boolean inTurn(Runnable work) {
        try {
            work.run();
            return alive;
        } catch (Died e) {
            return false;
        } catch (JournalFailure e) {
            world.onDiskFailure(this, e);
            return false;
        } catch (StorageException e) {
            world.corruption().onFound(this, e);
            return false;
        }
    }

    /** Runs one turn of a stage, and returns whether the stage has more work. */
    boolean work(SimThread thread, Part part) {
        if (isRepairing()) {
            boolean goesOn = part.stage().doWork() > 0;
            outbox.carryAll(false);
            thread.stayBusyUntil(node.disk.endNanos());
            return goesOn;
        }
        boolean isRaft =
                thread == raftThread && part.stage().equals(replica.raftStage().stage());
        inRaftTurn = isRaft;
        raftTurnIsOpen |= isRaft;
        clockReadsInRaftTurn = isRaft ? 0 : clockReadsInRaftTurn;
        boolean more = part.stage().doWork() > 0;
        inRaftTurn = false;
        raftTurnIsOpen &= !isRaft;
        if (isRaft) {
            afterRaftTurn();
        } else if (thread == historyThread && world.isInFaultPhase()) {
            // Stay busy, so that log files can be rolled and deleted between the steps of a history read.
            thread.stayBusyUntil(world.now() + 1_000_000);
        } else if (thread == checkThread) {
            // Real hashing takes a while, during which the store changes.
            thread.stayBusyUntil(world.now() + checkRandom.nextLong(30_000_000));
        } else if (thread == logThread || thread == snapshotThread || thread == scrubThread) {
            thread.stayBusyUntil(node.disk.endNanos());
            if (thread == snapshotThread) {
                world.checker().onSnapshotTurn(node);
            }
        }
        return more;
    }

    private void afterRaftTurn() {
        world.checker().onTurn(node);
        if (replica.checkFindings().checks() > checksSeen) {
            checksSeen = replica.checkFindings().checks();
            world.checker().checks().onResult(node, replica.checkFindings());
        }
        world.beforeSending(node);
        outbox.carryAll(true);
        node.pausedInTurn = false;
        world.onRaftTurn(node);
    }

    /** Wakes a stage. Sometimes the stage runs at once, interrupting the stage that woke it. */
    void onWakeup(SimThread thread, Part part) {
        if (isRepairing()) {
            thread.wakeUp();
            return;
        }
        boolean leaves = part.stage().equals(replica.gatewayStage().stage())
                || part.stage().equals(replica.applierStage().stage());
        if (inRaftTurn && leaves) {
            world.leasePublishedFirst().onOutput(node, part.stage().roleName());
        }
        thread.wakeUp();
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
        handshake = new SimHandshake(world, this, self, known, linkEvents);
        peers = newPeers;
        outbox = new SimOutbox(world, this, handshake, codec);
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
            offer(overtaking);
            overtaking = null;
            raftThread.turnAtOnce();
        }
        // The invariants treat a turn of the Raft agent as atomic, so it can be paused only at its first clock reading.
        boolean splitsStep = raftTurnIsOpen && clockReadsInRaftTurn++ > 0;
        if (pauseAtNextClockNanos == 0 || !serving || world.isInsidePause() || splitsStep) {
            return node.clock.nanoTime();
        }
        // Skip a random number of clock readings, so that a pause can hit any of them.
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
