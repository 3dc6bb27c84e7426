package io.tenure.generated;

import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.Limits;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.reference.Sizes;
import io.tenure.reference.User;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;

/** Secured nodes in this JVM with all ports, the users of the model, and their connections. */
public final class Cluster implements AutoCloseable {
    public static final Sizes SIZES =
            new Sizes(Limits.KEY_BYTES_MAX, 256, Limits.ATOMIC_KEYS_MAX, Limits.STEPS_MAX, Limits.KEYS_A_REQUEST_MAX);

    /** The ring of recent changes has about twenty of them, and at least so many of the largest. */
    public static final int RING_CHANGES_MIN = 4;

    private static final String ETCD_SETTINGS = "versionBytesMax: 4 KiB";
    private static final String STEADY = """
            profile: geo
            placement: {byHealth: false}
            leaseMillis: 4800
            electionTimeoutMillis: {min: 5000, max: 6000}
            """;

    private final Path directory;
    private final int size;
    private final boolean requiresTls;
    private final SecuredCluster nodes;
    private final Map<String, TlsFiles> certificates = new HashMap<>();
    private final Map<String, SSLContext> tls = new HashMap<>();
    private final Map<String, AutoCloseable> connections = new LinkedHashMap<>();

    Cluster(Path directory, Setup setup) throws IOException {
        this.directory = directory;
        size = setup.nodes();
        requiresTls = setup.requiresTls();
        String settings = (size == 1 ? "" : STEADY) + setup.settings();
        String redis = "timeoutMillis: 60000, scriptMillisMax: 60000, databases: "
                + (size == 1 ? "{1: a/, 2: b/}" : "{0: a/, 2: b/}");
        nodes = new SecuredCluster(
                directory,
                size,
                "realm: " + SecuredCluster.REALM + (requiresTls ? "" : ", stage: connect"),
                settings,
                ETCD_SETTINGS,
                redis);
        certificates.put(User.ROOT.name(), nodes.root());
    }

    /** Creates a user with a token. All users may run scripts. */
    void add(User user) throws IOException {
        Token token = Token.generate();
        Files.writeString(tokenFile(user), token.secret());
        boolean isRoot = user.equals(User.ROOT);
        admin().users()
                .add(
                        user.name(),
                        isRoot
                                ? Rights.NONE.withAdmin()
                                : new Rights(user.readPrefixes(), user.writePrefixes(), false, false, true),
                        token);
    }

    public SecuredCluster nodes() {
        return nodes;
    }

    public int size() {
        return size;
    }

    /** A directory for files, which is deleted after the run. */
    public Path directory() {
        return directory;
    }

    public Path tokenFile(User user) {
        return directory.resolve(user.name() + ".token");
    }

    public TlsFiles certificate(User user) {
        return certificates.computeIfAbsent(user.name(), nodes.certificates()::user);
    }

    /** The key prefix of each Redis database. Only with a prefix for database 0 does FLUSHALL have several ranges. */
    public Map<Integer, String> databases() {
        return size == 1 ? Map.of(0, "", 1, "a/", 2, "b/") : Map.of(0, "a/", 2, "b/");
    }

    /** The cluster records no user for what is done without TLS. */
    public boolean usesTls(User user) {
        return requiresTls || !user.equals(User.ROOT);
    }

    /** Opens a connection as this user. The caller closes it. */
    public Socket socket(User user, int port) throws IOException {
        if (!usesTls(user)) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(Await.TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            return socket;
        }
        return SecuredCluster.socket(
                tls.computeIfAbsent(user.name(), _ -> SecuredCluster.sslContext(certificate(user))), port);
    }

    /** Opens a connection with TLS and without a certificate, for a user who sends a token. */
    public Socket socketForTokens(int port) throws IOException {
        return SecuredCluster.socket(tls.computeIfAbsent("", _ -> SecuredCluster.sslContext(noCertificate())), port);
    }

    public TlsFiles noCertificate() {
        return new TlsFiles(nodes.root().ca(), null, null);
    }

    /** Returns the connection with this name, and opens it if there is none. {@link #disconnect} closes it. */
    public <T extends AutoCloseable> T connection(String name, Class<T> type, Callable<T> open) {
        if (!connections.containsKey(name)) {
            try {
                connections.put(name, open.call());
            } catch (Exception e) {
                throw new IllegalStateException(name + " could not be opened", e);
            }
        }
        return type.cast(connections.get(name));
    }

    public TenureClient sdk(User user) {
        TlsFiles files = certificate(user);
        return connection(
                "sdk " + user.name(),
                TenureClient.class,
                () -> !usesTls(user)
                        ? nodes.connect()
                        : TenureClient.connect(
                                ClientOptions.of(nodes.addresses()).withTimeout(Await.TIMEOUT),
                                Credentials.trusting(files.ca()).withCertificate(files.certificate(), files.key())));
    }

    /** Returns a client with the root certificate, without which nobody can manage users. */
    public TenureClient admin() {
        return connection("admin", TenureClient.class, nodes::connectAsRoot);
    }

    public GrpcClient etcd(User user, int node) {
        return connection(
                "etcd " + user.name() + node,
                GrpcClient.class,
                () -> usesTls(user)
                        ? nodes.connectEtcd(node, certificate(user))
                        : GrpcClient.to(nodes.etcdAddress(node)));
    }

    /** Closes one connection, so that the next use of its name opens another. */
    public void disconnect(String name) {
        try {
            connections.remove(name).close();
        } catch (Exception e) {
            throw new IllegalStateException("a connection could not be closed", e);
        }
    }

    void disconnect() {
        List.copyOf(connections.keySet()).reversed().forEach(this::disconnect);
    }

    @Override
    public void close() {
        try (nodes) {
            disconnect();
        }
    }
}
