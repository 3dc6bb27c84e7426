package io.tenure.sim.world;

import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.txn.LeaseEnding;
import io.tenure.raft.Parameters;
import io.tenure.raft.Timing;
import io.tenure.replica.Dependencies;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.TableHash;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The parameters that a seed picks before a run: cluster size, clock rates, timeouts, limits and network quality.
 * Leases may be shorter or longer than election timeouts, and may differ between nodes. Limits are small enough to be
 * reached.
 */
public final class Scenario {
    /** An upper bound on the memory that an empty store uses. */
    private static final long EMPTY_TABLE_BYTES = 16 << 10;

    /** The default limits for scripts. */
    public static final String SMALL = "keyBytesMax: 64, valueBytesMax: 2048";

    /** A disk counts as full if it has less free space than this. */
    public static final int DISK_RESERVE_BYTES = 64 << 10;

    public static final int SMALL_WINDOW_BYTES = 16 << 10;

    /** The cluster sizes to pick from, weighted towards three. */
    private static final int[] NODES = {1, 2, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 7};

    /** The timeouts of the profiles are longer than those that a seed draws, so their runs are stretched by this. */
    private static final int PROFILE_PACE = 3;

    /** The longest lease of the profiles {@code lan} and {@code geo}. */
    private static final int STRICT_GEO_LEASE_MILLIS = 1200;

    private static final int[] CROWDS = {0, 0, 0, 250, 2000, 4000};
    private static final int APPLICATIONS = 4;
    private static final int SPARES = 6;

    private static final long MILLI = 1_000_000;

    /** The fastest rate at which chrony slews a clock by default. */
    private static final double SLEWED = 0.0834;

    public final long seed;
    /** The founding members. */
    public final int nodes;

    /** The founding members and the spare machines that may join. A machine's number is its node ID. */
    public final int machines;

    /** When the operators begin to change members; {@link Timeline#NEVER} if they never do. */
    public long changesFromNanos = Timeline.NEVER;

    /** The mean time between two commands that change members. */
    public long changeNanosMean;

    /** The storage format of the {@link StoredCluster} with which the run begins, or 0 for a new cluster. */
    public int oldFormat;

    /** Whether a joiner's settings list all nodes before it, or only itself. */
    private boolean hasAddressBook;

    public int clients;
    /** The clients that have a setup and link faults of their own, by ID. The others reach all nodes directly. */
    public final SortedMap<Integer, ClientSetup> applications = new TreeMap<>();
    /** The idle connections of each node. */
    public int crowd;
    /** The node that carries no tunnels, or -1. */
    public int closedEntrance = -1;

    public final int keys;
    /** The drift bound in the nodes' settings. */
    double clockDrift;
    /** Whether every clock runs as fast or as slowly as it may. */
    private final boolean usesWholeDrift;
    /** The actual drift bound. It exceeds {@link #clockDrift} only in runs that break the bound on purpose. */
    public double clockDriftReal;

    final double[] clockRates;
    public int heartbeatMillis;
    public int electionMillisMin;
    public int electionMillisMax;
    public final int[] leaseMillis;
    /**
     * Whether nodes have the default profile, and so choose their timing. The times above are then those of {@code lan}
     * and set the pace of faults, except in a {@link #shipped} scenario.
     */
    public boolean choosesTiming;

    /** Whether some boots of some nodes fix their timing nevertheless. */
    private boolean mixesTimings;

    private int lanNode = -1;

    /** The leader priority of each node. */
    public final int[] priorities;

    private String placement;
    /** The extra one-way latency of node 0, until the network is healed. */
    long remoteNanos;

    boolean strictLease;

    /** Which nodes have the setting {@code quorumReads}. */
    public enum QuorumReads {
        NONE,
        ALL,
        /** Each restart of a node may switch the setting. */
        MIXED
    }

    QuorumReads quorumReads = QuorumReads.NONE;

    /** Whether each boot of a node draws the setting {@code preallocateLog}. Scripts and clock faults leave it off. */
    private boolean drawsPreallocation = true;

    /** Whether clocks may stop and jump, so that the invariants about real time do not apply. */
    boolean hasClockFaults;

    /** Whether the only faults of clocks are pauses of whole machines and steps of wall clocks. */
    private boolean hasPauses;

    /** Whether so little may be in flight to a follower that a short run can write many windows of log. */
    public boolean hasSmallWindow;

    /**
     * Whether the nodes have the setting {@code earlyCommit}, as far as their version and {@code strictLease} allow it.
     */
    public boolean earlyCommit;

    private boolean statesEarlyCommit = true;

