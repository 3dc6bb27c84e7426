package io.tenure.bench.fault.chaos;

import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.relay.RelayNet;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Node processes that connect to each other through relays, and whose disks can be filled. A disk is a small file
 * system if mounting is allowed, and otherwise a quota. Closing the cluster or exiting the JVM removes all processes
 * and mounts.
 */
public final class ChaosCluster implements AutoCloseable {
    /** The entry of the {@code limits} setting with which a disk can be filled without mounting a file system. */
    public static final String QUOTA = "dataBytesMax: " + QuotaFill.BYTES_MAX;

    private static final int OLD_NODE = 1;

    private final RelayNet net;
    private final Map<Integer, SmallDisk> mounted = new TreeMap<>();
    private final Map<Integer, Integer> relayPorts = new TreeMap<>();
    private final Map<Integer, Integer> httpPorts = new TreeMap<>();

    private final Map<Integer, Integer> etcdPorts = new ConcurrentHashMap<>();
    private final ChaosSetup setup;
    private final Optional<Geography> geography;
    private final Set<Integer> learners = new HashSet<>();

    /** The nodes that run the old build, if there is one: node 1, and each that replaces such a node. */
    private final Set<Integer> oldNodes = new HashSet<>();

    private final ClusterPlan plan;
    private final boolean smallDisks;
    private final ProcessCluster processes;
    private final Thread hook = new Thread(() -> mounted.values().forEach(SmallDisk::abandon), "unmount");
    private boolean kept;

    /**
     * Prepares everything and starts no node yet.
     *
     * @param plan whose settings hold {@link #QUOTA} among the limits, if disks are to be filled
     * @param smallDisks whether nodes get file systems of their own; see {@link #canMountDisks}
     * @param metrics whether nodes get HTTP ports, which a plan with read leases needs
     * @throws IOException if that is not possible here, or there are no free ports
     */
    public ChaosCluster(ClusterPlan plan, long seed, boolean smallDisks, boolean metrics, ChaosSetup setup)
            throws IOException {
        this.setup = setup;
        this.smallDisks = smallDisks;
        this.plan = plan;
        net = new RelayNet(seed);
        geography = setup.regions().map(matrix -> new Geography(matrix, net));
        setup.oldBuild().ifPresent(build -> oldNodes.add(OLD_NODE));
        Runtime.getRuntime().addShutdownHook(hook);

        try {
            for (int id : IntStream.range(0, plan.nodes()).toArray()) {
                prepareMachine(id, map -> map.region(id));
            }
            processes = new ProcessCluster(plan, new NodeEnvironment() {
                @Override
                public int peerPort(int from, int to, int peerPort) throws IOException {
                    return relayPort(to, peerPort);
                }

                @Override
                public Path dataDir(int id, Path folder) {
                    return smallDisks ? disk(folder, id) : folder;
                }

                @Override
                public List<String> settings(int id) {
                    List<String> lines = new ArrayList<>();
                    if (metrics) {
                        lines.add("http: {port: " + httpPort(id) + "}");
                    }
                    if (setup.etcd()) {
                        lines.add("etcd: {port: " + freePort(etcdPorts, id) + "}");
                    }
                    if (setup.earlyCommit()) {
                        lines.add("earlyCommit: true");
                    }
                    if (setup.quorumReads()) {
                        lines.add(ClusterPlan.QUORUM_READS);
                    }
                    if (setup.preallocateLog()) {
                        lines.add(ClusterPlan.PREALLOCATE_LOG);
                    }
                    return lines;
                }

                @Override
                public ClusterPlan planOf(int id, ClusterPlan all) {
                    return oldNodes.contains(id)
                            ? all.withNodeJar(setup.oldBuild().orElseThrow().resolve(ChaosSetup.NODE_JAR))
                            : all;
                }
            });
        } catch (IOException | RuntimeException e) {
            closeRelaysAndDisks();
            throw e;
        }
    }

