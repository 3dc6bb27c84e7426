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
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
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
    private final SecuredCluster nodes;
    private final Map<String, TlsFiles> certificates = new HashMap<>();
    private final Map<String, SSLContext> tls = new HashMap<>();
    private final Map<String, AutoCloseable> connections = new LinkedHashMap<>();

    Cluster(Path directory, int size) throws IOException {
        this.directory = directory;
        this.size = size;
        String settings = (size == 1 ? "" : STEADY) + "limits: {connectionsMax: 100, valueBytesMax: "
                + SIZES.valueBytesMax() + "}";
        String redis = "timeoutMillis: 60000, scriptMillisMax: 60000, databases: "
                + (size == 1 ? "{1: a/, 2: b/}" : "{0: a/, 2: b/}");
        nodes = new SecuredCluster(directory, size, "realm: " + SecuredCluster.REALM, settings, ETCD_SETTINGS, redis);
        certificates.put(User.ROOT.name(), nodes.root());
    }

    /** Creates a user with a token. All users may run scripts. */
    void add(User user) throws IOException {
        Token token = Token.generate();
        Files.writeString(tokenFile(user), token.secret());
        boolean isRoot = user.equals(User.ROOT);
        sdk(User.ROOT)
                .users()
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

    /** Opens a connection with the user's certificate. The caller closes it. */
    public Socket socket(User user, int port) throws IOException {
        return SecuredCluster.socket(
                tls.computeIfAbsent(user.name(), _ -> SecuredCluster.sslContext(certificate(user))), port);
    }

    /** Returns the connection with this name, and opens it if there is none. {@link #disconnect} closes it. */
    public <T extends AutoCloseable> T connection(String name, Class<T> type, Supplier<T> open) {
        if (!connections.containsKey(name)) {
            connections.put(name, open.get());
        }
        return type.cast(connections.get(name));
    }

    public TenureClient sdk(User user) {
        TlsFiles files = certificate(user);
        return connection(
                "sdk " + user.name(),
                TenureClient.class,
                () -> TenureClient.connect(
                        ClientOptions.of(nodes.addresses()).withTimeout(Await.TIMEOUT),
                        Credentials.trusting(files.ca()).withCertificate(files.certificate(), files.key())));
    }

    public GrpcClient etcd(User user, int node) {
        return connection(
                "etcd " + user.name() + node, GrpcClient.class, () -> nodes.connectEtcd(node, certificate(user)));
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
