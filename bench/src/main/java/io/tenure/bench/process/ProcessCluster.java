package io.tenure.bench.process;

import io.tenure.client.security.Credentials;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;

/**
 * A cluster of node processes on this machine, on free ports of the loopback address. One thread controls it. However it
 * ends, its processes end with it: by {@link #close}, or with this JVM.
 */
public final class ProcessCluster implements AutoCloseable {
    static final String CLUSTER_ID = "processes";

    private static final Duration TERM_PATIENCE = Duration.ofSeconds(20);
    private static final String LOOPBACK = "127.0.0.1:";

    private final NodeEnvironment surroundings;
    /** Every node that there has ever been. Other threads may read it. */
    private final Map<Integer, Node> nodes = new ConcurrentSkipListMap<>();

    private final Set<Integer> retired = ConcurrentHashMap.newKeySet();
    private final Thread hook = new Thread(this::destroyAll, "kill-nodes");
    private volatile ClusterPlan plan;

    private record Node(int clientPort, int peerPort, NodeProcess process, NodeStatusProbe probe) {}

    /** Who leads, in which term. */
    public record Leader(int id, long term) {}

    /**
     * Writes the settings, and starts nothing yet.
     *
     * @throws IOException if the folder can't be written or there are no free ports
     */
    public ProcessCluster(ClusterPlan plan) throws IOException {
        this(plan, NodeEnvironment.PLAIN);
    }

    /**
     * The same in other surroundings.
     *
     * @throws IOException if the folder can't be written or there are no free ports
     */
    public ProcessCluster(ClusterPlan plan, NodeEnvironment surroundings) throws IOException {
        this.plan = plan;
        this.surroundings = surroundings;
        Files.createDirectories(plan.folder());
        for (int id = 0; id < plan.nodes(); id++) {
            prepare(id, FreePorts.find(2), List::of);
        }
        for (int id : ids()) {
            writeSettings(id, members(id));
        }
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** {@code ports} are the client port and the peer port. */
    private void prepare(int id, List<Integer> ports, Supplier<List<String>> subcommand) {
        Supplier<String[]> arguments = () -> Stream.concat(
                        subcommand.get().stream(),
                        Stream.of("--conf", settingsFile(id).toString()))
                .toArray(String[]::new);
        NodeProcess process =
                new NodeProcess(() -> surroundings.planOf(id, plan).command(arguments.get()), output(id));
        NodeStatusProbe probe = new NodeStatusProbe(HostPort.parse(LOOPBACK + ports.get(0)));
        nodes.put(id, new Node(ports.get(0), ports.get(1), process, probe));
    }

    /** The ID of the node that {@link #addNode} prepares next. */
    public int nextId() {
        return nodes.size();
    }

    /**
     * Prepares a node that runs {@code tenure join} at each start, and returns its ID. It is not started yet.
     *
     * @param options further options of that command
     */
    public int addNode(String... options) throws IOException {
        int id = nextId();
        String cluster = addresses();
        prepare(id, FreePorts.find(2), () -> joinArguments(id, cluster, options));
        writeSettingsOfAddedNode(id);
        return id;
    }

    private List<String> joinArguments(int id, String cluster, String... options) {
        List<String> join = new ArrayList<>(
                List.of("join", "--cluster", cluster, "--client", address(id), "--peer", LOOPBACK + peerPort(id)));
        join.addAll(List.of(options));
        return join;
    }

    /** Gives a node from {@link #addNode} another peer port, from its next start on. The caller updates the member list. */
    public void changePeerPort(int id) throws IOException {
        Node node = nodes.get(id);
        nodes.put(id, new Node(node.clientPort, FreePorts.find(1).get(0), node.process, node.probe));
        writeSettingsOfAddedNode(id);
    }

    private void writeSettingsOfAddedNode(int id) throws IOException {
        // A node that joins needs the list only to reach the others through relays.
        writeSettings(id, surroundings == NodeEnvironment.PLAIN ? List.of() : members(id));
    }

    /** Stops a node that was removed from the cluster, and leaves it out of {@link #ids}. Its files stay. */
    public void retire(int id) throws InterruptedException {
        retired.add(id);
        if (isRunning(id)) {
            terminate(id);
        }
    }

    /** Makes nodes run another {@code node.jar}, from their next start on. */
    public void changeNodeJar(Path nodeJar) {
        plan = plan.withNodeJar(nodeJar);
    }

    /**
     * Gives nodes other settings, from their next start on.
     *
     * @param lines of YAML besides those that name nodes, addresses and folder
     */
    public void changeSettings(List<String> lines) throws IOException {
        changeSettings(id -> lines);
    }

    /** The same with settings that depend on the node's ID. Each node must get the same number of lines. */
    public void changeSettings(IntFunction<List<String>> lines) throws IOException {
        for (int id : ids()) {
            Path file = settingsFile(id);
            List<String> own = Files.readAllLines(file);
            List<String> changed =
                    new ArrayList<>(own.subList(0, own.size() - plan.settings().size()));
            changed.addAll(lines.apply(id));
            Files.write(file, changed);
        }
        plan = new ClusterPlan(plan.nodes(), plan.nodeJar(), plan.folder(), lines.apply(0), plan.jvmOptions());
    }

    /** From now on, asks the present nodes for their status over TLS, with the certificate that these files hold now. */
    public void useTls(Credentials credentials) throws IOException {
        SocketFactory sockets = ClusterCertificates.sockets(credentials);
        nodes.values().forEach(node -> node.probe.connectWith(sockets));
    }

    private Path settingsFile(int id) {
        return plan.folder().resolve("node" + id + ".yaml");
    }

    private List<String> members(int id) throws IOException {
        List<String> lines = new ArrayList<>(List.of("members:"));
        for (int member : ids()) {
            int peerPort = member == id ? peerPort(id) : surroundings.peerPort(id, member, peerPort(member));
            lines.add("  - {id: " + member + ", peer: \"" + LOOPBACK + peerPort + "\", client: \"" + address(member)
                    + "\"}");
        }
        return lines;
    }

    private void writeSettings(int id, List<String> members) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("nodeId: " + id);
        lines.add("clusterId: " + CLUSTER_ID);
        lines.addAll(members);
        lines.add("dataDir: '"
                + surroundings.dataDir(id, plan.folder()).toString().replace("'", "''") + "'");
        lines.addAll(surroundings.settings(id));
        lines.addAll(plan.settings());
        Files.write(settingsFile(id), lines);
    }

