package io.tenure.bench.harness.process;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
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
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;

/**
 * A cluster of node processes on free loopback ports. One thread controls it. The processes are killed on
 * {@link #close}, or when this JVM exits.
 */
public final class ProcessCluster implements AutoCloseable {
    /** The storage format of every cluster. */
    public static final int NEWEST_FORMAT = 6;

    static final String CLUSTER_ID = "processes";

    private static final Duration SHUTDOWN_TIME_MAX = Duration.ofSeconds(20);
    private static final String LOOPBACK = NodeEnvironment.LISTENING_HOST + ":";
    private static final int SIGTERM_EXIT_CODE = 143;

    private final NodeEnvironment environment;
    /** All nodes, including the retired ones. Other threads may read this map. */
    private final Map<Integer, Node> nodes = new ConcurrentSkipListMap<>();

    private final Set<Integer> retired = ConcurrentHashMap.newKeySet();
    private final ShutdownHook hook;
    private volatile ClusterPlan plan;
    private volatile Credentials credentials = Credentials.NONE;
    private volatile SocketFactory sockets = SocketFactory.getDefault();

    private record Node(int clientPort, int peerPort, NodeProcess process, NodeStatusProbe probe) {}

    public record Leader(int id, long term) {}

    /** Writes the settings files, but starts no node. */
    public ProcessCluster(ClusterPlan plan) throws IOException {
        this(plan, NodeEnvironment.PLAIN);
    }

    /** Writes the settings files for a custom environment, but starts no node. */
    public ProcessCluster(ClusterPlan plan, NodeEnvironment environment) throws IOException {
        this.plan = plan;
        this.environment = environment;
        Files.createDirectories(plan.folder());
        for (int id = 0; id < plan.nodes(); id++) {
            prepare(id, FreePorts.find(2), List::of);
        }
        for (int id : ids()) {
            writeSettings(id, members(id));
        }
        hook = new ShutdownHook("kill-nodes", this::destroyAll);
    }