    /** Whether early commit and read leases for prefixes are used for certain, rather than by chance. */
    public boolean geoWrites;

    /**
     * Whether leaders use early commit regardless of the predicted latency gain, which is seldom large enough on the
     * simulated network.
     */
    private boolean offersAtAnyDistance;

    /** Whether all nodes have the etcd port, and with it the Redis and HTTP ports. */
    public boolean hasEtcd;

    private long versionBytes;

    boolean sharedThread;
    SimNetwork.Conditions conditions;
    public long syncNanosMedian;
    double slowSyncShare;
    final long thinkNanos;
    final int pipelineMax;
    public long faultNanosMean;
    public long attemptNanos;
    private int scrubMillis;
    /** The time between two consistency checks; 0 in scripts. */
    private int checkMillis;

    /** Whether nodes keep past revisions. Scripts turn this off, so that it cannot affect their order of events. */
    boolean hasHistory = true;

    /** Mean time between two fillings of disks; 0 if no disk is ever full. */
    public final long fillNanosMean;

    /** How long the first start of the last founding member is delayed. */
    private int lateMillis;

    /** The mean time between two faults that drop large frames, or 0 for none. */
    public long largeFrameLossNanosMean;

    public int valueBytesMax = 2048;

    /** The size of node 0's session table, or 0 for no limit. The others are larger, and so forget other IDs. */
    private int sessionSlots;

    private int expiryGraceMillis;

    /** Each node's memory limit for keys and values, or 0 for no limit. */
    public final long[] memoryBytes;
    /** The size of the leader's ring of send times. With a small ring, late replies find their slot reused. */
    public int sentMax = Parameters.SENT_MAX;

    /** When clients start to send transactions. It may be {@link Timeline#NEVER}. */
    public final long transactionsFromNanos;

    /** The profile whose timing the nodes name or must choose, or null if that is not known in advance. */
    public Settings.Profile profile;

    private String limits;
    private String snapshots;
    /** The settings that each node cycles through from boot to boot, or null if they never vary. */
    private NodeSettings[][] nodeSettings;

    /** Picks a random scenario. If {@code nodes} is 0, the cluster size is random too. */
    public Scenario(long seed, int nodes, RandomGenerator random) {
        this(
                seed,
                nodes,
                new SplittableRandom(seed ^ 0x5350_4152).nextInt(6) == 0 ? 0 : SPARES,
                drawsAuto(seed),
                random);
        if (machines > this.nodes) {
            drawChanges(new SplittableRandom(seed ^ 0x4348_414e));
        }
        drawEarlyCommit(new SplittableRandom(seed ^ 0x4541_524c));
        RandomGenerator aging = new SplittableRandom(seed ^ 0x4147_4544);
        sessionSlots = aging.nextInt(3) == 0 ? clients * aging.nextInt(30, 120) : 0;
        expiryGraceMillis = aging.nextInt(4) == 0 ? aging.nextInt(500) : 0;
        drawApplications(1);
        drawEtcd();
        drawOldFormat();
    }

    private static boolean drawsAuto(long seed) {
        return new SplittableRandom(seed ^ 0x4155_544f).nextInt(5) < 3;
    }

