package io.tenure.server.certs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import io.tenure.server.certs.CertificateDirectory.Action;
import io.tenure.server.certs.CertificateDirectory.Entry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test starts with a copy of one directory, because creating a certificate starts a JVM for keytool. */
@Tag("full")
final class CertificateDirectoryTest {
    private static final CertsRequest FIRST = new CertsRequest(
            "prod", List.of("*.db.example.com", "::1", "::1"), List.of("LB", "10.0.0.1"), List.of("alice"), 30, false);

    @TempDir
    static Path original;

    @TempDir
    Path directory;

    @BeforeAll
    static void create() {
        assertThat(new CertificateDirectory(original).update(FIRST))
                .extracting(Entry::action)
                .containsOnly(Action.CREATED);
    }

    @BeforeEach
    void copy() throws IOException {
        for (String name : contents(original).keySet()) {
            Files.copy(original.resolve(name), directory.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    @Test
    void nodeAndClientCertificatesHaveTheRightNamesAndKeyUsages() throws Exception {
        assertThat(contents(directory).keySet())
                .containsExactlyElementsOf(
                        Stream.of("__1", "_wildcard.db.example.com", "ca", "monitor", "root", "user-alice")
                                .flatMap(name -> Stream.of(name + ".key", name + ".pem"))
                                .toList());
        TlsKeys node =
                new CertificateDirectory(directory).node("*.db.example.com").load();
        node.trust().checkServerTrusted(chain(node), "UNKNOWN");
        node.trust().checkClientTrusted(chain(node), "EC");
        assertThat(node.name().map(CertificateName::toUri)).contains("urn:tenure:prod:node");
        assertThat(hosts("_wildcard.db.example.com")).containsExactly("*.db.example.com", "lb", "10.0.0.1");
        assertThat(hosts("__1")).containsExactly("lb", "0:0:0:0:0:0:0:1", "10.0.0.1");
        assertThat(node.chain().get(0).getNotBefore()).isBefore(Instant.now().minus(Duration.ofMinutes(59)));
        assertThat(node.chain().get(0).getNotAfter()).isBetween(inDays(29), inDays(30));
        assertThat(node.authorities().get(0).getNotAfter()).isAfter(inDays(3_649));
        for (String client : List.of("root", "monitor", "user-alice")) {
            TlsKeys keys = load(client);
            keys.trust().checkClientTrusted(chain(keys), "EC");
            assertThatThrownBy(() -> keys.trust().checkServerTrusted(chain(keys), "UNKNOWN"))
                    .hasMessageContaining("key usage");
            assertThat(keys.name().map(CertificateName::toUri)).contains("urn:tenure:prod:" + client.replace('-', ':'));
        }
    }

    @Test
    void onlyTheOwnerCanReadKeys() throws IOException {
        for (String name : contents(original).keySet()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(original.resolve(name))))
                    .as(name)
                    .isEqualTo(name.endsWith(".key") ? "rw-------" : "rw-r--r--");
        }
    }

    @Test
    void requestingExistingCertificatesAgainChangesNothingAndNeedsNoKeytool() throws IOException {
        Files.delete(directory.resolve("user-alice.key")); // As if it had been moved to Alice's machine.
        Map<String, String> before = contents(directory);
        assertThat(new CertificateDirectory(directory, directory).update(FIRST))
                .extracting(Entry::action)
                .containsOnly(Action.KEPT);
        assertThat(contents(directory)).isEqualTo(before);
    }

    @Test
    void aRuntimeWithoutKeytoolGetsAClearError() {
        assertThatThrownBy(() -> new CertificateDirectory(directory.resolve("new"), directory).update(FIRST))
                .hasMessageContainingAll("needs keytool", directory.toString(), "full JDK");
        assertThat(directory.resolve("new")).doesNotExist();
    }

    @Test
    void aLaterCertificateHasTheRealmOfTheCaAndDoesNotOutlastIt() throws Exception {
        update(new CertsRequest("", List.of(), List.of(), List.of("bob"), CertsRequest.DAYS_MAX, false));
        TlsKeys bob = load("user-bob");
        assertThat(bob.name().map(CertificateName::toUri)).contains("urn:tenure:prod:user:bob");
        assertThat(bob.chain().get(0).getNotAfter())
                .isAfter(inDays(3_600))
                .isBefore(bob.authorities().get(0).getNotAfter());
    }

    @Test
    void addingAHostNameRequiresACertificateRenewalWhichKeepsTheOldNames() throws Exception {
        assertRefused(
                CertsRequest.forNodes("", List.of("new", "::1"), List.of("localhost")),
                "not valid for localhost",
                "--renew");
        Map<String, String> before = contents(directory);
        update(new CertsRequest("", List.of("::1"), List.of("localhost"), List.of(), 30, true));
        assertThat(hosts("__1")).containsExactlyInAnyOrder("localhost", "lb", "0:0:0:0:0:0:0:1", "10.0.0.1");
        assertThat(changedSince(before))
                .containsExactly("__1.key", "__1.pem", "monitor.key", "monitor.pem", "root.key", "root.pem");
    }

    @Test
    void aNewCaCanRenewAllCertificatesAndShareAFileWithTheOldOne() throws Exception {
        TlsKeys old = load("root");
        String oldCa = Files.readString(directory.resolve("ca.pem"));
        Files.delete(directory.resolve("ca.pem"));
        assertRefused(FIRST, "ca.pem is missing");
        Files.delete(directory.resolve("ca.key"));
        assertRefused(FIRST, "their CA is missing");
        Map<String, String> before = contents(directory);
        update(new CertsRequest("prod", List.of(), List.of(), List.of(), 30, true));
        assertThat(changedSince(before)).containsAll(before.keySet());
        assertThat(hosts("__1")).containsExactly("lb", "0:0:0:0:0:0:0:1", "10.0.0.1");

        Files.writeString(directory.resolve("ca.pem"), oldCa + Files.readString(directory.resolve("ca.pem")));
        assertThat(update(FIRST)).extracting(Entry::action).containsOnly(Action.KEPT);
        TlsKeys both = load("root");
        both.trust().checkClientTrusted(chain(old), "EC");
        both.trust().checkClientTrusted(chain(both), "EC");
        assertThat(both.authorities())
                .extracting(X509Certificate::getSubjectX500Principal)
                .hasSize(2)
                .doesNotHaveDuplicates();
        assertThat(both.chain().get(0).getNonCriticalExtensionOIDs())
                .as("authority key identifier")
                .contains("2.5.29.35");
    }

    @Test
    void mismatchedKeysAndCertificatesAreNeverReplacedSilently(@TempDir Path other) throws IOException {
        TlsFiles foreign = new TestCertificates(other, "prod").root();
        Files.copy(foreign.key(), directory.resolve("root.key"), StandardCopyOption.REPLACE_EXISTING);
        assertRefused(FIRST, "root.key is not the key of");
        Files.copy(foreign.certificate(), directory.resolve("root.pem"), StandardCopyOption.REPLACE_EXISTING);
        assertRefused(FIRST, "root.pem was issued by another CA");
        Files.delete(directory.resolve("root.pem"));
        assertRefused(FIRST, "root.key exists without its certificate");
        assertRefused(
                new CertsRequest("", List.of("user-alice"), List.of(), List.of(), 1, true),
                "user-alice.pem is not a certificate for");
        Files.writeString(
                directory.resolve("ca.key"), "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n");
        assertRefused(FIRST, "ca.key is damaged, or is not the key of");
    }

    @Test
    void filesThatWindowsHasSavedAreRead() throws IOException {
        for (Map.Entry<String, String> file : contents(directory).entrySet()) {
            Files.writeString(
                    directory.resolve(file.getKey()),
                    "\uFEFF" + file.getValue().replace("\n", "\r\n"),
                    file.getKey().endsWith(".pem") ? StandardCharsets.UTF_8 : StandardCharsets.UTF_16LE);
        }
        assertThat(update(FIRST)).extracting(Entry::action).containsOnly(Action.KEPT);
    }

    @Test
    void aCaWithAnEd25519KeySigns(@TempDir Path own) throws Exception {
        TestCertificates ca =
                new TestCertificates(own, "prod", each -> each.algorithm(CertificateBuilder.Algorithm.ed25519));
        ca.monitor();
        Files.writeString(own.resolve("ca.key"), ca.caKey());

        new CertificateDirectory(own).update(CertsRequest.forNodes("prod", List.of(), List.of()));

        TlsKeys root = new CertificateDirectory(own).root().load();
        root.trust().checkClientTrusted(chain(root), "EC");
        assertThat(root.chain().get(0).getSigAlgName()).isEqualTo("Ed25519");
    }

    @Test
    void anUnreadableCaKeyDoesNotCauseTheCreationOfANewCa() throws IOException {
        Path key = directory.resolve("ca.key");
        Files.writeString(key, Files.readString(key).replace("PRIVATE", "ENCRYPTED PRIVATE"));
        assertThatThrownBy(() -> update(FIRST))
                .hasMessageContaining("ca.key is encrypted")
                .hasMessageNotContaining("new CA");
    }

    @Test
    void renewingAllCertificatesDoesNotSkipADamagedOne() throws IOException {
        Files.writeString(directory.resolve("__1.pem"), "-----BEGIN CERTIFICATE-----\nAAAA");
        assertRefused(
                new CertsRequest("", List.of(), List.of(), List.of(), 30, true), "__1.pem has a damaged", "--nodes");
    }

    @ParameterizedTest
    @CsvSource({
        "test, h1, bob, 1, 'belongs to realm prod, not to test'",
        "a:b, h1, bob, 1, a realm has 1 to 64",
        "prod, h1:7100, bob, 1, omit the port",
        "prod, [::1]:7100, bob, 1, omit the port",
        "prod, 0.0.0.0, bob, 1, that other machines connect to",
        "prod, ../h1, bob, 1, is not a valid host",
        "prod, db_1, bob, 1, is not a valid host",
        "prod, 10.0.0.256, bob, 1, is not a valid host",
        "prod, '', bob, 1, is not a valid host",
        "prod, ca, bob, 1, a node cannot have the files of ca",
        "prod, Root, bob, 1, a node cannot have the files of root",
        "prod, h1, ../bob, 1, a user name has",
        "prod, h1, root, 1, is reserved",
        "prod, h1, bob, 0, --days must be from 1"
    })
    void invalidRequestsChangeNothing(String realm, String node, String user, int days, String message)
            throws IOException {
        assertRefused(new CertsRequest(realm, List.of(node), List.of(), List.of(user), days, true), message);
    }

    private List<Entry> update(CertsRequest request) {
        return new CertificateDirectory(directory).update(request);
    }

    private void assertRefused(CertsRequest request, String... message) throws IOException {
        Map<String, String> before = contents(directory);
        assertThatThrownBy(() -> update(request))
                .isInstanceOf(CertsException.class)
                .hasMessageContainingAll(message);
        assertThat(contents(directory)).isEqualTo(before);
    }

    private TlsKeys load(String name) throws Exception {
        return new TlsFiles(
                        directory.resolve("ca.pem"), directory.resolve(name + ".pem"), directory.resolve(name + ".key"))
                .load();
    }

    private List<String> hosts(String name) throws Exception {
        return CertifiedKey.hostNames(load(name).chain().get(0)).stream()
                .map(HostName::toString)
                .toList();
    }

    private static X509Certificate[] chain(TlsKeys keys) {
        return keys.chain().toArray(X509Certificate[]::new);
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }

    private List<String> changedSince(Map<String, String> before) throws IOException {
        Map<String, String> now = contents(directory);
        return now.keySet().stream()
                .filter(name -> !now.get(name).equals(before.get(name)))
                .toList();
    }

    private static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                contents.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return contents;
    }
}
