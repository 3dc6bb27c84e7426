package io.tenure.server.certs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.crypto.spec.PBEParameterSpec;

/**
 * Creates keys and certificates with the JDK's keytool, because the JDK has no API for signing a certificate. Each run
 * has its own temporary key store, whose random password exists only in memory and in keytool's environment. It is
 * thread-safe.
 */
final class Keytool {
    private static final String PASSWORD_VARIABLE = "TENURE_KEY_STORE_PASSWORD";
    private static final String SIGNER = "ca";
    private static final String CREATED = "created";
    private static final int SECONDS_MAX = 120;

    /**
     * Options for a fast start of keytool. They reduce key stretching, which adds nothing to a password of 256 random
     * bits.
     */
    private static final List<String> JVM_OPTIONS = List.of(
            "-J-XX:TieredStopAtLevel=1",
            "-J-XX:+IgnoreUnrecognizedVMOptions",
            "-J-XX:+UseSerialGC",
            "-J-XX:-UsePerfData",
            "-J-Xmx64m",
            "-J-Duser.language=en",
            "-J-Duser.country=US",
            "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.certProtectionAlgorithm=NONE",
            "-J-Dkeystore.pkcs12.macAlgorithm=NONE");

    private final SecureRandom random = new SecureRandom();
    private final Path program;

    /** Finds keytool in a Java installation. */
    Keytool(Path javaHome) {
        program = Stream.of("keytool", "keytool.exe")
                .map(javaHome.resolve("bin")::resolve)
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new CertsException("creating certificates needs keytool, which the Java runtime in "
                        + javaHome + " does not have; run this command with a full JDK, on any machine"));
    }

    /**
     * Creates a P-256 key and its certificate.
     *
     * @param signer the CA, or null for a self-signed certificate
     * @param extensions in the syntax of keytool's option {@code -ext}
     */
    CertifiedKey create(String subject, int days, List<String> extensions, CertifiedKey signer) {
        List<String> arguments = new ArrayList<>(List.of("-genkeypair", "-alias", CREATED, "-dname", subject));
        arguments.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
        // The certificate is valid at once, even on a machine whose clock is behind.
        arguments.addAll(List.of("-startdate", "-1H", "-validity", Integer.toString(days)));
        extensions.forEach(extension -> arguments.addAll(List.of("-ext", extension)));
        try {
            Path directory = Files.createTempDirectory("tenure-certs");
            Path store = directory.resolve("keys.p12");
            Path output = directory.resolve("output.txt");
            try {
                return create(arguments, signer, store, output);
            } finally {
                Files.deleteIfExists(store);
                Files.deleteIfExists(output);
                Files.delete(directory);
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new CertsException("cannot create the certificate " + subject + ": " + e, e);
        }
    }

    private CertifiedKey create(List<String> arguments, CertifiedKey signer, Path store, Path output)
            throws IOException, GeneralSecurityException {
        String password = HexFormat.of().formatHex(randomBytes());
        KeyStore keys = KeyStore.getInstance("PKCS12");
        if (signer != null) {
            keys.load(null, null);
            keys.setEntry(
                    SIGNER,
                    new KeyStore.PrivateKeyEntry(signer.key(), new Certificate[] {signer.certificate()}),
                    new KeyStore.PasswordProtection(
                            password.toCharArray(),
                            "PBEWithHmacSHA256AndAES_256",
                            new PBEParameterSpec(randomBytes(), 1)));
            try (OutputStream out = Files.newOutputStream(store)) {
                keys.store(out, password.toCharArray());
            }
            arguments.addAll(List.of("-signer", SIGNER));
        }
        arguments.addAll(List.of("-keystore", store.toString(), "-storetype", "PKCS12"));
        run(arguments, password, output);
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, password.toCharArray());
        }
        return new CertifiedKey((X509Certificate) keys.getCertificate(CREATED), (PrivateKey)
                keys.getKey(CREATED, password.toCharArray()));
    }

    private byte[] randomBytes() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return bytes;
    }

    private void run(List<String> arguments, String password, Path output) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(JVM_OPTIONS);
        command.addAll(arguments);
        command.addAll(List.of("-storepass:env", PASSWORD_VARIABLE));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        // Options for the node's JVM, such as another garbage collector or an agent, could keep keytool from starting.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"));
        builder.environment().put(PASSWORD_VARIABLE, password);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new CertsException(program + " did not finish within " + SECONDS_MAX + " s");
            }
            if (process.exitValue() != 0) {
                String printed = new String(Files.readAllBytes(output), Charset.defaultCharset());
                throw new CertsException(program + " failed with exit code " + process.exitValue() + ": "
                        + String.join(" ", printed.strip().lines().toList()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CertsException("interrupted while waiting for keytool", e);
        } finally {
            process.destroyForcibly();
        }
    }
}