    // ------------------------------------------------------------------ where things are

    /** IDs of all nodes, running or not, except the retired ones. */
    public List<Integer> ids() {
        return nodes.keySet().stream().filter(id -> !retired.contains(id)).toList();
    }

    /** IDs of all nodes, including the retired ones. */
    List<Integer> idsEver() {
        return List.copyOf(nodes.keySet());
    }

    /** Client addresses of all nodes, as the SDK and {@code kv} take them. */
    public String addresses() {
        return ids().stream().map(this::address).collect(Collectors.joining(","));
    }

    /** Client address of one node. */
    public String address(int id) {
        return LOOPBACK + clientPort(id);
    }

    /** Client port of one node. */
    public int clientPort(int id) {
        return nodes.get(id).clientPort;
    }

    /** Port of one node for the other nodes. */
    public int peerPort(int id) {
        return nodes.get(id).peerPort;
    }

    /** Folder of a node's log, metadata and dump. */
    public Path dataFolder(int id) {
        return surroundings.dataDir(id, plan.folder()).resolve("logs_node_" + id);
    }

    /** What a node printed, all its runs after another. */
    public Path output(int id) {
        return plan.folder().resolve("node_" + id + ".out");
    }

    /** The lines of a node's log, of all its files. */
    public LogText log(int id) throws IOException {
        return LogText.read(dataFolder(id));
    }

    /** A node's snapshot, if it has one. */
    public Optional<SnapshotText> snapshot(int id) throws IOException {
        return Optional.ofNullable(SnapshotText.read(dataFolder(id)));
    }

