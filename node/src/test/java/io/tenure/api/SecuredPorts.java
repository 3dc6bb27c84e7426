package io.tenure.api;

import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;

/**
 * A secured cluster with the callers that the tests of the Redis and HTTP ports use. Its secrets are under the prefix
 * {@code app/}.
 */
public final class SecuredPorts implements AutoCloseable {
    /** The access right that a request requires. {@code READ} and {@code WRITE} refer to {@code app/}. */
    public enum Need {
        NOTHING,
        IDENTITY,
        MONITOR,
        ADMIN,
        READ,
        WRITE,
        READ_ALL,
        WRITE_ALL,
        /** Every user has it, through {@code free/}. */
        SOME_WRITES
    }

    /**
     * The kinds of callers in the tests. Each user may also write {@code free/}, so that a request can mix allowed and
     * forbidden keys.
     */
    public enum Visitor {
        NOBODY(null),
        READER(Rights.NONE.withRead("app/").withScripts(), Need.IDENTITY, Need.READ),
        WRITER(Rights.NONE.withWrite("app/").withScripts(), Need.IDENTITY, Need.READ, Need.WRITE),
        OTHER_WRITER(Rights.NONE.withWrite("other/"), Need.IDENTITY),
        READER_OF_ALL(Rights.NONE.withRead("").withScripts(), Need.IDENTITY, Need.READ, Need.READ_ALL),
        ADMIN(Rights.NONE.withAdmin(), Need.values()),
        /** The monitor and root authenticate with certificates instead of tokens. */
        MONITOR(null, Need.IDENTITY, Need.MONITOR),
        ROOT(null, Need.values());

        @SuppressWarnings("ImmutableEnumChecker") // Rights copies its lists.
        private final Rights rights;

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
        private final Set<Need> met;

        Visitor(Rights rights, Need... met) {
            this.rights = rights;
            this.met = Set.of(met);
        }

        public boolean has(Need need) {
            return need == Need.NOTHING || met.contains(need) || (need == Need.SOME_WRITES && rights != null);
        }

        public String user() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final SecuredCluster cluster;
    private final TenureClient root;
    private final Map<Visitor, SSLContext> contexts = new EnumMap<>(Visitor.class);
    private final Map<Visitor, String> tokens = new EnumMap<>(Visitor.class);

    /** {@code moreSecurity} has further keys of the setting {@code security}. */
    public SecuredPorts(Path directory, int nodes, String moreSecurity) throws IOException {
        this(new SecuredCluster(directory, nodes, moreSecurity, ""));
    }

    /** Takes over a running cluster. */
    public SecuredPorts(SecuredCluster cluster) {
        this.cluster = cluster;
        TlsFiles files = cluster.root();
        root = cluster.connectAsRoot();
        SSLContext anonymous = SecuredCluster.sslContext(cluster.certificates().anonymous());
        for (Visitor visitor : Visitor.values()) {
            contexts.put(visitor, anonymous);
        }
        contexts.put(Visitor.ROOT, SecuredCluster.sslContext(files));
        contexts.put(
                Visitor.MONITOR,
                SecuredCluster.sslContext(cluster.certificates().monitor()));
    }

    public SecuredCluster cluster() {
        return cluster;
    }

    public TenureClient root() {
        return root;
    }

    /** Creates a user and a token for each {@code Visitor} that has rights. */
    public void addVisitors() {
        for (Visitor visitor : Visitor.values()) {
            if (visitor.rights != null) {
                tokens.put(visitor, addUser(visitor.user(), visitor.rights.withWrite("free/")));
            }
        }
    }

    /** Returns the visitor's token, or null if it has none. */
    public String token(Visitor visitor) {
        return tokens.get(visitor);
    }

    /** Returns the token of the new user. */
    public String addUser(String name, String... writePrefixes) {
        return addUser(name, toWrite(writePrefixes));
    }

    private String addUser(String name, Rights rights) {
        Token token = Token.generate();
        root.users().add(name, rights, token);
        return token.secret();
    }

    public void setWritePrefixes(String name, String... prefixes) {
        root.users().setRights(name, toWrite(prefixes));
    }

    private static Rights toWrite(String... prefixes) {
        return new Rights(List.of(), List.of(prefixes), false, false, false);
    }

    public void removeToken(String name) {
        root.users()
                .removeToken(
                        name, root.users().get(name).orElseThrow().tokenIds().get(0));
    }

    /** Connects with TLS, and with the visitor's certificate if it has one. */
    public Socket connect(Visitor visitor, int port) throws IOException {
        return SecuredCluster.socket(contexts.get(visitor), port);
    }

    public Socket connectWithCertificate(String user, int port) throws IOException {
        return SecuredCluster.socket(
                SecuredCluster.sslContext(cluster.certificates().user(user)), port);
    }

    /** Stores a value and a key with the word "secret", and a key that every user may delete. */
    public void storeSecrets() {
        root.set("app/k", "secret");
        root.set("app/secret", "v");
        root.set("free/k", "v");
    }

    /** Every key with its revision, and whether it expires. */
    public List<String> contents() {
        return root.scanAll(Scan.of(KeyRange.all()))
                .map(entry -> Arrays.toString(entry.keyBytes()) + " " + entry.revision() + " " + entry.hasTimeToLive())
                .toList();
    }

    /** Returns a node's {@code audit.txt} once it has this text. */
    public String awaitAudit(int node, String text) throws Exception {
        Path file = cluster.directory(node).resolve("audit.txt");
        Await.until(
                text + " in " + file,
                () -> Files.exists(file) && Files.readString(file).contains(text));
        return Files.readString(file);
    }

    @Override
    public void close() {
        root.close();
        cluster.close();
    }
}