    private Scenario(long seed, int nodes, int spares, boolean choosesTiming, RandomGenerator random) {
        this.seed = seed;
        this.choosesTiming = choosesTiming;
        mixesTimings = choosesTiming && new SplittableRandom(seed ^ 0x4d49_5845).nextInt(4) == 0;
        this.nodes = nodes > 0 ? nodes : NODES[random.nextInt(NODES.length)];
        machines = this.nodes + spares;
        clients = 3 + random.nextInt(4);
        keys = 2 + random.nextInt(4);
        clockDrift = drawDrift(random);
        usesWholeDrift = random.nextInt(4) == 0;
        clockDriftReal = clockDrift;
        clockRates = new double[machines];
        drawTimes(random);
        leaseMillis = new int[machines];
        boolean mixed = random.nextInt(3) > 0;
        int common = NodeSettings.drawLease(random, heartbeatMillis, electionMillisMin, clockDrift);
        for (int i = 0; i < machines; i++) {
            clockRates[i] = drawRate(random, clockDrift);
            leaseMillis[i] =
                    mixed ? NodeSettings.drawLease(random, heartbeatMillis, electionMillisMin, clockDrift) : common;
        }
        strictLease = random.nextInt(6) == 0;
        sharedThread = random.nextInt(2) == 0;
        conditions = drawConditions(random);
        syncNanosMedian = 100_000 + random.nextLong(2 * MILLI);
        slowSyncShare = random.nextInt(2) == 0 ? 0 : 0.03;
        thinkNanos = pace() * (MILLI + random.nextLong(12 * MILLI));
        pipelineMax = 1 + random.nextInt(5);
        faultNanosMean = (long) (MILLI * electionMillisMax * (0.4 + 2.5 * random.nextDouble()));
        attemptNanos = MILLI * (electionMillisMin + random.nextInt(4 * electionMillisMin));
        // A separate generator keeps these choices from changing the other choices of existing seeds.
        RandomGenerator apart = new SplittableRandom(~seed);
        fillNanosMean = apart.nextInt(3) == 0 ? pace() * MILLI * (400 + apart.nextInt(3000)) : 0;
        memoryBytes = new long[machines];
        drawMemory(new SplittableRandom(seed ^ 0x4d45_4d4f));
        priorities = new int[machines];
        transactionsFromNanos = apart.nextInt(5) == 0 ? Timeline.NEVER : MILLI * apart.nextInt(6000);
        limits = NodeSettings.drawLimits(random, clients);
        snapshots = drawSnapshots(random);
        scrubMillis = pace() * (50 + random.nextInt(400));
        checkMillis = pace() * 100;
        lateMillis = random.nextInt(3) == 0 ? random.nextInt(10 * electionMillisMax) : 0;
        largeFrameLossNanosMean = random.nextInt(3) == 0 ? MILLI * electionMillisMax * (5 + random.nextInt(20)) : 0;
        sentMax = new int[] {64, 256, Parameters.SENT_MAX}[random.nextInt(3)];
        if (random.nextBoolean()) {
            drawNodeSettings(random);
        }
        placement = drawPlacement(new SplittableRandom(seed ^ 0x504c_4143));
        if (!choosesTiming) {
            placement += ", byHealth: " + new SplittableRandom(seed ^ 0x4845_414c).nextBoolean();
        }
    }

    private void drawTimes(RandomGenerator random) {
        if (choosesTiming) {
            useTimesOf(Timing.LAN);
            return;
        }
        electionMillisMin = 60 + random.nextInt(120);
        electionMillisMax = electionMillisMin + 40 + random.nextInt(electionMillisMin);
        heartbeatMillis = Math.max(5, electionMillisMin / (4 + random.nextInt(6)));
    }

    private void useTimesOf(Timing timing) {
        heartbeatMillis = (int) (timing.heartbeatNanos() / MILLI);
        electionMillisMin = (int) (timing.electionTimeoutMinNanos() / MILLI);
        electionMillisMax = (int) (timing.electionTimeoutMaxNanos() / MILLI);
    }

    /** The factor by which the fault phase and the pauses between regular events are stretched. */
    public int pace() {
        return choosesTiming && profile == null ? PROFILE_PACE : 1;
    }

    /** Draws a scenario in which nothing prevents early commit or read leases for prefixes. */
    public static Scenario withGeoWrites(long seed, int nodes, RandomGenerator random) {
        Scenario geo = new Scenario(
                seed,
                nodes > 0 ? nodes : Math.max(3, NODES[random.nextInt(NODES.length)]),
                SPARES,
                drawsAuto(seed),
                random);
        geo.drawChanges(random);
        geo.drawEarlyCommit(random);
        geo.earlyCommit = true;
        geo.strictLease = false;
        geo.geoWrites = true;
        geo.drawEtcd();
        return geo;
    }

    private void drawChanges(RandomGenerator random) {
        changesFromNanos = pace() * MILLI * random.nextInt(4000);
        changeNanosMean = pace() * MILLI * (60 + random.nextInt(300));

        hasAddressBook = random.nextInt(3) == 0 || placement.contains("preferredRegion");
    }

    private void drawEarlyCommit(RandomGenerator random) {
        earlyCommit = random.nextBoolean();
        offersAtAnyDistance = random.nextInt(8) > 0;
    }

    private void drawOldFormat() {
        RandomGenerator random = new SplittableRandom(seed ^ 0x464f_524d);
        // The stored keys do not fit in the smallest memory limits.
        boolean isOld = nodes == StoredCluster.NODES && memoryBytes[0] == 0 && random.nextBoolean();
        oldFormat = isOld ? Math.max(1, random.nextInt(-1, Format.LATEST + 1)) : 0;
    }

    private void drawEtcd() {
        if (new SplittableRandom(seed ^ 0x504f_5254).nextInt(3) == 0) {
            withEtcd();
        }
    }

    /** Turns the etcd port on. The smallest ring holds about five changes, and the largest all of a run. */
    public Scenario withEtcd() {
        RandomGenerator random = new SplittableRandom(seed ^ 0x5249_4e47);
        hasEtcd = true;
        versionBytes = 1024L << (2 * random.nextInt(7));
        return this;
    }

