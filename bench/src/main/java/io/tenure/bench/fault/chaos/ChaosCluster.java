package io.tenure.bench.fault.chaos;

import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.NodeEnvironment;
import io.tenure.bench.process.NodeOutput;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.relay.RelayNet;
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
import java.util.stream.Collectors;

/**
 * Node processes that reach each other through relays and, where asked for, have disks that can be filled: file systems of
 * their own where the machine allows that, else quotas. However it ends, it
 * leaves no process and no mount.
 */
public final class ChaosCluster implements AutoCloseable {
    /** Goes among the limits in the settings of nodes that have no file systems of their own, and disks to be filled. */
    public static final String QUOTA = "dataBytesMax: " + QuotaFill.BYTES_MAX;

    private static final String CONNECTED = "connected to node ";

    private final RelayNet net;
    private final Map<Integer, SmallDisk> mounted = new TreeMap<>();
    private final Map<Integer, Integer> relayPorts = new TreeMap<>();
    private final Map<Integer, Integer> httpPorts = new TreeMap<>();
    /** For each node that was added, its output since it has been behind its relay. */
    private final Map<Integer, NodeOutput> outputsBehindRelay = new TreeMap<>();

    private final ChaosSetup setup;
    private final Optional<Geography> geography;
    private final Set<Integer> learners = new HashSet<>();

    /** The nodes that run the old build, if there is one: node 1, and each that replaces such a node. */
    private final Set<Integer> oldNodes = new HashSet<>();

    private final Path folder;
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
        folder = plan.folder();
        net = new RelayNet(seed);
        geography = setup.regions().map(matrix -> new Geography(matrix, net));
        setup.oldBuild().ifPresent(build -> oldNodes.add(1));
        Runtime.getRuntime().addShutdownHook(hook);
        boolean done = false;
        try {
            for (int id = 0; id < plan.nodes(); id++) {
                mount(id);
                place(id);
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
                    if (setup.earlyCommit() && !oldNodes.contains(id)) {
                        lines.add("earlyCommit: true");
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
            done = true;
        } finally {
            if (!done) {
                closeSurroundings();
            }
        }
    }

    private void place(int id) {
        geography.ifPresent(map -> map.place(id, map.region(id)));
    }

    private void mount(int id) throws IOException {
        if (smallDisks) {
            mounted.put(id, SmallDisk.mount(disk(folder, id)));
        }
    }

    private int relayPort(int id, int peerPort) throws IOException {
        if (!relayPorts.containsKey(id)) {
            relayPorts.put(id, net.openForPeers(Arena::place, id, peerPort));
        }
        return relayPorts.get(id);
    }

    /** The port of a node's metrics. */
    int httpPort(int id) {
        try {
            if (!httpPorts.containsKey(id)) {
                httpPorts.put(id, FreePorts.find(1).get(0));
            }
            return httpPorts.get(id);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The address at which other nodes should reach this one. The first call opens the relay, so the node's peer port must be final. */
    String relayAddress(int id) throws IOException {
        return "127.0.0.1:" + relayPort(id, processes.peerPort(id));
    }

    /** Prepares a node that replaces a member once it is started, and returns its ID. */
    int addReplacementOf(int member) throws IOException {
        int id = processes.nextId();
        mount(id);
        geography.ifPresent(map -> map.place(id, map.regionOfNode(member)));
        if (oldNodes.contains(member)) {
            oldNodes.add(id);
        }
        return processes.addNode("--replaces", Integer.toString(member));
    }

    /** Prepares a node that stays a learner, and returns its ID. */
    int addLearner() throws IOException {
        int id = processes.nextId();
        mount(id);
        place(id);
        learners.add(id);
        return processes.addNode();
    }

    Set<Integer> learners() {
        return learners;
    }

    ChaosSetup setup() {
        return setup;
    }

    /** The client address that belongs into the member list. */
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

    /**
     * Notes that an added node has restarted behind its relay. A node can join only with the port that it listens on, so until now its
     * peers have connected to it directly, and it has learned their real ports from them. Cuts may have missed those links.
     */
    void onRestartedBehindRelay(int id) {
        outputsBehindRelay.put(id, NodeOutput.fromNow(processes, id));
    }

    /** Describes each node that has reached a current member without its relay. No cut or delay applies to such a connection. */
    List<String> relayBypasses() {
        List<String> bypassed = new ArrayList<>();
        for (int from : processes.ids()) {
            NodeOutput output = outputsBehindRelay.getOrDefault(from, NodeOutput.fromStart(processes, from));
            if (!NodeOutput.fromStart(processes, from).says(CONNECTED)) {
                bypassed.add("node " + from + " has never logged \"" + CONNECTED.strip()
                        + "\", so its connections cannot be checked");
            }
            for (int to : processes.ids()) {
                String direct = CONNECTED + to + " at 127.0.0.1:" + processes.peerPort(to);
                if (output.lines().stream().anyMatch(line -> line.endsWith(direct))) {
                    bypassed.add("node " + from + " " + direct
                            + " and not through the relay, so network faults may have missed it");
                }
            }
        }
        return bypassed;
    }

    /** Whether nodes can have file systems of their own here, below this folder. */
    public static boolean canMountDisks(Path folder) throws IOException {
        return SmallDisk.isPossible(folder.resolve("probe"));
    }

    private static Path disk(Path folder, int id) {
        return folder.resolve("disk_" + id);
    }

    /** The nodes. */
    public ProcessCluster processes() {
        return processes;
    }

    /** What lies between them. */
    RelayNet net() {
        return net;
    }

    /** What a node writes to. */
    NodeDisk disk(int id) {
        return smallDisks ? mounted.get(id) : new QuotaFill(processes.dataFolder(id));
    }

    /** Has everything on disk stay when this is closed. */
    public void keep() {
        kept = true;
    }

    @Override
    public void close() throws IOException {
        processes.close();
        closeSurroundings();
    }

    private void closeSurroundings() throws IOException {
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
            return; // The JVM is going down: the hook does the same as we.
        }
    }
}
