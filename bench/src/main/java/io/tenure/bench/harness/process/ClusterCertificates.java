package io.tenure.bench.harness.process;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

/**
 * The certificates of a {@link ProcessCluster}, and the token of its one user. Each node has its own copy of its files,
 * and the clients share one, so they can be replaced in turn. Not thread-safe.
 */
public final class ClusterCertificates {
    /** The name of the user that {@link #addUser} creates. */
    public static final String USER = "alice";

    private static final String HOST = "127.0.0.1";

    private final ClusterPlan plan;
    private final Path folder;
    private final String extraName;
    private final Path first;

    /** Creates a CA with the plan's program, and gives all nodes and clients their files. */
    public ClusterCertificates(ClusterPlan plan) throws IOException, InterruptedException {
        this(plan, NodeEnvironment.HIDDEN_HOST);
    }

    /** The same, for nodes that advertise this host instead of the address at which they listen. */
    public ClusterCertificates(ClusterPlan plan, String extraName) throws IOException, InterruptedException {
        this.plan = plan;
        this.extraName = extraName;
        folder = plan.folder().toAbsolutePath();
        first = issue("certs");
        for (int id = 0; id < plan.nodes(); id++) {
            installCa(id, firstCa());
            installCertificate(id, first);
        }
        installClientCa(firstCa());
        installRootCertificate(first);
    }

    /** Runs {@code tenure certs} for a new CA, and returns its directory, which has the given name. */
    public Path issue(String name) throws IOException, InterruptedException {
        Path out = folder.resolve(name);
        ClusterPlan.CommandResult ran = plan.run(
                "certs",
                "--out",
                out.toString(),
                "--realm",
                ProcessCluster.CLUSTER_ID,
                "--nodes",
                HOST,
                "--extra-names",
                extraName);
        if (ran.exitCode() != 0) {
            throw new IOException("tenure certs failed: " + String.join(" ", ran.output()));
        }
        return out;
    }

    /** The certificate of the CA that the constructor has created. */
    public Path firstCa() {
        return first.resolve("ca.pem");
    }

    /** The files that every node has at first. */
    public TlsFiles firstNodeFiles() {
        return new TlsFiles(firstCa(), first.resolve(HOST + ".pem"), first.resolve(HOST + ".key"));
    }

    /** Replaces a node's CA file. */
    public void installCa(int id, Path ca) throws IOException {
        install(ca, "node" + id + "-ca.pem");
    }

    /** Replaces a node's certificate and key with those in a directory of {@link #issue}. */
    public void installCertificate(int id, Path issued) throws IOException {
        install(issued.resolve(HOST + ".pem"), "node" + id + ".pem");
        install(issued.resolve(HOST + ".key"), "node" + id + ".key");
    }

    /** Replaces the CA file of the clients. */
    public void installClientCa(Path ca) throws IOException {
        install(ca, "client-ca.pem");
    }

    /** Replaces root's certificate and key with those in a directory of {@link #issue}. */
    public void installRootCertificate(Path issued) throws IOException {
        install(issued.resolve("root.pem"), "root.pem");
        install(issued.resolve("root.key"), "root.key");
    }

    /** Replaces a file non-atomically on purpose, as an operator's {@code cp} would. */
    private void install(Path file, String name) throws IOException {
        Files.copy(file, folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Returns the plan's settings with a {@code security} line for one node.
     *
     * @param more further keys of that line, such as {@code stage: accept}
     */
    public List<String> settings(int id, String... more) {
        List<String> keys = new ArrayList<>(
                List.of("ca: node" + id + "-ca.pem", "certificate: node" + id + ".pem", "key: node" + id + ".key"));
        keys.addAll(List.of(more));
        List<String> lines = new ArrayList<>(plan.settings());
        lines.add("security: {" + String.join(", ", keys) + "}");
        return lines;
    }

    /** Makes a cluster that has not started yet require TLS. Nodes that join later use the files of node 0. */
    public void secure(ProcessCluster cluster) throws IOException {
        cluster.changeSettings(this::settings);
        cluster.useTls(root());
    }

    /** The credentials of the administrator. */
    public Credentials root() {
        return trust().withCertificate(folder.resolve("root.pem"), folder.resolve("root.key"));
    }

    /** Creates the user, who may write the keys with these prefixes, and returns the user's credentials. */
    public Credentials addUser(TenureClient administrator, String... prefixes) throws IOException {
        Token token = Token.generate();
        administrator.users().add(USER, new Rights(List.of(), List.of(prefixes), false, false, true), token);
        return trust().withTokenFile(Files.writeString(tokenFile(), token.secret()));
    }

    /** The file with the token of the user that {@link #addUser} has created. */
    public Path tokenFile() {
        return folder.resolve(USER + ".token");
    }

    private Credentials trust() {
        return Credentials.trusting(folder.resolve("client-ca.pem"));
    }

    /** Returns sockets that use the CA and the certificate of the credentials, or plain sockets if there is no CA. */
    public static SocketFactory sockets(Credentials credentials) throws IOException {
        return credentials.ca().isEmpty()
                ? SocketFactory.getDefault()
                : context(files(credentials)).getSocketFactory();
    }

    /** The same for the connections of a {@link GrpcClient}. */
    public static Dialer grpcDialer(Credentials credentials) throws IOException {
        return credentials.ca().isEmpty() ? Dialer.PLAINTEXT : GrpcClient.tls(builder(files(credentials)));
    }

    private static TlsFiles files(Credentials credentials) {
        return new TlsFiles(
                credentials.ca().orElseThrow(),
                credentials.certificate().orElse(null),
                credentials.key().orElse(null));
    }

    /** Returns a client's TLS context for the JDK's own sockets. */
    public static SSLContext context(TlsFiles files) throws IOException {
        // TlsKeys.clientContext() works only with Netty's channels.
        return ((JdkSslContext) builder(files).build()).context();
    }

    private static SslContextBuilder builder(TlsFiles files) throws IOException {
        try {
            TlsKeys keys = files.load();
            SslContextBuilder builder =
                    SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(keys.trust());
            if (keys.key() != null) {
                builder.keyManager(keys.key(), keys.chain());
            }
            return builder;
        } catch (TlsFileException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