    private void drawApplications(int firstClient) {
        RandomGenerator random = new SplittableRandom(seed ^ 0x4150_5053);
        crowd = CROWDS[random.nextInt(CROWDS.length)];
        // Every other client stays as it is, to keep the load on the cluster while the applications are cut off.
        for (int id = firstClient; id < clients; id += profile == null ? 2 : 1) {
            applications.put(id, ClientSetup.draw(this, random));
        }
        int closed = random.nextInt(2 * nodes);
        boolean isNeeded = applications.values().stream().anyMatch(setup -> setup.home() == closed);
        closedEntrance = profile == null || isNeeded ? -1 : closed;
    }

    /** Adds clients, and gives each node this many idle connections. */
    public Scenario withApplications(int idleConnections, ClientSetup... setups) {
        crowd = idleConnections;
        for (ClientSetup setup : setups) {
            applications.put(clients++, setup);
        }
        return this;
    }

    /** Whether operators change the members by chance. */
    public boolean changesMembers() {
        return changesFromNanos != Timeline.NEVER;
    }

    /** Picks different settings for each node and each boot. */
    private void drawNodeSettings(RandomGenerator random) {
        NodeSettings[][] drawn = new NodeSettings[machines][];
        for (int node = 0; node < machines; node++) {
            drawn[node] = new NodeSettings[1 + random.nextInt(3)];
            for (int boot = 0; boot < drawn[node].length; boot++) {
                String ownLimits = NodeSettings.drawLimits(random, clients);
                double ownDrift = drawDrift(random);
                NodeSettings own = nodeSettings(node, 0).changed(random, ownDrift, ownLimits);
                drawn[node][boot] = own;
            }
        }
        nodeSettings = drawn;
        for (NodeSettings[] each : drawn) {
            for (NodeSettings own : each) {
                if (mixesTimings || !choosesTiming) {
                    electionMillisMax = Math.max(electionMillisMax, own.electionMillisMax());
                }
                clockDriftReal = Math.max(clockDriftReal, own.clockDriftMax());
                clockDrift = clockDriftReal;
            }
        }
    }

    /** How long after the others a node is first started. */
    long lateNanos(int node) {
        return node == nodes - 1 ? MILLI * lateMillis : 0;
    }

    /** Keeps a node's clock rate within the drift bound of its next boot. */
    void keepClock(SimNode node, RandomGenerator random) {
        double drift = clockDriftReal(node.id, node.boots);
        if (Math.abs(node.clock.rate() - 1) > drift && !isClockStopping()) {
            node.clock.changeRate(drawRate(random, drift));
        }
    }

    private static double drawDrift(RandomGenerator random) {
        return new double[] {0.001, 0.01, SLEWED, 0.1}[random.nextInt(4)];
    }

    /** Picks a clock rate within the drift bound, often at its limit. */
    public double drawRate(RandomGenerator random, double drift) {
        if (usesWholeDrift) {
            return 1 + (random.nextBoolean() ? drift : -drift);
        }
        return 1 + drift * (random.nextInt(4) == 0 ? random.nextInt(3) - 1 : 2 * random.nextDouble() - 1);
    }

    /** Returns the actual drift bound for a node that has been started {@code boots} times. */
    public double clockDriftReal(int node, int boots) {
        return isBeyondClockBound() || isClockStopping()
                ? clockDriftReal
                : Math.min(clockDriftReal, nodeSettings(node, boots).clockDriftMax());
    }

    /** Returns a scenario without random faults, for a script that injects its own. */
    public static Scenario faultFree(int nodes, int leaseMillis, String limits) {
        return faultFree(nodes, 0, leaseMillis, limits);
    }

    /** Returns a scenario without random faults, and with spare machines that can join. */
    public static Scenario faultFree(int nodes, int spares, int leaseMillis, String limits) {
        return withoutFaults(new Scenario(0, nodes, spares, false, new SplittableRandom(nodes)), leaseMillis, limits);
    }

