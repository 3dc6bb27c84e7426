package io.tenure.server.demo;

import io.tenure.command.FileNames;
import io.tenure.protocol.ShellWords;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import io.tenure.server.certs.CertificateDirectory;
import io.tenure.server.certs.CertsException;
import io.tenure.server.certs.CertsRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * The certificates of a secured demo, and the file {@code env.sh}. They are laid out as {@code deploy/local/up.sh} does
 * it.
 */
final class DemoSecurity {
    /** All nodes have the same host, so they share a certificate. The paths start at the directory of the settings. */
    static final String SETTINGS = "security: {ca: certs/ca.pem, certificate: certs/" + DemoPorts.HOST
            + ".pem, key: certs/" + DemoPorts.HOST + ".key}\n";

    /** The options with which redis-cli, curl and etcdctl use the variables of {@code env.sh}. */
    static final String CLIENT_OPTIONS = "--cacert \"$TENURE_CA\" --cert \"$TENURE_CERT\" --key \"$TENURE_KEY\"";

    private static final String ENV_HEADER =
            "# Source this file to make kv and the Java SDK connect to the secured cluster as root.\n";

    private final DemoDirectory directory;

    DemoSecurity(DemoDirectory directory) {
        this.directory = directory;
    }

    /** Whether an earlier start has secured the directory. */
    boolean wasSecured() throws IOException {
        for (int node = 0; node < DemoPorts.NODES; node++) {
            if (DemoDirectory.textOf(directory.settings(node)).contains(SETTINGS)) {
                return true;
            }
        }
        return hasOwnEnvFile();
    }

    private boolean hasOwnEnvFile() throws IOException {
        return DemoDirectory.textOf(envFile()).startsWith(ENV_HEADER);
    }

    private Path envFile() {
        return FileNames.path(envFileName());
    }

    String envFileName() {
        return directory.absoluteName() + "/env.sh";
    }

    /**
     * Creates the certificates that are missing, and writes {@code env.sh}. Returns a factory of sockets that connect
     * as root.
     */
    SSLSocketFactory prepare() throws DemoException, IOException {
        if (Files.exists(envFile()) && !hasOwnEnvFile()) {
            throw new DemoException(envFileName() + " was not written by the demo, which would overwrite it."
                    + " Move it away, or choose another directory with --data.");
        }
        String name = directory.absoluteName() + "/certs";
        CertificateDirectory certificates = new CertificateDirectory(FileNames.path(name));
        try {
            certificates.update(
                    CertsRequest.forNodes(DemoDirectory.CLUSTER_ID, List.of(DemoPorts.HOST), List.of("localhost")));
            SSLSocketFactory sockets = sockets(certificates.root());
            // The file also clears any token, which would take precedence over the certificate.
            Files.writeString(
                    envFile(),
                    ENV_HEADER
                            + export("TENURE_CA", name + "/ca.pem")
                            + export("TENURE_CERT", name + "/root.pem")
                            + export("TENURE_KEY", name + "/root.key")
                            + "unset TENURE_TOKEN_FILE\n");
            return sockets;
        } catch (CertsException | TlsFileException | GeneralSecurityException e) {
            String advice = Files.exists(FileNames.path(name))
                    ? ". To get new certificates, delete " + name + " and start again."
                    : "";
            throw new DemoException("the demo cannot be secured: " + e.getMessage() + advice, e);
        }
    }

    private static String export(String variable, String value) {
        return "export " + variable + "=" + ShellWords.quoted(value) + "\n";
    }

    private static SSLSocketFactory sockets(TlsFiles files)
            throws TlsFileException, GeneralSecurityException, IOException {
        TlsKeys keys = files.load();
        char[] password = "unused".toCharArray(); // Any password will do for an in-memory key store.
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("root", keys.key(), password, keys.chain().toArray(Certificate[]::new));
        KeyManagerFactory identity = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        identity.init(store, password);
        SSLContext context = SSLContext.getInstance(TlsKeys.PROTOCOL);
        context.init(identity.getKeyManagers(), new TrustManager[] {keys.trust()}, null);
        return context.getSocketFactory();
    }
}
