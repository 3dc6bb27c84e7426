package io.tenure.server;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import io.tenure.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** A test cluster with TLS, enabled by the {@code security} setting. All nodes share one certificate. */
public final class SecuredCluster extends ClusterWithPorts {
    /** The cluster's ID, which is also the realm (the cluster name) in its certificates. */
    public static final String REALM = "secured";

    private final String moreSettings;
    private final TestCertificates certificates;
    private final TlsFiles nodeFiles;
    private final TlsFiles root;
    private final Dialer rootDialer;

    /** Starts the nodes with {@code security.stage: require}, and waits for a leader. */
    public SecuredCluster(Path folder, int nodes) throws IOException {
        this(folder, nodes, "", "");
    }

    /**
     * Starts the nodes with additional settings, and waits for a leader.
     *
     * @param moreSecurity further keys of {@code security}, such as {@code "stage: connect, openMetrics: true"}
     * @param moreSettings further lines of the settings file
     */
    public SecuredCluster(Path folder, int nodes, String moreSecurity, String moreSettings) throws IOException {
        this(folder, nodes, moreSecurity, moreSettings, false);
    }

    /** Like the constructor without {@code hasEtcd}. With it, all nodes also serve the etcd port. */
    public SecuredCluster(Path folder, int nodes, String moreSecurity, String moreSettings, boolean hasEtcd)
            throws IOException {
        this(folder, nodes, moreSecurity, moreSettings, hasEtcd ? "" : null, DATABASES);
    }

    /** Also takes the further keys of the groups {@code etcd}, or null for no such port, and {@code redis}. */
    public SecuredCluster(Path folder, int nodes, String moreSecurity, String moreSettings, String etcd, String redis)
            throws IOException {
        super(REALM, folder, nodes);
        boolean hasEtcd = etcd != null;
        setEtcdPorts(id -> hasEtcd, etcd);
        setRedisSettings(redis);
        this.moreSettings = moreSettings;
        setSecurity(moreSecurity);
        certificates = new TestCertificates(folder.resolve("certs"), REALM);
        nodeFiles = certificates.node();
        root = certificates.root();
        rootDialer = dialer(root, "");
        startAndAwaitLeader();
        try {
            IntStream.range(0, hasEtcd ? nodes : 0).forEach(this::awaitEtcdPort);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Returns a new client of a node's etcd port that has the root certificate. The caller closes it. */
    @Override
    public GrpcClient connectEtcd(int id) {
        return connectEtcd(id, root);
    }

    public GrpcClient connectEtcd(int id, TlsFiles files) {
        try {
            return GrpcClient.to(etcdAddress(id), GrpcClient.tls(clientWith(files)));
        } catch (TlsFileException | SSLException e) {
            throw new AssertionError(e);
        }
    }

    private static SslContextBuilder clientWith(TlsFiles files) throws TlsFileException {
        TlsKeys keys = files.load();
        SslContextBuilder builder =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(keys.trust());
        return keys.key() == null ? builder : builder.keyManager(keys.key(), keys.chain());
    }

    /** Connects with these files; {@code token} may be empty. */
    public static Dialer dialer(TlsFiles files, String token) {
        try {
            return Dialer.of(files.load().clientContext(), token);
        } catch (TlsFileException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a TLS context for the JDK's sockets and HTTP clients. */
    public static SSLContext sslContext(TlsFiles files) {
        try {
            return ((JdkSslContext) clientWith(files).build()).context();
        } catch (TlsFileException | SSLException e) {
            throw new AssertionError(e);
        }
    }

    /** Opens a connection whose reads time out. Its handshake begins with the first read or write. */
    public static SSLSocket socket(SSLContext context, int port) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Await.TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** The cluster's CA, which issues further certificates. */
    public TestCertificates certificates() {
        return certificates;
    }

    /** The files that all nodes use. */
    public TlsFiles nodeFiles() {
        return nodeFiles;
    }

    public TlsFiles root() {
        return root;
    }

    /** Returns a new SDK client with the root certificate. The caller closes it. */
    public TenureClient connectAsRoot() {
        return TenureClient.connect(
                ClientOptions.of(addresses()).withTimeout(Await.TIMEOUT),
                Credentials.trusting(root.ca()).withCertificate(root.certificate(), root.key()));
    }

    /** Connects to the client port of a node. */
    public BlockingLink link(int id, Dialer dialer) throws IOException {
        BlockingLink link = new BlockingLink(Await.TIMEOUT, dialer);
        try {
            link.connect(new HostPort("127.0.0.1", clientPort(id)));
            return link;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    /** The status of a running node, as root sees it. */
    public NodeStatus status(int id) {
        try (BlockingLink link = link(id, rootDialer)) {
            return statusOn(link);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until all running nodes follow the same running leader, and know of its first commit. */
    @Override
    public int leader() {
        int[] leader = new int[1];
        List<BlockingLink> links = new ArrayList<>();
        try {
            for (int id : running().keySet()) {
                links.add(link(id, rootDialer));
            }
            Await.until("a leader", () -> {
                List<NodeStatus> all =
                        links.stream().map(SecuredCluster::statusOn).toList();
                leader[0] = all.get(0).getLeaderId();
                return running().containsKey(leader[0])
                        && all.stream().allMatch(each -> each.getLeaderId() == leader[0] && each.getCommitIndex() > 0);
            });
            return leader[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            links.forEach(BlockingLink::close);
        }
    }

    private static NodeStatus statusOn(BlockingLink link) {
        try {
            return link.call(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()))
                    .getStatus();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the further keys of {@code security} for the nodes that start from now on. */
    public void setSecurity(String keys) {
        setSettings("security: {ca: certs/ca.pem, certificate: certs/node.pem, key: certs/node.key, %s}\n%s"
                .formatted(keys, moreSettings));
    }
}