    private static Scenario withoutFaults(Scenario faultFree, int leaseMillis, String limits) {
        Arrays.fill(faultFree.clockRates, 1);
        Arrays.fill(faultFree.leaseMillis, leaseMillis);
        Arrays.fill(faultFree.memoryBytes, 0);
        faultFree.clockDrift = 0.01;
        faultFree.clockDriftReal = 0;
        faultFree.heartbeatMillis = 20;
        faultFree.electionMillisMin = 100;
        faultFree.electionMillisMax = 200;
        faultFree.attemptNanos = 200 * MILLI;
        faultFree.strictLease = false;
        faultFree.conditions = SimNetwork.Conditions.HEALTHY;
        faultFree.syncNanosMedian = 200_000;
        faultFree.slowSyncShare = 0;
        Arrays.fill(faultFree.priorities, 0);
        faultFree.placement = "byLatency: false";
        faultFree.remoteNanos = 0;
        faultFree.limits = limits;
        faultFree.lateMillis = 0;
        faultFree.checkMillis = 0;
        faultFree.hasHistory = false;
        faultFree.drawsPreallocation = false;
        faultFree.largeFrameLossNanosMean = 0;
        faultFree.sentMax = Parameters.SENT_MAX;
        faultFree.nodeSettings = null;
        faultFree.snapshots = "everyLogBytes: 1GiB";
        return faultFree;
    }

    /** Returns a cluster with the default settings of a profile, and two clients in each of three regions. */
    public static Scenario shipped(Settings.Profile profile, int voters, int learners) {
        return shipped(0, profile, voters, learners);
    }

    /** Like {@link #shipped(Settings.Profile, int, int)}, with a random profile, size and set of features. */
    public static Scenario shipped(long seed, int voters, RandomGenerator random) {
        Scenario shipped = shipped(
                seed,
                random.nextInt(3) == 0 ? Settings.Profile.LAN : Settings.Profile.GEO,
                voters > 0 ? voters : random.nextInt(3) == 0 ? 5 : 3,
                random.nextInt(4) == 0 ? 1 : 0);
        if (new SplittableRandom(seed ^ 0x4155_544f).nextInt(4) > 0) {
            shipped.withoutProfile();
        }
        shipped.earlyCommit = random.nextInt(3) == 0;
        shipped.drawsPreallocation = true;
        shipped.clients += APPLICATIONS;
        shipped.drawApplications(shipped.clients - APPLICATIONS);

        shipped.sharedThread = random.nextBoolean();
        shipped.drawEtcd();
        if (random.nextBoolean()) {
            Arrays.setAll(shipped.priorities, node -> random.nextInt(3));
        }
        if (random.nextInt(4) == 0) {
            shipped.snapshots = "everyLogBytes: 64KiB";
        }
        shipped.clockDriftReal = shipped.clockDrift;
        Arrays.setAll(shipped.clockRates, node -> shipped.drawRate(random, shipped.clockDrift));
        return random.nextBoolean() ? shipped.withSmallWindow() : shipped;
    }

    /** Leaves the nodes of a {@link #shipped} scenario to find the timing of its profile by themselves. */
    public Scenario withoutProfile() {
        choosesTiming = true;
        placement = "";
        return this;
    }

    /**
     * Has one node of a cluster {@link #withoutProfile} name the profile {@code lan}, whose pongs are like 0.11.0's.
     */
    public Scenario withLanAt(int node) {
        lanNode = node;
        return this;
    }

    public Scenario withSmallWindow() {
        hasSmallWindow = true;
        limits += ", batchBytesMax: 8KiB, inflightBytesMax: " + SMALL_WINDOW_BYTES;
        return this;
    }

    /** Like {@link #shipped(Settings.Profile, int, int)}, with other random timers. */
    public static Scenario shipped(long seed, Settings.Profile profile, int voters, int learners) {
        Scenario shipped = withoutFaults(
                new Scenario(seed, voters, learners, false, new SplittableRandom(voters)),
                0,
                "keyBytesMax: 64, valueBytesMax: 32KiB, diskReserveBytes: " + DISK_RESERVE_BYTES);
        shipped.profile = profile;
        shipped.clients = 6;
        shipped.valueBytesMax = 32 << 10;
        shipped.attemptNanos = 1000 * MILLI;
        shipped.scrubMillis = 10_000;
        Timing timing = shipped.settings(0, 0).toParameters().timing();
        shipped.useTimesOf(timing);
        shipped.faultNanosMean = MILLI * shipped.electionMillisMax;
        Arrays.fill(shipped.leaseMillis, (int) timing.leaseMillis());
        return shipped;
    }

    /** Makes clients wait for a response for longer than the holder of a read lease can delay it. */
    public Scenario withLongClientTimeout() {
        attemptNanos = 2000 * MILLI;
        return this;
    }

    /** Gives each stage a thread of its own. */
    public Scenario dedicated() {
        sharedThread = false;
        return this;
    }

    /** Sets a node's memory limit for keys and values. */
    public Scenario memory(int node, long bytes) {
        memoryBytes[node] = bytes;
        return this;
    }