    /** The lines of a node's dump.txt. */
    public List<String> dump(int id) throws IOException {
        Path file = dataFolder(id).resolve("dump.txt");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    // ------------------------------------------------------------------ processes

    /** Starts every node. */
    public void startAll() throws IOException {
        for (int id : ids()) {
            start(id);
        }
    }

    /** Starts a node that is not running, on the data that it left. */
    public void start(int id) throws IOException {
        process(id).start();
    }

    /** Ends a node as {@code kill -9} does, and waits until it is gone. */
    public void kill(int id) throws InterruptedException {
        process(id).kill();
    }

    /**
     * Ends a node as Ctrl-C does, and waits until it is gone.
     *
     * @return its exit code
     */
    public int terminate(int id) throws InterruptedException {
        return process(id).terminate(TERM_PATIENCE);
    }

    /** Stops a node in its tracks (SIGSTOP): it is there, and does nothing. */
    public void pause(int id) throws IOException, InterruptedException {
        process(id).pause();
    }

    /** Lets a stopped node go on (SIGCONT). */
    public void resume(int id) throws IOException, InterruptedException {
        process(id).resume();
    }

    /** What {@code node.jar verify} has against the folder of a node that is stopped; empty if nothing. */
    public List<String> verify(int id) throws IOException, InterruptedException {
        ClusterPlan.CommandResult verify = surroundings
                .planOf(id, plan)
                .run("verify", "--data", dataFolder(id).toString());
        return verify.exitCode() == 0 ? List.of() : verify.said();
    }

    /** What comes of {@code node.jar rejoin} for a node, which should be stopped. */
    public ClusterPlan.CommandResult rejoin(int id) throws IOException, InterruptedException {
        return surroundings
                .planOf(id, plan)
                .run("rejoin", "--conf", settingsFile(id).toString());
    }

    /** Whether the node's process exists. */
    public boolean isRunning(int id) {
        return process(id).isRunning();
    }

    /** The process of a node. */
    public NodeProcess process(int id) {
        return nodes.get(id).process;
    }

    /** Process id of a running node. */
    public long pid(int id) {
        return process(id).pid();
    }

    /** Processor time that a running node has used so far. */
    public Duration cpuTime(int id) {
        return process(id).cpuTime();
    }

    // ------------------------------------------------------------------ what the nodes say

    /** What a node says of itself, if it answers at once. */
    public Optional<NodeStatus> report(int id) {
        NodeProcess process = process(id);
        return process.isRunning() && !process.isPaused() ? nodes.get(id).probe.ask() : Optional.empty();
    }

    private Map<Integer, NodeStatus> reports() {
        Map<Integer, NodeStatus> reports = new TreeMap<>();
        for (int id : ids()) {
            report(id).ifPresent(report -> reports.put(id, report));
        }
        return reports;
    }

    /** The leader that a majority of its voters acknowledges, in the largest term, if there is one now. */
    public Optional<Leader> leader() {
        Map<Integer, NodeStatus> reports = reports();
        for (Map.Entry<Integer, NodeStatus> node : reports.entrySet()) {
            NodeStatus report = node.getValue();
            List<Integer> voters = report.getMembersList().stream()
                    .filter(member -> member.getRole() != MemberRole.LEARNER)
                    .map(Member::getNodeId)
                    .toList();
            long followers = reports.values().stream()
                    .filter(other -> voters.contains(other.getNodeId()))
                    .filter(other -> other.getTerm() == report.getTerm() && other.getLeaderId() == node.getKey())
                    .count();
            if (report.getRole().equals("LEADER") && followers > voters.size() / 2) {
                return Optional.of(new Leader(node.getKey(), report.getTerm()));
            }
        }
        return Optional.empty();
    }

    /** Waits until a leader has committed a configuration in which exactly these nodes are members, and all of them vote. */
    public void awaitVoters(List<Integer> ids, Duration patience) throws InterruptedException {
        awaitMembers(ids, Set.of(), patience);
    }

    /** Does the same where some of the members are learners. */
    public void awaitMembers(List<Integer> ids, Set<Integer> learners, Duration patience) throws InterruptedException {
        // A status lists the newest configuration, which is committed once the commit index has reached the last index
        // of that status.
        AtomicReference<NodeStatus> first = new AtomicReference<>();
        Await.await(
                patience,
                () -> leader().flatMap(leader -> report(leader.id()))
                        .filter(status -> hasMembers(status, ids, learners))
                        .filter(status -> status.getCommitIndex()
                                >= first.updateAndGet(
                                                old -> old != null && old.getTerm() == status.getTerm() ? old : status)
                                        .getLastIndex())
                        .orElse(null),
                () -> "the voters " + ids + ". " + describe());
    }

    private static boolean hasMembers(NodeStatus status, List<Integer> ids, Set<Integer> learners) {
        return status.getMembersCount() == ids.size()
                && status.getMembersList().stream()
                        .allMatch(member -> member.getRole()
                                        == (learners.contains(member.getNodeId())
                                                ? MemberRole.LEARNER
                                                : MemberRole.VOTER)
                                && ids.contains(member.getNodeId()));
    }

    /** If the settings have {@link ClusterPlan#FORMAT_4}, waits until the leader has applied that upgrade. */
    public void awaitFormat(Duration patience) throws InterruptedException {
        if (plan.settings().contains(ClusterPlan.FORMAT_4)) {
            Await.await(
                    patience,
                    () -> leader().flatMap(leader -> report(leader.id()))
                            .filter(status -> status.getNumbersList().stream()
                                    .anyMatch(number -> number.getName().equals("format") && number.getValue() == 4))
                            .orElse(null),
                    () -> "data format 4. " + describe());
        }
    }

    /** Waits for a leader that a majority acknowledges. */
    public Leader awaitLeader(Duration patience) throws InterruptedException {
        return awaitLeader(patience, Long.MIN_VALUE);
    }

    /** Waits for a leader of a term after the given one. */
    public Leader awaitLeader(Duration patience, long afterTerm) throws InterruptedException {
        return Await.await(
                patience,
                () -> leader().filter(leader -> leader.term() > afterTerm).orElse(null),
                () -> "a leader. " + describe());
    }

    /**
     * Waits until every running node has committed and applied all that any of them has, and holds it in its logs.txt:
     * a follower may apply what a majority holds before its own disk does.
     *
     * @return the index of the last entry
     */
    public long awaitEqual(Duration patience) throws InterruptedException {
        List<Integer> running = ids().stream().filter(this::isRunning).toList();
        long last = Await.await(
                patience,
                () -> {
                    Map<Integer, NodeStatus> reports = reports();
                    List<Long> indexes = reports.values().stream()
                            .flatMap(report ->
                                    Stream.of(report.getLastIndex(), report.getCommitIndex(), report.getAppliedIndex()))
                            .distinct()
                            .toList();
                    return reports.size() == running.size() && indexes.size() == 1 ? indexes.get(0) : null;
                },
                () -> "equal logs. " + describe());
        for (int id : running) {
            Await.await(
                    patience,
                    () -> lastOnDisk(id) == last ? Boolean.TRUE : null,
                    () -> "entry " + last + " in logs.txt of node " + id + " instead of " + lastOnDisk(id) + ". "
                            + describe());
        }
        return last;
    }

    private long lastOnDisk(int id) {
        try {
            return LogText.lastIndex(dataFolder(id));
        } catch (NoSuchFileException e) {
            return -1; // A file was put aside or deleted in between.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits until a node has applied what the leader has committed by now.
     *
     * @throws IllegalStateException if it takes too long, or the node ends
     */
    public void awaitCaughtUp(int id, Duration patience) throws InterruptedException {
        Leader leader = awaitLeader(patience);
        NodeStatus target = Await.await(
                patience, () -> report(leader.id()).orElse(null), () -> "an answer of the leader. " + describe());
        Await.await(
                patience,
                () -> {
                    if (!isRunning(id)) {
                        throw new IllegalStateException("node " + id + " has ended. " + describe());
                    }
                    return report(id)
                            .filter(report -> report.getAppliedIndex() >= target.getCommitIndex())
                            .orElse(null);
                },
                () -> "node " + id + " at index " + target.getCommitIndex() + ". " + describe());
    }

    /** Waits until the other nodes, all of them, have committed what any of them has now: one can be done without. */
    public void awaitCommittedWithout(int id, Duration patience) throws InterruptedException {
        List<Integer> others = ids().stream().filter(other -> other != id).toList();
        awaitLeader(patience);
        long last = reports().values().stream()
                .mapToLong(NodeStatus::getLastIndex)
                .max()
                .orElseThrow();
        Await.await(
                patience,
                () -> others.stream()
                                .allMatch(other -> report(other)
                                        .filter(report -> report.getCommitIndex() >= last)
                                        .isPresent())
                        ? Boolean.TRUE
                        : null,
                () -> "all but node " + id + " at index " + last + ". " + describe());
    }

    /** All that is known of every node, for an error message. */
    public String describe() {
        StringBuilder text = new StringBuilder();
        Map<Integer, NodeStatus> reports = reports();
        for (int id : ids()) {
            NodeProcess process = process(id);
            String state = process.isPaused() ? "stopped" : process.isRunning() ? "silent" : "not running";
            NodeStatus report = reports.get(id);
            text.append(System.lineSeparator()).append("node ").append(id).append(": ");
            text.append(
                    report == null
                            ? state + "; it said:" + System.lineSeparator() + process.lastWords()
                            : brief(report));
        }
        return text.toString();
    }

    private static String brief(NodeStatus report) {
        return report.getRole() + " in term " + report.getTerm() + ", leader " + report.getLeaderId() + ", last "
                + report.getLastIndex() + ", committed " + report.getCommitIndex() + ", applied "
                + report.getAppliedIndex() + ", lease left " + report.getLeaseLeftMillis() + " ms";
    }

    /** Kills what still runs. The folder stays. */
    @Override
    public void close() {
        removeHook();
        nodes.values().forEach(node -> node.probe.close());
        destroyAll();
        try {
            for (Node node : nodes.values()) {
                node.process.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void destroyAll() {
        nodes.values().forEach(node -> node.process.destroy());
    }

    private void removeHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is going down: the hook does the same as we.
            return;
        }
    }
}
