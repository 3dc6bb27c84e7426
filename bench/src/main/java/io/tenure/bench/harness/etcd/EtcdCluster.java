package io.tenure.bench.harness.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.StatusResponse;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessGroup;
import io.tenure.bench.harness.process.Programs;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.Channels;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The processes of Tenure or of etcd, seen only through etcd's API. One thread controls it. All its clients share one
 * event loop. The processes are killed on {@link #close}, or when this JVM exits.
 */
public final class EtcdCluster implements AutoCloseable {
    /** The user may read and write the keys with this prefix. */
    public static final String PREFIX = "/bench/";

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    public enum Security {
        NONE,
        /** TLS on all connections. Tenure then also requires a user. */
        TLS,
        TLS_AND_USER
    }

    private final Store store;
    private final ClusterPlan plan;
    private final List<Integer> ports;
    private final AllPorts otherPorts;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<GrpcClient> probes = new ArrayList<>();
    private final Channels channels;

    /** Null without TLS. */
    private final ClusterCertificates certificates;

    /** Null for etcd. */
    private ProcessCluster tenure;

    /** Null for Tenure. */
    private ProcessGroup etcd;

    private CallOptions options = CallOptions.NONE;
    private long startNanos;
    private String addresses;

    /** Starts the nodes, and waits until all serve requests. etcd takes only the directory and the size of the plan. */
    public static EtcdCluster start(Store store, ClusterPlan plan, Security security)
            throws IOException, InterruptedException {
        EtcdCluster cluster = new EtcdCluster(store, plan, security);
        try {
            if (store == Store.TENURE) {
                cluster.startTenure();
            } else {
                cluster.startEtcd(security);
            }
            cluster.awaitCaughtUp();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private EtcdCluster(Store store, ClusterPlan plan, Security security) throws IOException, InterruptedException {
        this.store = store;
        this.plan = plan;
        Files.createDirectories(plan.folder());
        ports = FreePorts.find(2 * (plan.nodes() + 1)); // One more member may be added.
        otherPorts = new AllPorts(plan.nodes() + 1);
        certificates = security == Security.NONE ? null : new ClusterCertificates(plan);
        Dialer dialer = ClusterCertificates.grpcDialer(
                certificates == null ? Credentials.NONE : Credentials.trusting(certificates.firstCa()));
        Transport transport = Transport.bestForClients();
        EventLoop loop = transport
                .newGroup(1, new DefaultThreadFactory("etcd-clients", true))
                .next();
        channels = new Channels(loop, transport, dialer);
        ids().forEach(id -> probes.add(connect(id)));
    }

    private void startTenure() throws IOException, InterruptedException {
        ProcessCluster cluster = new ProcessCluster(plan, new NodeEnvironment() {
            @Override
            public List<String> settings(int id) {
                List<String> lines = new ArrayList<>(otherPorts.settings(id));
                lines.add("etcd: {port: " + ports.get(id) + "}");
                return lines;
            }
        });
        tenure = cluster;
        addresses = cluster.addresses();
        ids().forEach(id -> nodes.add(cluster.process(id)));
        if (certificates != null) {
            certificates.secure(cluster);
        }
        startNanos = System.nanoTime();
        cluster.startAll();
        if (certificates != null) {
            cluster.awaitLeader(Await.TIMEOUT);
            ClientOptions patient = ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT);
            try (TenureClient root = TenureClient.connect(patient, certificates.root())) {
                certificates.addUser(root, PREFIX);
            }
            logIn(Files.readString(certificates.tokenFile()));
        }
    }

    private void startEtcd(Security security) throws IOException, InterruptedException {
        etcd = new ProcessGroup();
        startNanos = System.nanoTime();
        for (int id : ids()) {
            nodes.add(startEtcdMember(id, plan.nodes(), "new"));
        }
        if (security == Security.TLS_AND_USER) {
            awaitCaughtUp();
            String user = ClusterCertificates.USER;
            String password = UUID.randomUUID().toString();
            etcdctl("user", "add", "root:" + password);
            etcdctl("user", "add", user + ":" + password);
            etcdctl("role", "add", user);
            etcdctl("role", "grant-permission", user, "--prefix", "readwrite", PREFIX);
            etcdctl("user", "grant-role", user, user);
            etcdctl("auth", "enable");
            logIn(password);
        }
    }

    private NodeProcess startEtcdMember(int id, int members, String clusterState) throws IOException {
        List<String> peers = IntStream.range(0, members).mapToObj(this::peerUrl).toList();
        List<String> command = Programs.etcd(id, plan.folder(), url(id), peers.get(id), peers);
        command.addAll(List.of("--quota-backend-bytes=" + (8L << 30), "--initial-cluster-state=" + clusterState));
        if (certificates != null) {
            TlsFiles files = certificates.firstNodeFiles();
            command.addAll(
                    List.of("--cert-file=" + files.certificate(), "--key-file=" + files.key(), "--peer-auto-tls"));
        }
        etcd.start(command, plan.folder().resolve("etcd_" + id + ".out"));
        return etcd.get(id);
    }

    /**
     * Starts one more member of a cluster without TLS. It joins as a learner. {@link #ids} leaves it out, but
     * {@link #connect} accepts the next ID.
     */
    public NodeProcess addMember() throws IOException, InterruptedException {
        int id = plan.nodes();
        if (store == Store.ETCD) {
            etcdctl("member", "add", "n" + id, "--learner", "--peer-urls=" + peerUrl(id));
            return startEtcdMember(id, id + 1, "existing");
        }
        tenure.start(tenure.addNode());
        return tenure.process(id);
    }

    /** Kills the only node and deletes its data. Returns the command that restores it, as a new cluster. */
    public List<String> wipeForRestore(Path backup) throws IOException, InterruptedException {
        node(0).kill();
        if (store == Store.TENURE) {
            return tenure.wipeForRestore(0, backup);
        }
        Path data = plan.folder().resolve("n0");
        Directories.remove(data);
        return List.of(
                "etcdutl",
                "snapshot",
                "restore",
                backup.toString(),
                "--name=n0",
                "--data-dir=" + data,
                "--initial-cluster=n0=" + peerUrl(0),
                "--initial-advertise-peer-urls=" + peerUrl(0));
    }

    private void logIn(String password) throws InterruptedException {
        AuthenticateRequest login = AuthenticateRequest.newBuilder()
                .setName(ClusterCertificates.USER)
                .setPassword(password)
                .build();
        options = options.with(
                "token",
                await("a login", () -> probe(0, Rpc.AUTHENTICATE, login)).getToken());
    }

    private void etcdctl(String... arguments) throws IOException, InterruptedException {
        ClusterPlan.CommandResult result = runEtcdctl(arguments);
        if (result.exitCode() != 0) {
            throw new IOException("etcdctl " + arguments[0] + " " + arguments[1] + " failed: " + result.output());
        }
    }

    /** Runs the {@code etcdctl} on the PATH with all endpoints, and waits until it exits. */
    private ClusterPlan.CommandResult runEtcdctl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("etcdctl", "--command-timeout=30s"));
        command.add("--endpoints=" + ids().stream().map(this::url).collect(Collectors.joining(",")));
        if (certificates != null) {
            command.add("--cacert=" + certificates.firstCa());
        }
        command.addAll(List.of(arguments));
        return ClusterPlan.CommandResult.of(command);
    }

    private String url(int portIndex) {
        return (certificates == null ? "http" : "https") + "://127.0.0.1:" + ports.get(portIndex);
    }

    private String peerUrl(int id) {
        return url(plan.nodes() + 1 + id);
    }

    public int etcdPort(int id) {
        return ports.get(id);
    }

    /** Tenure's Redis and HTTP ports. */
    public AllPorts ports() {
        return otherPorts;
    }

    /** Tenure's client addresses, or null for etcd. */
    public String addresses() {
        return addresses;
    }

    public Path directory() {
        return plan.folder();
    }

    public Store store() {
        return store;
    }

    public List<Integer> ids() {
        return IntStream.range(0, plan.nodes()).boxed().toList();
    }

    public NodeProcess node(int id) {
        return nodes.get(id);
    }

    public List<Long> pids() {
        return nodes.stream().map(NodeProcess::pid).toList();
    }

    /** The {@link System#nanoTime} at which the first process was started. */
    public long startNanos() {
        return startNanos;
    }

    public EventLoop loop() {
        return channels.loop();
    }

    /** Returns a client with a connection of its own, which it opens on first use. */
    public GrpcClient connect(int id) {
        return new GrpcClient(channels, HostPort.parse("127.0.0.1:" + ports.get(id)));
    }

    /** The options of each call. They have the user's token, if there is one, and no deadline. */
    public CallOptions options() {
        return options;
    }

    private <Q extends MessageLite, R> R probe(int id, Rpc<Q, R> rpc, Q request) {
        return probes.get(id).await(rpc, request, options.withTimeout(PROBE_TIMEOUT));
    }

    /** Makes a call that may be repeated, until the node responds. */
    public <Q extends MessageLite, R> R ask(int id, Rpc<Q, R> rpc, Q request) throws InterruptedException {
        return await(rpc.path() + " at node " + id, () -> probe(id, rpc, request));
    }

    public StatusResponse status(int id) {
        return probe(id, Rpc.STATUS, EmptyRequest.getDefaultInstance());
    }

    /** Waits for a leader. All nodes must be running. */
    public int leader() throws InterruptedException {
        return await(
                "a leader",
                () -> ids().stream()
                        .filter(id -> {
                            StatusResponse status = status(id);
                            return status.getLeader() == status.getHeader().getMemberId();
                        })
                        .findFirst()
                        .orElse(null));
    }

    /** Waits until each node has served a linearizable read. */
    public void awaitCaughtUp() throws InterruptedException {
        for (int id : ids()) {
            ask(id, Rpc.RANGE, Requests.get(ByteString.copyFromUtf8(PREFIX)));
        }
    }

    /** Polls until the result is neither null nor an error status. */
    private <T> T await(String what, Supplier<T> poll) throws InterruptedException {
        AtomicReference<GrpcException> last = new AtomicReference<>();
        Supplier<T> attempt = () -> {
            for (NodeProcess node : nodes) {
                if (!node.isRunning()) {
                    throw new IllegalStateException("a node of " + store + " has ended: " + node.lastWords());
                }
            }
            try {
                return poll.get();
            } catch (GrpcException e) {
                last.set(e);
                return null;
            }
        };
        return Await.await(Await.TIMEOUT, attempt, () -> what + " of " + store + "; the last error: " + last.get());
    }

    @Override
    public void close() {
        loop().parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
        if (tenure != null) {
            tenure.close();
        }
        if (etcd != null) {
            etcd.close();
        }
    }
}