    MemoryBounds memory(int node) {
        long slots = sessionSlots == 0 ? Long.MAX_VALUE : sessionSlots + 40L * node;
        long ringBytes = versionBytes * (1 + node % 3);
        return memoryBytes[node] == 0
                ? new MemoryBounds(Long.MAX_VALUE, Long.MAX_VALUE, 0, slots, ringBytes)
                : new MemoryBounds(memoryBytes[node], 2 * memoryBytes[node] + EMPTY_TABLE_BYTES, 0, slots, ringBytes);
    }

    /** Sets a node's configured drift bound and its actual clock rate. */
    public Scenario clock(int node, double drift, double rate) {
        if (nodeSettings == null) {
            NodeSettings[][] plain = new NodeSettings[machines][];
            for (int each = 0; each < machines; each++) {
                plain[each] = new NodeSettings[] {nodeSettings(each, 0)};
            }
            nodeSettings = plain;
        }
        nodeSettings[node][0] = nodeSettings[node][0].withClockDriftMax(drift);
        clockRates[node] = rate;
        clockDrift = Math.max(clockDrift, drift);
        clockDriftReal = clockDrift;
        return this;
    }

    /** Gives all nodes other limits from their second start on. */
    public Scenario withLimitsAfterRestart(String otherLimits) {
        NodeSettings first = nodeSettings(0, 0);
        limits = otherLimits;
        NodeSettings[] boots = {first, nodeSettings(0, 0)};
        nodeSettings = new NodeSettings[machines][];
        Arrays.fill(nodeSettings, boots);
        return this;
    }

    /** Begins with the stored cluster of this storage format. */
    public Scenario fromFormat(int format) {
        oldFormat = format;
        return this;
    }

    /** Makes snapshots frequent. */
    public Scenario withSnapshots() {
        snapshots = "everyLogBytes: 1KiB";
        return this;
    }

    /** Sets the size of the leader's ring of send times. */
    public Scenario withSendTimeSlots(int messages) {
        sentMax = messages;
        return this;
    }

    /** Makes a node the preferred leader once it has been healthy for {@code settleMillis}. */
    public Scenario prefer(int node, int settleMillis) {
        priorities[node] = 1;
        placement = "settleMillis: " + settleMillis;
        return this;
    }

    /**
     * Leaves early commit and placement to their defaults, except for these settings of the group {@code placement}.
     */
    public Scenario withPlacement(String settings) {
        statesEarlyCommit = false;
        placement = settings;
        return this;
    }

    /** Moves leadership away from a node with bad links or a slow disk. */
    public Scenario byHealth() {
        placement += ", byHealth: true";
        return this;
    }

    /** Places the leader by client latency, and adds {@code nanos} to the latency of node 0. */
    public Scenario byLatency(long nanos, int settleMillis) {
        remoteNanos = nanos;
        placement = "byLatency: true, settleMillis: " + settleMillis;
        return this;
    }

    /** Sets the election timeout and the snapshot settings, and allows large values. */
    public Scenario slow(int electionMillis, String snapshotSettings) {
        valueBytesMax = 256 << 10;
        electionMillisMin = electionMillis;
        electionMillisMax = electionMillis + electionMillis / 3;
        heartbeatMillis = electionMillis / 8;
        snapshots = snapshotSettings;
        return this;
    }

    /** Makes clocks run 30% fast or slow, although the configured bound is 0.1%. */
    public Scenario beyondClockBound(RandomGenerator random) {
        drawsPreallocation = false;
        clockDrift = 0.001;
        clockDriftReal = 0.3;
        nodeSettings = null;
        for (int i = 0; i < machines; i++) {
            clockRates[i] = 1 + clockDriftReal * (random.nextBoolean() ? 1 : -1);
        }
        return this;
    }

    /** Allows a clock to stop. Overlapping leases are then expected, so only their effect on reads is checked. */
    public Scenario clockStops() {
        clockDriftReal = 1;
        return this;
    }

    public Scenario withClockFaults() {
        drawsPreallocation = false;
        hasClockFaults = true;
        return this;
    }

    /** Lets machines pause, while all clocks have the right rate. */
    public Scenario withPauses() {
        hasPauses = true;
        clockDriftReal = 0;
        Arrays.fill(clockRates, 1);
        return withClockFaults();
    }

    public boolean hasPauses() {
        return hasPauses;
    }

    /** Whether a pause may stop the wall clock too. */
    public boolean stopsWallClocks() {
        return hasPauses && seed % 3 != 0;
    }

    public Scenario with(QuorumReads which) {
        quorumReads = which;
        return this;
    }