    /** Prepares a node. {@code ports} are the client port and the peer port. */
    private void prepare(int id, List<Integer> ports, Supplier<List<String>> subcommand) {
        Supplier<String[]> arguments = () -> Stream.concat(
                        subcommand.get().stream(),
                        Stream.of("--conf", settingsFile(id).toString()))
                .toArray(String[]::new);
        NodeProcess process = new NodeProcess(
                () -> environment.command(id, environment.planOf(id, plan).command(arguments.get())), output(id));
        NodeStatusProbe probe = new NodeStatusProbe(HostPort.parse(LOOPBACK + ports.get(0)));
        probe.connectWith(sockets);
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

    /**
     * Gives a node from {@link #addNode} another peer port, from its next start on. The caller updates the member list.
     */
    public void changePeerPort(int id) throws IOException {
        Node node = nodes.get(id);
        nodes.put(id, new Node(node.clientPort, FreePorts.find(1).get(0), node.process, node.probe));
        writeSettingsOfAddedNode(id);
    }

    private void writeSettingsOfAddedNode(int id) throws IOException {
        // A node that joins needs the list only to reach the others through relays.
        writeSettings(id, environment.equals(NodeEnvironment.PLAIN) ? List.of() : members(id));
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
     * @param lines the YAML settings, without node IDs, addresses and the data directory
     */
    public void changeSettings(List<String> lines) throws IOException {
        changeSettings(id -> lines);
    }

    /**
     * Changes the settings depending on the node's ID. Each node must get the same number of lines. Nodes that are
     * added later get those of node 0.
     */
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

    /** From now on, connects to the nodes over TLS, with the certificate that these files hold now. */
    public void useTls(Credentials credentials) throws IOException {
        sockets = ClusterCertificates.sockets(credentials);
        this.credentials = credentials;
        nodes.values().forEach(node -> node.probe.connectWith(sockets));
    }

    /** The credentials of {@link #useTls}, or none. Any thread may call it. */
    public Credentials credentials() {
        return credentials;
    }

    /** Sockets that use {@link #credentials}. Any thread may call it. */
    public SocketFactory sockets() {
        return sockets;
    }

    /** Returns a new SDK client with {@link #credentials}, whose timeout only guards against a hang. */
    public TenureClient connect() {
        return TenureClient.connect(ClientOptions.of(addresses()).withTimeout(Await.TIMEOUT), credentials);
    }

    /** Opens a connection to the client port of one node. Any thread may call it. */
    public NodeConnection connectTo(int id, Duration timeout) throws IOException {
        return new NodeConnection(HostPort.parse(address(id)), timeout, sockets);
    }

    private Path settingsFile(int id) {
        return plan.folder().resolve("node" + id + ".yaml");
    }

    private List<String> members(int id) throws IOException {
        List<String> lines = new ArrayList<>(List.of("members:"));
        for (int member : ids()) {
            int peerPort = member == id ? peerPort(id) : environment.peerPort(id, member, peerPort(member));
            String client = environment.advertisedHost() + ":" + clientPort(member);
            lines.add("  - {id: " + member + ", peer: \"" + LOOPBACK + peerPort + "\", client: \"" + client + "\"}");
        }
        if (environment.hidesClientPorts()) {
            lines.add("bindAddress: 127.0.0.1");
        }
        return lines;
    }

    private void writeSettings(int id, List<String> members) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("nodeId: " + id);
        lines.add("clusterId: " + CLUSTER_ID);
        lines.addAll(members);
        lines.add(
                "dataDir: '" + environment.dataDir(id, plan.folder()).toString().replace("'", "''") + "'");
        lines.addAll(environment.settings(id));
        lines.addAll(plan.settings());
        Files.write(settingsFile(id), lines);
    }

    // ------------------------------------------------------------------ addresses and files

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

    /** Returns the client address of a node. */
    public String address(int id) {
        return LOOPBACK + clientPort(id);
    }

    public int clientPort(int id) {
        return nodes.get(id).clientPort;
    }

    public int peerPort(int id) {
        return nodes.get(id).peerPort;
    }

    /** Returns the directory with a node's log, metadata and dump.txt. */
    public Path dataFolder(int id) {
        return environment.dataDir(id, plan.folder()).resolve("logs_node_" + id);
    }

    /** Returns the file with a node's output, to which every restart appends. */
    public Path output(int id) {
        return plan.folder().resolve("node_" + id + ".out");
    }

    public LogText log(int id) throws IOException {
        return LogText.read(dataFolder(id));
    }

    public Optional<SnapshotText> snapshot(int id) throws IOException {
        return Optional.ofNullable(SnapshotText.read(dataFolder(id)));
    }

    /** The lines of a node's dump.txt. */
    public List<String> dump(int id) throws IOException {
        Path file = dataFolder(id).resolve("dump.txt");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    // ------------------------------------------------------------------ processes

    public void startAll() throws IOException {
        for (int id : ids()) {
            start(id);
        }
    }

    public Leader startAndAwaitLeader() throws IOException, InterruptedException {
        startAll();
        return awaitLeader(Await.TIMEOUT);
    }

    /** Does what {@code kv init} does, which started nodes wait for if they advertise a host name. */
    public void init() throws IOException, InterruptedException {
        for (int id : ids()) {
            Await.until(() -> report(id).isPresent(), () -> "node " + id + " to respond. " + describe());
            try (NodeConnection connection = connectTo(id, Await.TIMEOUT)) {
                connection.send(ClientRequest.newBuilder()
                        .setId(1)
                        .setMembers(MembersRequest.newBuilder().setInit(true))
                        .build());
                ClientReply reply = connection.receive();
                if (reply.getOutcome() != Outcome.DONE) {
                    throw new IOException("node " + id + " has refused to found the cluster: " + reply.getReason());
                }
            }
        }
    }

    /** Starts a node that is not running. Its data directory is kept. */
    public void start(int id) throws IOException {
        process(id).start();
    }

    /** Sends SIGKILL to a node, and waits until it has exited. */
    public void kill(int id) throws InterruptedException {
        process(id).kill();
    }

    /** Sends SIGTERM to a node, waits until it has exited, and returns its exit code. */
    public int terminate(int id) throws InterruptedException {
        return process(id).terminate(SHUTDOWN_TIME_MAX);
    }

    /** Like {@link #terminate}, but throws {@link IllegalStateException} unless the node shuts down cleanly. */
    public void stop(int id) throws InterruptedException {
        int code = terminate(id);
        if (code != 0 && code != SIGTERM_EXIT_CODE) {
            throw new IllegalStateException("node " + id + " exited with code " + code + " on SIGTERM. " + describe());
        }
    }

    /** Suspends a node with SIGSTOP. */
    public void pause(int id) throws IOException, InterruptedException {
        process(id).pause();
    }

    /** Resumes a suspended node with SIGCONT. */
    public void resume(int id) throws IOException, InterruptedException {
        process(id).resume();
    }

    /** Runs {@code tenure verify} for a stopped node. Returns its output if it fails, and otherwise an empty list. */
    public List<String> verify(int id) throws IOException, InterruptedException {
        ClusterPlan.CommandResult verify = environment
                .planOf(id, plan)
                .run("verify", "--data", dataFolder(id).toString());
        return verify.exitCode() == 0 ? List.of() : verify.output();
    }

    /** Runs {@code tenure rejoin} for a node, which should be stopped. */
    public ClusterPlan.CommandResult rejoin(int id) throws IOException, InterruptedException {
        return environment
                .planOf(id, plan)
                .run("rejoin", "--conf", settingsFile(id).toString());
    }

    /** Deletes the data of a stopped only member, gives it a new cluster ID, and returns its {@code tenure restore}. */
    public List<String> wipeForRestore(int id, Path backup) throws IOException {
        Directories.remove(dataFolder(id));
        Path file = settingsFile(id);
        Files.writeString(file, Files.readString(file).replace("clusterId: ", "clusterId: restored-"));
        return environment.planOf(id, plan).command("restore", "--conf", file.toString(), backup.toString());
    }

    public boolean isRunning(int id) {
        return process(id).isRunning();
    }

    public NodeProcess process(int id) {
        return nodes.get(id).process;
    }

    public long pid(int id) {
        return process(id).pid();
    }

    public Duration cpuTime(int id) {
        return process(id).cpuTime();
    }

    // ------------------------------------------------------------------ status of the nodes

    /** Returns a node's status, or nothing if the node does not respond promptly. */
    public Optional<NodeStatus> report(int id) {
        NodeProcess process = process(id);
        return process.isRunning() && !process.isPaused() ? nodes.get(id).probe.ask() : Optional.empty();
    }

    /** Returns a metric of a node's status, or nothing if the node does not respond or does not have the metric. */
    public Optional<Long> metric(int id, String name) {
        return report(id).stream()
                .flatMap(status -> status.getNumbersList().stream())
                .filter(number -> number.getName().equals(name))
                .map(number -> number.getValue())
                .findAny();
    }

    /** Waits for a condition. After {@link Await#TIMEOUT}, it fails with the state of all nodes. */
    public void await(String what, BooleanSupplier condition) throws InterruptedException {
        Await.until(condition, () -> what + ". " + describe());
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

    /**
     * Waits until a leader has committed a configuration in which exactly these nodes are members, and all of them
     * vote.
     */
    public void awaitVoters(List<Integer> ids, Duration timeout) throws InterruptedException {
        awaitMembers(ids, Set.of(), timeout);
    }

    /**
     * Waits until a leader has committed a configuration with exactly these members, of which the given ones are
     * learners.
     */
    public void awaitMembers(List<Integer> ids, Set<Integer> learners, Duration timeout) throws InterruptedException {
        // A status lists the newest configuration, which is committed once the commit index has reached the last index
        // of that status.
        AtomicReference<NodeStatus> first = new AtomicReference<>();
        Await.await(
                timeout,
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

    /** Waits for a leader that a majority acknowledges. */
    public Leader awaitLeader(Duration timeout) throws InterruptedException {
        return awaitLeader(timeout, Long.MIN_VALUE);
    }

    /** Waits for a leader of a term after the given one. */
    public Leader awaitLeader(Duration timeout, long afterTerm) throws InterruptedException {
        return Await.await(
                timeout,
                () -> leader().filter(leader -> leader.term() > afterTerm).orElse(null),
                () -> "a leader. " + describe());
    }

    /**
     * Waits until all running nodes have committed and applied the same entries, and have written them to logs.txt. The
     * last step is separate because a follower may apply a committed entry before it has written that entry.
     *
     * @return the index of the last entry
     */
    public long awaitEqual(Duration timeout) throws InterruptedException {
        List<Integer> running = ids().stream().filter(this::isRunning).toList();
        long last = Await.await(
                timeout,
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
            Await.until(
                    timeout,
                    () -> lastOnDisk(id) == last,
                    () -> "entry " + last + " in logs.txt of node " + id + " instead of " + lastOnDisk(id) + ". "
                            + describe());
        }
        return last;
    }

    private long lastOnDisk(int id) {
        try {
            return LogText.lastIndex(dataFolder(id));
        } catch (NoSuchFileException e) {
            return -1; // The node has just rolled or deleted a segment.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits until a node has applied what the leader has committed by now.
     *
     * @throws IllegalStateException if it takes too long, or the node ends
     */
    public void awaitCaughtUp(int id, Duration timeout) throws InterruptedException {
        Leader leader = awaitLeader(timeout);
        NodeStatus target = Await.await(
                timeout, () -> report(leader.id()).orElse(null), () -> "a response from the leader. " + describe());
        Await.await(
                timeout,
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

    /**
     * Waits until all other nodes have committed every entry that exists now, so that this node's copy is not needed.
     */
    public void awaitCommittedWithout(int id, Duration timeout) throws InterruptedException {
        List<Integer> others = ids().stream().filter(other -> other != id).toList();
        awaitLeader(timeout);
        long last = reports().values().stream()
                .mapToLong(NodeStatus::getLastIndex)
                .max()
                .orElseThrow();
        Await.until(
                timeout,
                () -> others.stream()
                        .allMatch(other -> report(other)
                                .filter(report -> report.getCommitIndex() >= last)
                                .isPresent()),
                () -> "all but node " + id + " at index " + last + ". " + describe());
    }

    /** Describes the state of every node, for an error message. */
    public String describe() {
        StringBuilder text = new StringBuilder();
        Map<Integer, NodeStatus> reports = reports();
        for (int id : ids()) {
            NodeProcess process = process(id);
            String state = process.isPaused() ? "paused" : process.isRunning() ? "not responding" : "not running";
            NodeStatus report = reports.get(id);
            text.append(System.lineSeparator()).append("node ").append(id).append(": ");
            text.append(
                    report == null
                            ? state + "; its last output:" + System.lineSeparator() + process.lastWords()
                            : brief(report));
        }
        return text.toString();
    }

    private static String brief(NodeStatus report) {
        return report.getRole() + " in term " + report.getTerm() + ", leader " + report.getLeaderId() + ", last "
                + report.getLastIndex() + ", committed " + report.getCommitIndex() + ", applied "
                + report.getAppliedIndex() + ", lease left " + report.getLeaseLeftMillis() + " ms";
    }

    /** Kills the running nodes. Their files are kept. */
    @Override
    public void close() {
        hook.remove();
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
}
