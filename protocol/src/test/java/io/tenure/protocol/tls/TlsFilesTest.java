package io.tenure.protocol.tls;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests certificate and key files as other tools write them. Each is either read, or refused with its real cause. */
@Tag("full")
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TlsFilesTest {
    @TempDir
    Path directory;

    private X509Bundle root;
    private X509Bundle intermediate;
    private X509Bundle leaf;
    private TlsFiles files;

    @BeforeEach
    void issue() throws Exception {
        root = named("root").setIsCertificateAuthority(true).buildSelfSigned();
        intermediate = named("intermediate").setIsCertificateAuthority(true).buildIssuedBy(root);
        leaf = named("leaf").buildIssuedBy(intermediate);
        files = new TlsFiles(
                Files.writeString(directory.resolve("ca.pem"), root.getCertificatePEM()),
                Files.writeString(directory.resolve("leaf.pem"), leaf.getCertificatePEM()),
                Files.writeString(directory.resolve("leaf.key"), leaf.getPrivateKeyPEM()));
    }

    @Test
    void aChainMayHaveAnyOrderAndDuplicates() throws Exception {
        X509Bundle unrelated = named("other").setIsCertificateAuthority(true).buildSelfSigned();
        for (List<X509Bundle> order : List.of(
                List.of(leaf, root, intermediate),
                List.of(root, intermediate, leaf),
                List.of(leaf, leaf, intermediate, unrelated, root, root))) {
            Files.write(
                    files.certificate(),
                    order.stream().map(X509Bundle::getCertificatePEM).toList());

            assertThat(files.load().serverContext().isServer()).isTrue();
            assertThat(files.load().chain())
                    .containsExactly(leaf.getCertificate(), intermediate.getCertificate(), root.getCertificate());
        }
    }

    @Test
    void aRenewedIntermediateIsPreferredToItsExpiredPredecessor() throws Exception {
        X509Bundle old = named("intermediate")
                .setIsCertificateAuthority(true)
                .notAfter(Instant.now().minusSeconds(60))
                .buildIssuedBy(root);
        Files.writeString(
                files.certificate(),
                leaf.getCertificatePEM() + old.getCertificatePEM() + intermediate.getCertificatePEM());

        assertThat(files.load().chain()).containsExactly(leaf.getCertificate(), intermediate.getCertificate());
    }

    @Test
    void aChainEndsAtItsRootEvenIfAnExpiredOneHasTheSameName() throws Exception {
        X509Bundle old = named("root")
                .setIsCertificateAuthority(true)
                .notAfter(Instant.now().minusSeconds(60))
                .buildSelfSigned();
        Files.write(
                files.certificate(),
                Stream.of(leaf, intermediate, old, root)
                        .map(X509Bundle::getCertificatePEM)
                        .toList());

        assertThat(files.load().chain())
                .containsExactly(leaf.getCertificate(), intermediate.getCertificate(), root.getCertificate());
    }

    @Test
    void anExpiredIntermediateCertificateIsNamedInTheError() throws Exception {
        X509Bundle old = named("intermediate")
                .setIsCertificateAuthority(true)
                .notAfter(Instant.now().minusSeconds(60))
                .buildIssuedBy(root);
        Files.writeString(files.certificate(), leaf.getCertificatePEM() + old.getCertificatePEM());

        assertThatThrownBy(() -> files.load().requireValidIntermediates(files.certificate()))
                .hasMessageContaining("includes the CA CN=intermediate, which expired at");
    }

    @Test
    void certificatesAreReadInEachCommonEncoding() throws Exception {
        byte[] der = root.getCertificate().getEncoded();
        byte[] pkcs7 = CertificateFactory.getInstance("X.509")
                .generateCertPath(List.of(root.getCertificate()))
                .getEncoded("PKCS7");
        // OpenSSL appends the trust settings, here an empty sequence.
        byte[] trusted = Arrays.copyOf(der, der.length + 2);
        trusted[der.length] = 0x30;
        for (byte[] contents : List.of(
                der,
                pkcs7,
                pem("PKCS7", pkcs7),
                pem("TRUSTED CERTIFICATE", trusted),
                ("\uFEFF" + root.getCertificatePEM()).getBytes(UTF_8),
                ("0 s:CN=root\n" + root.getCertificatePEM()).getBytes(UTF_8),
                root.getCertificatePEM().getBytes(UTF_16))) {
            Files.write(files.ca(), contents);
            assertThat(files.load().authorities()).containsExactly(root.getCertificate());
        }
    }

    @ParameterizedTest
    @CsvSource({"RSA, 2048", "RSASSA-PSS, 2048", "EC, 256", "EC, 521", "Ed25519, 255"})
    void keysAreReadInEachCommonTypeAndEncoding(String type, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
        generator.initialize(bits);
        KeyPair pair = certify(generator);
        byte[] pkcs8 = pair.getPrivate().getEncoded();
        byte[] traditional = PrivateKeyInfo.getInstance(pkcs8).getPrivateKey().getOctets();
        String label = type.equals("EC") ? "EC PRIVATE KEY" : "RSA PRIVATE KEY";
        for (byte[] contents : List.of(pem("PRIVATE KEY", pkcs8), pkcs8, pem(label, traditional))) {
            Files.write(files.key(), contents);
            assertThat(files.load().key()).isEqualTo(pair.getPrivate());
        }
    }

    @Test
    void aKeyThatTlsCannotUseGetsAClearError() throws Exception {
        certify(KeyPairGenerator.getInstance("DSA"));
        assertRefused(files.certificate() + " has a key of the type DSA", "P-256");

        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", new BouncyCastleProvider());
        generator.initialize(new ECGenParameterSpec("secp256k1"));
        certify(generator);
        assertRefused(files.certificate() + " has a key of the type EC", "secp256k1", "P-256");
    }

    @Test
    void theErrorForAWrongFileTypeSaysWhatTheFileContains() throws Exception {
        for (Path file : List.of(files.key(), files.certificate(), files.ca())) {
            assertRefused(file, keyStore("PKCS12"), "is a PKCS#12 key store", "openssl pkcs12");
            assertRefused(file, keyStore("JKS"), "is a Java key store", "keytool -importkeystore");
            assertRefused(file, Base64.getEncoder().encode(pem("CERTIFICATE", new byte[9])), "base64 -d");
            assertRefused(file, pem("CERTIFICATE REQUEST", new byte[9]), "only BEGIN CERTIFICATE REQUEST");
            assertRefused(file, new byte[0], "is empty");
            assertRefused(file, new byte[(1 << 20) + 1], "is larger than 1 MiB");
            Files.delete(file);
            assertRefused(file + " does not exist");
            Files.createSymbolicLink(file, directory.resolve("gone"));
            assertRefused(file + " is a symbolic link to a file that does not exist");
            Files.delete(file);
            Files.createDirectory(file);
            assertRefused(file + " cannot be read", "directory");
        }
    }

    @Test
    void theErrorSaysWhenFilesAreSwappedOrEncrypted() throws Exception {
        String encrypted = leaf.getPrivateKeyPEM()
                .replace("PRIVATE", "EC PRIVATE")
                .replaceFirst("KEY-----", "KEY-----\nProc-Type: 4,ENCRYPTED\n");
        assertRefused(files.key(), encrypted.getBytes(UTF_8), "is encrypted", "openssl pkcs8");
        assertRefused(files.key(), leaf.getCertificatePEM().getBytes(UTF_8), "has no key, only BEGIN CERTIFICATE");
        assertRefused(
                files.certificate(), leaf.getPrivateKeyPEM().getBytes(UTF_8), "no certificate, only BEGIN PRIVATE KEY");
    }

    @Test
    void theErrorSaysWhenANameIsMissing() throws Exception {
        assertRefused(files.certificate(), certificate("CN=ca", ""), "without a subject", "critical");
        assertRefused(files.ca(), certificate("", ""), "CA has no name", "commonName");
    }

    /** Netty's builder would fail, because it has the JDK read its result. */
    private byte[] certificate(String issuer, String subject) throws Exception {
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                        new X500Principal(issuer),
                        BigInteger.ONE,
                        root.getCertificate().getNotBefore(),
                        root.getCertificate().getNotAfter(),
                        new X500Principal(subject),
                        root.getKeyPair().getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        ContentSigner signer = new JcaContentSignerBuilder("SHA256withECDSA")
                .build(root.getKeyPair().getPrivate());
        return pem("CERTIFICATE", builder.build(signer).getEncoded());
    }

    @Test
    void aPipeIsReadOnlyOnce() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Process writer = new ProcessBuilder("sh", "-c", "exec cat leaf.pem leaf.key > pipe")
                .directory(directory.toFile())
                .start();
        try {
            TlsFiles piped = new TlsFiles(files.ca(), pipe, pipe);
            assertThat(List.of(piped.load(), piped.load())).containsOnly(files.load());
        } finally {
            writer.destroyForcibly();
        }
    }

    @Test
    void randomCorruptionIsReportedWithTheFileName() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 400; i++) {
            boolean isKey = random.nextBoolean();
            Path file = isKey ? files.key() : files.certificate();
            byte[] intact = Files.readAllBytes(file);
            byte[] der = isKey
                    ? leaf.getKeyPair().getPrivate().getEncoded()
                    : leaf.getCertificate().getEncoded();
            byte[] bytes = random.nextBoolean() ? der : intact.clone();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            Files.write(file, random.nextInt(4) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes);
            try {
                assertThat(files.load().chain()).hasSize(1);
            } catch (TlsFileException e) {
                assertThat(e).hasMessageContaining(file.toString());
            }
            Files.write(file, intact);
        }
    }

    private KeyPair certify(KeyPairGenerator generator) throws Exception {
        KeyPair pair = generator.generateKeyPair();
        Files.writeString(
                files.certificate(),
                named("leaf").publicKey(pair.getPublic()).buildIssuedBy(root).getCertificatePEM());
        Files.write(files.key(), pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        return pair;
    }

    private byte[] keyStore(String type) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setCertificateEntry("ca", root.getCertificate());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.store(bytes, "password".toCharArray());
        return bytes.toByteArray();
    }

    private void assertRefused(Path file, byte[] contents, String... message) throws Exception {
        Files.write(file, contents);
        assertThatThrownBy(files::load).hasMessageStartingWith(file + " ").hasMessageContainingAll(message);
    }

    private void assertRefused(String... message) {
        assertThatThrownBy(files::load).isInstanceOf(TlsFileException.class).hasMessageContainingAll(message);
    }

    private static CertificateBuilder named(String name) {
        return new CertificateBuilder().ecp256().subject("CN=" + name);
    }

    private static byte[] pem(String label, byte[] contents) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(contents), label)
                .getBytes(UTF_8);
    }
}