    /** Uses its own random numbers, so that it changes no other choice of the scenario. */
    private boolean preallocates(int node, int boots) {
        return drawsPreallocation && new SplittableRandom(~((seed * machines + node) * 1000 + boots)).nextBoolean();
    }

    private boolean hasQuorumReads(int node, int boots) {
        return quorumReads == QuorumReads.MIXED
                ? new SplittableRandom((seed * machines + node) * 1000 + boots).nextBoolean()
                : quorumReads == QuorumReads.ALL;
    }

    /** Whether the age of a bounded read must be true. With quorum reads, it must be so for any clock. */
    public boolean hasTrueAges() {
        return keepsClockBound() || quorumReads == QuorumReads.ALL || (hasPauses && !stopsWallClocks());
    }

    public boolean keepsClockBound() {
        return !isBeyondClockBound() && !hasClockFaults;
    }

    /** Whether clocks are so wrong that leases must be expected to overlap the commits of later leaders. */
    public boolean overlapsLeases() {
        return isClockStopping() || hasClockFaults;
    }

    private boolean isClockStopping() {
        return clockDriftReal >= 1;
    }

    boolean isBeyondClockBound() {
        return clockDriftReal > clockDrift;
    }

    /** Returns the bounds that the settings file cannot express. */
    Dependencies.Bounds bounds(MemoryBounds memory) {
        // With the real size of a part, the clients of the etcd port would need thousands of keys to reach one.
        int partKeyBytesMax = hasEtcd ? 256 : LeaseEnding.KEY_BYTES_MAX;
        return new Dependencies.Bounds(
                leaseMillisMax(), sentMax, memory, offersAtAnyDistance, TableHash.seeded(0), partKeyBytesMax);
    }

    /** No node ever asks for a longer lease. */
    public long leaseMillisMax() {
        long max = mixesTimings ? STRICT_GEO_LEASE_MILLIS : choosesTiming ? Timing.GEO.leaseMillis() : 0;
        for (int node = 0; node < machines && (mixesTimings || !choosesTiming); node++) {
            for (int boot = 0; boot < (nodeSettings == null ? 1 : nodeSettings[node].length); boot++) {
                max = Math.max(max, nodeSettings(node, boot).leaseMillis());
            }
        }
        return max;
    }

    /** Returns the settings for a node that has been started {@code boots} times. */
    NodeSettings nodeSettings(int node, int boots) {
        return nodeSettings != null
                ? nodeSettings[node][boots % nodeSettings[node].length]
                : new NodeSettings(
                        heartbeatMillis,
                        electionMillisMin,
                        electionMillisMax,
                        leaseMillis[node],
                        clockDrift,
                        strictLease,
                        sharedThread,
                        limits);
    }

    /** Returns the settings for a node that has been started {@code boots} times. */
    public Settings settings(int node, int boots) {
        NodeSettings own = nodeSettings(node, boots);
        StringBuilder text = new StringBuilder();
        text.append("nodeId: ").append(node).append("\nclusterId: simulated\nmembers:\n");
        for (int i = node < nodes || hasAddressBook ? 0 : node; i < Math.max(nodes, node + 1); i++) {
            text.append("  - {id: " + i + ", peer: 'node" + i + ":7100', client: 'node" + i + ":7200', region: r"
                    + i % 2 + ", priority: " + priorities[i] + "}\n");
        }
        text.append("dataDir: data");
        text.append("\npreallocateLog: ").append(preallocates(node, boots));
        text.append(timingSettings(node, boots));
        boolean isStrict = own.strictLease() && !geoWrites;
        text.append("\nstrictLease: ").append(isStrict);
        text.append("\nquorumReads: ").append(hasQuorumReads(node, boots));
        if (statesEarlyCommit && (!choosesTiming || geoWrites || (earlyCommit && seed % 3 == 0))) {
            text.append("\nearlyCommit: ").append(earlyCommit && !isStrict);
        }
        text.append("\nexpiryGraceMillis: ").append(expiryGraceMillis);
        text.append("\nclockDriftMax: ").append(own.clockDriftMax());
        text.append("\nlimits: {").append(own.limits()).append("}");
        text.append("\nsnapshots: {").append(snapshots).append("}");
        text.append("\nplacement: {").append(placement).append("}");
        text.append("\ncheck: {everyMillis: ").append(checkMillis).append("}");
        text.append("\nhistory: {bytesMax: ")
                .append(hasHistory ? 16 << (2 * ((seed + node) & 3)) : 0)
                .append("KiB}");
        text.append("\nscrub: {everyMillis: ").append(scrubMillis).append("}\n");
        return Settings.parse("node" + node + ".yaml", text.toString());
    }

