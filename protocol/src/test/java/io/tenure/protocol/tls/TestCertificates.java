package io.tenure.protocol.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A new CA that issues certificates within milliseconds, as PEM files in one directory. */
public final class TestCertificates {
    private final Path directory;
    private final String realm;
    private final X509Bundle authority;

    /** Creates the directory if needed, and writes {@code ca.pem} into it. */
    public TestCertificates(Path directory, String realm) {
        this(directory, realm, UnaryOperator.identity());
    }

    /** Like the other constructor, with a CA that {@code change} has adjusted. */
    public TestCertificates(Path directory, String realm, UnaryOperator<CertificateBuilder> change) {
        this.directory = directory;
        this.realm = realm;
        try {
            authority = change.apply(validToday())
                    .subject("CN=test CA " + UUID.randomUUID())
                    .setIsCertificateAuthority(true)
                    .setKeyUsage(true, CertificateBuilder.KeyUsage.keyCertSign)
                    .buildSelfSigned();
            Files.createDirectories(directory);
            Files.writeString(ca(), authority.getCertificatePEM());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    public Path ca() {
        return directory.resolve("ca.pem");
    }

    /** The key of the CA, in PEM. */
    public String caKey() {
        return authority.getPrivateKeyPEM();
    }

    /** The files of a client that has no certificate. */
    public TlsFiles anonymous() {
        return new TlsFiles(ca(), null, null);
    }

    /** Issues a certificate for localhost and 127.0.0.1. */
    public TlsFiles node() {
        return issue("node", uriOf(CertificateName.Role.NODE, ""), TestCertificates::forLoopback);
    }

    public TlsFiles root() {
        return client(CertificateName.Role.ROOT);
    }

    public TlsFiles monitor() {
        return client(CertificateName.Role.MONITOR);
    }

    public TlsFiles user(String name) {
        return issue("user-" + name, uriOf(CertificateName.Role.USER, name), UnaryOperator.identity());
    }

    /** Makes a certificate fit for a server on this machine. */
    public static CertificateBuilder forLoopback(CertificateBuilder builder) {
        return builder.addExtendedKeyUsageServerAuth()
                .addSanDnsName("localhost")
                .addSanIpAddress(InetAddress.getLoopbackAddress());
    }

    /** Writes {@code NAME.pem} and {@code NAME.key} with a client certificate that {@code change} has adjusted. */
    public TlsFiles issue(String name, String uri, UnaryOperator<CertificateBuilder> change) {
        TlsFiles files = new TlsFiles(ca(), directory.resolve(name + ".pem"), directory.resolve(name + ".key"));
        try {
            X509Bundle issued = change.apply(validToday()
                            .subject("CN=" + name)
                            .addSanUriName(uri)
                            .addExtendedKeyUsageClientAuth())
                    .buildIssuedBy(authority);
            Files.writeString(files.certificate(), issued.getCertificatePEM());
            Files.writeString(files.key(), issued.getPrivateKeyPEM());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        return files;
    }

    /** Issues a node's certificate through an intermediate CA whose name constraints permit only example.com. */
    public TlsFiles nodeUnderNameConstraints() throws Exception {
        X509Bundle intermediate = validToday()
                .subject("CN=intermediate")
                .setIsCertificateAuthority(true)
                .setKeyUsage(true, CertificateBuilder.KeyUsage.keyCertSign)
                .addExtensionOctetString(
                        "2.5.29.30", true, HexFormat.of().parseHex("3011a00f300d820b6578616d706c652e636f6d"))
                .buildIssuedBy(authority);
        X509Bundle issued = forLoopback(validToday())
                .subject("CN=node")
                .addSanUriName(uriOf(CertificateName.Role.NODE, ""))
                .buildIssuedBy(intermediate);
        return new TlsFiles(
                ca(),
                Files.writeString(
                        directory.resolve("constrained.pem"),
                        issued.getCertificatePEM() + intermediate.getCertificatePEM()),
                Files.writeString(directory.resolve("constrained.key"), issued.getPrivateKeyPEM()));
    }

    /** Returns this CA's revocation list of these certificates, in PEM. */
    public String revoke(TlsFiles... holders) throws Exception {
        List<X509Certificate> revoked = new ArrayList<>();
        for (TlsFiles holder : holders) {
            revoked.add(holder.load().chain().get(0));
        }
        return pemOfList(listOf(authority, revoked));
    }

    /** Returns a revocation list in DER. It expired yesterday, which must not matter. */
    static byte[] listOf(X509Bundle ca, List<X509Certificate> revoked) throws Exception {
        X509v2CRLBuilder list = emptyList(ca);
        revoked.forEach(each -> list.addCRLEntry(each.getSerialNumber(), daysAgo(2), CRLReason.keyCompromise));
        return signed(list, ca);
    }

    static X509v2CRLBuilder emptyList(X509Bundle ca) {
        return new JcaX509v2CRLBuilder(ca.getCertificate(), daysAgo(2)).setNextUpdate(daysAgo(1));
    }

    static byte[] signed(X509v2CRLBuilder list, X509Bundle ca) throws Exception {
        return list.build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(ca.getKeyPair().getPrivate()))
                .getEncoded();
    }

    static String pemOfList(byte[] list) {
        return "-----BEGIN X509 CRL-----\n" + Base64.getMimeEncoder().encodeToString(list)
                + "\n-----END X509 CRL-----\n";
    }

    private static Date daysAgo(int days) {
        return Date.from(Instant.now().minus(Duration.ofDays(days)));
    }

    private TlsFiles client(CertificateName.Role role) {
        return issue(role.name().toLowerCase(Locale.ROOT), uriOf(role, ""), UnaryOperator.identity());
    }

    private String uriOf(CertificateName.Role role, String user) {
        return new CertificateName(realm, role, user).toUri();
    }

    private static CertificateBuilder validToday() {
        Instant now = Instant.now();
        return new CertificateBuilder()
                .ecp256()
                .notBefore(now.minus(Duration.ofHours(1)))
                .notAfter(now.plus(Duration.ofDays(365)));
    }
}
