package io.tenure.protocol.tls;

import static io.tenure.protocol.tls.TestCertificates.pemOfList;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which certificates a file of revocation lists revokes, and that no part of such a file is skipped. */
@Tag("full")
final class RevocationsTest {
    @TempDir
    Path directory;

    private X509Bundle root;
    private X509Bundle intermediate;
    private X509Bundle leaf;

    @BeforeEach
    void issue() throws Exception {
        root = authority("root").buildSelfSigned();
        intermediate = authority("intermediate").buildIssuedBy(root);
        leaf = named("leaf").serial(BigInteger.valueOf(0xa7)).buildIssuedBy(intermediate);
    }

    @Test
    void everyListOfAFileCountsInPemAndDer() throws Exception {
        byte[] first = listOf(root);
        byte[] second = listOf(intermediate, leaf);
        for (byte[] file :
                List.of(Arrays.concatenate(first, second), ascii(pemOfList(first) + "\n" + pemOfList(second)))) {
            Revocations lists = read(file, root, intermediate);

            assertThat(lists.wrongWith(all(leaf, intermediate), all(root))).contains("is revoked (serial number a7)");
            assertThat(lists.wrongWith(all(named("other").buildIssuedBy(intermediate), intermediate), all(root)))
                    .isEmpty();
        }
    }

    @Test
    void aSerialNumberCountsOnlyForItsCa() throws Exception {
        X509Bundle namesake = authority("intermediate").buildSelfSigned();
        Revocations lists = read(listOf(intermediate, leaf), namesake, root, intermediate);

        for (X509Bundle ca : List.of(root, namesake)) {
            X509Bundle twin = named("leaf")
                    .serial(leaf.getCertificate().getSerialNumber())
                    .buildIssuedBy(ca);
            assertThat(lists.wrongWith(all(twin), all(root, namesake))).isEmpty();
        }
    }

    @Test
    void aRevokedCaRevokesAllBelowItEvenIfItIsTrustedAndNotShown() throws Exception {
        X509Bundle lower = authority("lower").buildIssuedBy(intermediate);
        X509Bundle lowest = named("lowest").buildIssuedBy(lower);
        Revocations lists = read(listOf(root, intermediate), root);

        assertThat(List.of(
                        lists.wrongWith(all(leaf, intermediate), all(root)),
                        lists.wrongWith(all(leaf), all(root, intermediate)),
                        lists.wrongWith(all(lowest), all(root, intermediate, lower))))
                .allSatisfy(wrong -> assertThat(wrong).get().asString().startsWith("is from a CA that is revoked"));
    }

    @Test
    void aListNeedsTheSignatureOfATrustedCa() throws Exception {
        assertRefused(
                listOf(authority("root").buildSelfSigned(), intermediate), "of CN=root that no trusted CA has signed");
        assertRefused(listOf(intermediate, leaf), "even if it is an intermediate one");
    }

    @Test
    void aListForAnotherCaIsRefused() throws Exception {
        ExtensionsGenerator extensions = new ExtensionsGenerator();
        extensions.addExtension(
                Extension.certificateIssuer, true, new GeneralNames(new GeneralName(new X500Name("CN=intermediate"))));
        X509v2CRLBuilder list = TestCertificates.emptyList(root)
                .addCRLEntry(BigInteger.ONE, root.getCertificate().getNotBefore(), extensions.generate());

        assertRefused(TestCertificates.signed(list, root), "names certificates of another CA");
    }

    @Test
    void aFileThatIsPartlyUnreadableIsRefused() throws Exception {
        byte[] der = listOf(root, intermediate);
        String pem = pemOfList(der);

        assertRefused(new byte[0], "is empty");
        assertRefused(ascii(root.getCertificatePEM()), "has no revocation list, only BEGIN CERTIFICATE");
        assertRefused(ascii(pem + pem.substring(0, 100)), "damaged or incomplete");
        assertRefused(Arrays.concatenate(der, Arrays.copyOf(der, 100)), "damaged or incomplete");
        assertRefused(Arrays.concatenate(der, ascii("\n"), der), "damaged or incomplete");
        assertRefused(Arrays.concatenate(der, ascii(pem)), "mixes PEM and DER");
        assertRefused(Arrays.concatenate(ascii(pem), der), "mixes PEM and DER");
    }

    private void assertRefused(byte[] contents, String message) {
        assertThatThrownBy(() -> read(contents, root))
                .isInstanceOf(TlsFileException.class)
                .hasMessageContainingAll("revoked.crl ", message);
    }

    private Revocations read(byte[] contents, X509Bundle... signers) throws Exception {
        return new RevocationFile(Files.write(directory.resolve("revoked.crl"), contents)).read(all(signers));
    }

    private static byte[] listOf(X509Bundle ca, X509Bundle... revoked) throws Exception {
        return TestCertificates.listOf(ca, all(revoked));
    }

    private static List<X509Certificate> all(X509Bundle... bundles) {
        return Stream.of(bundles).map(X509Bundle::getCertificate).toList();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    private static CertificateBuilder authority(String name) {
        return named(name).setIsCertificateAuthority(true);
    }

    private static CertificateBuilder named(String name) {
        return new CertificateBuilder().ecp256().subject("CN=" + name);
    }
}