    private String timingSettings(int node, int boots) {
        NodeSettings own = nodeSettings(node, boots);
        String ownTimes = "\nheartbeatMillis: " + own.heartbeatMillis() + "\nleaseMillis: " + own.leaseMillis()
                + "\nelectionTimeoutMillis: {min: " + own.electionMillisMin() + ", max: " + own.electionMillisMax()
                + "}";
        if (mixesTimings) {
            List<String> choices = List.of("", "", "", "\nprofile: lan", "\nprofile: geo", ownTimes);
            return choices.get(new SplittableRandom((seed * machines + node) * 1009 + boots).nextInt(choices.size()));
        } else if (choosesTiming) {
            return node == lanNode ? "\nprofile: lan" : "";
        }
        return profile == null ? ownTimes : "\nprofile: " + profile.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return nodes + " nodes, " + (changesMembers() ? "changing members, " : "")
                + (oldFormat > 0 ? "from format " + oldFormat + ", " : "") + clients + " clients on "
                + keys + " keys, drift " + clockDrift + " with rates "
                + Arrays.toString(clockRates) + ", heartbeat " + heartbeatMillis + ", election "
                + electionMillisMin + ".." + electionMillisMax + ", leases " + Arrays.toString(leaseMillis)
                + " ms" + (choosesTiming ? ", profile auto" : "") + (mixesTimings ? " or fixed" : "")
                + (earlyCommit ? ", earlyCommit" : "")
                + (hasEtcd ? ", etcd with rings from " + versionBytes + " bytes" : "")
                + (strictLease ? ", strictLease" : "") + (sharedThread ? ", shared" : ", dedicated") + ", "
                + conditions + (fillNanosMean > 0 ? ", full disks" : "")
                + (largeFrameLossNanosMean > 0 ? ", loss of large frames" : "")
                + (memoryBytes[0] > 0 ? ", memory " + Arrays.toString(memoryBytes) : "")
                + (sessionSlots > 0 ? ", " + sessionSlots + " session slots" : "")
                + (expiryGraceMillis > 0 ? ", expiry grace " + expiryGraceMillis + " ms" : "")
                + (lateMillis > 0 ? ", one " + lateMillis + " ms late" : "") + ", fsync " + syncNanosMedian
                + " ns, limits {"
                + limits + "}, snapshots {"
                + snapshots + "}" + (nodeSettings == null ? "" : ", settings " + Arrays.deepToString(nodeSettings))
                + ", "
                + sentMax
                + " slots for send times, priorities " + Arrays.toString(priorities) + ", placement {" + placement
                + "}, crowd " + crowd + ", " + applications;
    }

    /** In a quarter of the seeds, limits each node's memory to a few large values. */
    private void drawMemory(RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            Arrays.setAll(memoryBytes, node -> 3000 + random.nextInt(6000));
        }
    }

    private static SimNetwork.Conditions drawConditions(RandomGenerator random) {
        boolean ordered = random.nextInt(2) == 0;
        long min = 50_000 + random.nextLong(MILLI);
        long max = min + 100_000 + random.nextLong(4 * MILLI);
        double slow = random.nextInt(3) == 0 ? 0 : 0.07 * random.nextDouble();
        double loss = random.nextInt(3) == 0 ? 0 : 0.04 * random.nextDouble();
        double repeat = ordered ? 0 : 0.03 * random.nextDouble();
        return new SimNetwork.Conditions(min, max, slow, 150 * MILLI, loss, repeat, ordered);
    }

    private static String drawSnapshots(RandomGenerator random) {
        if (random.nextInt(3) == 0) {
            return "everyLogBytes: 1GiB";
        }
        return "everyLogBytes: " + (1 + random.nextInt(16)) + "KiB, keepLogBytes: " + random.nextInt(12)
                + "KiB, bytesPerSecondMax: " + (8 << random.nextInt(12)) + "KiB";
    }

    /** In half of the seeds, enables leader placement with delays so short that transfers overlap with faults. */
    private String drawPlacement(RandomGenerator random) {
        if (random.nextBoolean()) {
            return choosesTiming ? "" : "byLatency: false";
        }
        for (int i = 0; i < machines; i++) {
            priorities[i] = random.nextInt(3);
        }
        boolean byLatency = random.nextBoolean();
        remoteNanos = byLatency ? random.nextLong(5 * MILLI) : 0;
        return "settleMillis: " + ((mixesTimings ? 4 : 1) * electionMillisMax + random.nextInt(4 * electionMillisMax))
                + ", byLatency: " + byLatency
                + (random.nextInt(4) == 0 ? ", preferredRegion: r" + Math.min(1, nodes - 1) : "");
    }
}