    /** Creates certificates if the setup has TLS, and starts the nodes. */
    public void start() throws IOException, InterruptedException {
        if (setup.tls()) {
            ClusterCertificates certificates = new ClusterCertificates(plan);
            certificates.secure(processes);
            net.useTlsForPeers(certificates.firstNodeFiles());
        }
        processes.startAll();
    }

    /** Gives a node its region and its disk. */
    private void prepareMachine(int id, Function<Geography, String> region) throws IOException {
        geography.ifPresent(map -> map.place(id, region.apply(map)));
        if (smallDisks) {
            mounted.put(id, SmallDisk.mount(disk(plan.folder(), id)));
        }
    }

    private int relayPort(int id, int peerPort) throws IOException {
        if (!relayPorts.containsKey(id)) {
            relayPorts.put(id, net.openForPeers(ChaosEnvironment::place, id, peerPort));
        }
        return relayPorts.get(id);
    }

    /** The port of a node's metrics. */
    int httpPort(int id) {
        return freePort(httpPorts, id);
    }

    /** The addresses of the members' etcd ports. Any thread may call it. */
    List<String> etcdAddresses() {
        return processes.ids().stream()
                .filter(etcdPorts::containsKey)
                .map(id -> NodeEnvironment.LISTENING_HOST + ":" + etcdPorts.get(id))
                .toList();
    }

    private static int freePort(Map<Integer, Integer> chosen, int id) {
        try {
            if (!chosen.containsKey(id)) {
                chosen.put(id, FreePorts.find(1).get(0));
            }
            return chosen.get(id);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The address at which other nodes should reach this one. The first call opens the relay, so the node's peer port
     * must be final.
     */
    String relayAddress(int id) throws IOException {
        return "127.0.0.1:" + relayPort(id, processes.peerPort(id));
    }

    /** Prepares a node that replaces a member once it is started, and returns its ID. */
    int addReplacementOf(int member) throws IOException {
        int id = processes.nextId();
        prepareMachine(id, map -> map.regionOfNode(member));
        if (oldNodes.contains(member)) {
            oldNodes.add(id);
        }
        return processes.addNode("--replaces", Integer.toString(member));
    }

    /** Prepares a node that stays a learner, and returns its ID. */
    int addLearner() throws IOException {
        int id = processes.nextId();
        prepareMachine(id, map -> map.region(id));
        learners.add(id);
        return processes.addNode();
    }

    Set<Integer> learners() {
        return learners;
    }

    ChaosSetup setup() {
        return setup;
    }

    /** Returns the client address that a node advertises in the member list. */
    String advertisedAddress(int id) {
        return geography
                .map(map -> map.advertisedAddress(id, processes.clientPort(id)))
                .orElse(processes.address(id));
    }

    /** The addresses of all members, as seen from the region of the client with this number. Any thread may call it. */
    String addressesFor(int client) {
        return geography
                .map(map -> processes.ids().stream()
                        .map(id -> map.address(map.region(client), id, processes.clientPort(id)))
                        .collect(Collectors.joining(",")))
                .orElse(processes.addresses());
    }

    /** Returns whether this process may mount file systems below the given directory. */
    public static boolean canMountDisks(Path folder) throws IOException {
        return SmallDisk.isPossible(folder.resolve("probe"));
    }

    private static Path disk(Path folder, int id) {
        return folder.resolve("disk_" + id);
    }

    public ProcessCluster processes() {
        return processes;
    }

    RelayNet net() {
        return net;
    }

    NodeDisk disk(int id) {
        return smallDisks ? mounted.get(id) : new QuotaFill(processes.dataFolder(id));
    }

    /** Keeps the contents of the mounted disks when the cluster is closed. */
    public void keep() {
        kept = true;
    }

    @Override
    public void close() throws IOException {
        processes.close();
        closeRelaysAndDisks();
    }

    private void closeRelaysAndDisks() throws IOException {
        net.close();
        for (SmallDisk disk : mounted.values()) {
            if (kept) {
                disk.closeAndKeep();
            } else {
                disk.close();
            }
        }
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // The JVM is shutting down, and the hook unmounts the disks.
        }
    }
}
