package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.tenure.cli.KvRun;
import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.replica.members.StoredMembers;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.SecuredCluster;
import io.tenure.server.TenureNode;
import io.tenure.storage.disk.FileDisk;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the {@code security} settings are handled in {@code --check}, at a start, and in a restore. */
@Timeout(120)
@Tag("full")
final class SecuritySettingsTest {
    private static final String NODE = "urn:tenure:prod:node";
    private static final String FILES = "ca: certs/ca.pem, certificate: certs/node.pem, key: certs/node.key";

    @TempDir
    Path folder;

    private TestCertificates certificates;
    private TlsFiles node;
    private List<Integer> ports;
    private String printed;

    @BeforeEach
    void issue() throws IOException {
        certificates = new TestCertificates(folder.resolve("certs"), "prod");
        node = certificates.node();
        ports = FreePorts.find(2);
    }

    @Test
    void checkLoadsTlsFilesRelativeToTheSettingsFile() throws IOException {
        assertThat(tenure("--conf", settings("prod", "security: {" + FILES + "}"), "--check"))
                .as(printed)
                .isZero();

        assertThat(printed)
                .contains(
                        "TLS in stage require for realm prod, with certificate " + node.certificate(),
                        "without values",
                        "the certificate expires at 20")
                .doesNotContain("PRIVATE KEY");
    }

    @Test
    void theErrorForABadCertificateGivesTheFileCauseAndRemedy() throws IOException {
        Instant now = Instant.now();
        String file = node.certificate().toString();

        assertCertificateRefused(
                NODE,
                each -> TestCertificates.forLoopback(each).notAfter(now.minusSeconds(60)),
                file + " expired at",
                "issue a new certificate");
        assertCertificateRefused(
                NODE,
                each -> TestCertificates.forLoopback(each).notBefore(now.plusSeconds(600)),
                file + " is not valid before",
                "check the clocks");
        assertCertificateRefused(
                "urn:tenure:prod:root",
                TestCertificates::forLoopback,
                file + " is not a node's certificate, but that of urn:tenure:prod:root",
                NODE);
        assertCertificateRefused("urn:example:node", TestCertificates::forLoopback, file + " names no role", NODE);
        assertCertificateRefused(
                "urn:tenure:test:node",
                TestCertificates::forLoopback,
                file + " belongs to realm test",
                "set security.realm: test");
        assertCertificateRefused(
                NODE,
                each -> each.addSanDnsName("localhost"),
                file + " lacks the key usage serverAuth",
                "issue it with");
        assertCertificateRefused(
                NODE,
                each -> TestCertificates.forLoopback(each).setKeyUsage(true, CertificateBuilder.KeyUsage.keyAgreement),
                file + " lacks the key usage digitalSignature");
        assertCertificateRefused(
                NODE,
                each -> each.addExtendedKeyUsageServerAuth().addSanDnsName("h1"),
                file + " is not valid for 127.0.0.1",
                "it is valid for h1");
    }

    @Test
    void theErrorForABadKeyOrCaGivesTheFileCauseAndRemedy() throws IOException {
        String key = Files.readString(node.key());

        Files.writeString(node.key(), key.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"));
        assertRefused(node.key() + " is encrypted", "openssl pkcs8");
        Files.copy(certificates.root().key(), node.key(), StandardCopyOption.REPLACE_EXISTING);
        assertRefused(node.key() + " is not the key of " + node.certificate());
        Files.writeString(node.key(), key);
        Files.copy(
                new TestCertificates(folder.resolve("other"), "prod").ca(),
                node.ca(),
                StandardCopyOption.REPLACE_EXISTING);
        assertRefused(node.certificate() + " is not signed by a CA in " + node.ca(), "its issuer is CN=test CA");
        Files.delete(node.ca());
        assertRefused(node.ca() + " does not exist");
    }

    @Test
    void checkReadsTheRevocationLists() throws Exception {
        Files.writeString(folder.resolve("revoked.crl"), certificates.revoke(node));

        assertSettingsRefused("security: {" + FILES + ", crl: revoked.crl}", "the node's certificate is revoked");
        assertSettingsRefused("security: {" + FILES + ", crl: absent.crl}", "absent.crl does not exist");
    }

    @Test
    void theDefaultUserNeedsEtcdsCaAndAPossibleName() throws IOException {
        assertSettingsRefused("security: {" + FILES + ", etcdUser: etcd}", "also set security.etcdCa");
        assertSettingsRefused("security: {" + FILES + ", etcdUser: default}", "is reserved");
    }

    @Test
    void theNodesOwnCaMustBeValidWhateverElseTheCaFileHas() throws IOException {
        Instant now = Instant.now();
        String valid = Files.readString(node.ca());

        new TestCertificates(folder.resolve("certs"), "prod", ca -> ca.notAfter(now.minusSeconds(60))).node();
        String expired = Files.readString(node.ca());
        Files.writeString(node.ca(), valid + expired);
        assertRefused(
                node.certificate() + " is from a CA that expired at", node.ca().toString());

        new TestCertificates(folder.resolve("certs"), "prod", ca -> ca.notBefore(now.plusSeconds(600))).node();
        assertRefused(node.certificate() + " is from a CA that is not valid before");

        certificates.node();
        Files.writeString(node.ca(), expired + valid);
        assertThat(tenure("--conf", settings("prod", "security: {" + FILES + "}"), "--check"))
                .as(printed)
                .isZero();
    }

    @Test
    void aCertificateOfTheRightCaIsNotBlamedOnTheCaFile() throws IOException {
        assertCertificateRefused(
                NODE,
                each -> TestCertificates.forLoopback(each).addExtensionUtf8String("1.2.3.4", true, "unknown"),
                node.certificate() + " is signed by a CA in " + node.ca() + ", but Java refuses it",
                "critical extension");
    }

    @Test
    void invalidSecuritySettingsAreRefused() throws IOException {
        assertSettingsRefused(
                "security: off",
                "security: off is not allowed: not a group of settings; allowed: none, or a group of ca, certificate");
        assertSettingsRefused("security:", "security: \"\" is not allowed");
        assertSettingsRefused("security: {stage: accept}", "security.ca is missing");
        assertSettingsRefused("security: {" + FILES + ", realm: 'a:b'}", "security.realm: a:b is not allowed");
        assertSettingsRefused("security: {ca: ~/ca.pem}", "~ is not expanded");
        assertSettingsRefused(
                "security: {ca: a, certificate: b, key: \"-----BEGIN PRIVATE KEY-----\\nsecret\"}",
                "security.key: PEM text is not allowed");
        assertThat(printed).doesNotContain("secret");
    }

    @Test
    void anExistingDataDirectoryBecomesPrivate() throws IOException {
        TenureNode.start(Settings.load(settings("prod", ""))).close();
        Files.setPosixFilePermissions(
                folder.resolve("prod").resolve("logs_node_0"), PosixFilePermissions.fromString("rwxr-xr-x"));

        TenureNode.start(Settings.load(settings("prod", "security: {" + FILES + "}")))
                .close();

        assertThat(mode("prod")).isEqualTo("rwx------");
    }

    @Test
    void aRestoredClusterCanReuseCertificatesBySettingTheRealm() throws IOException {
        Path backup = folder.resolve("tenure.backup");
        try (ClusterWithPorts old = new ClusterWithPorts(folder.resolve("old"), 1, "")) {
            assertThat(KvRun.of(old.client(), "backup", backup.toString()).exitCode())
                    .isZero();
        }

        assertThat(tenure("restore", "--conf", settings("restored", "security: {" + FILES + "}"), backup.toString()))
                .isEqualTo(1);
        assertThat(printed).contains("set security.realm: prod");
        assertThat(folder.resolve("restored")).doesNotExist();

        String settings = settings("restored", "security: {" + FILES + ", realm: prod}");
        assertThat(tenure("restore", "--conf", settings, backup.toString()))
                .as(printed)
                .isZero();
        assertThat(mode("restored")).isEqualTo("rwx------");
        try (TenureNode restored = TenureNode.start(Settings.load(settings));
                BlockingLink link =
                        new BlockingLink(Duration.ofSeconds(30), SecuredCluster.dialer(certificates.root(), ""))) {
            assertThat(link.connect(new HostPort("127.0.0.1", restored.clientPort()))
                            .getClusterId())
                    .isEqualTo("restored");
        }
    }

    @Test
    void recoverAsksTheOldClusterOverTls() throws IOException {
        try (SecuredCluster old = new SecuredCluster(folder.resolve("old"), 2, "", "profile: lan")) {
            old.stop(1);
            String settings = settings(
                    "recovered",
                    "security: {" + FILES.replace("certs/", "old/certs/") + ", realm: " + SecuredCluster.REALM + "}");

            assertThat(tenure(
                            "recover",
                            "--conf",
                            settings,
                            "--from",
                            old.directory(1).toString(),
                            "--cluster",
                            old.addresses()))
                    .isEqualTo(1);

            assertThat(printed).contains("needs no recovery");

            // The settings of a node that has joined have no addresses.
            Path joined = Files.write(
                    folder.resolve("joined.yaml"),
                    Files.readAllLines(Path.of(settings)).stream()
                            .filter(line -> line.matches("(clusterId|dataDir|security):.*"))
                            .toList());
            Path backup = folder.resolve("recovered.backup");
            String[] save = {
                "recover",
                "--backup=" + backup,
                "--conf=" + joined,
                "--from=" + old.directory(1),
                "--cluster=" + old.addresses()
            };
            assertThat(tenure(save)).isOne();
            assertThat(printed).contains("needs no recovery");
            old.stop(0);
            assertThat(tenure(save)).as(printed).isZero();
            assertThat(backup).isNotEmptyFile();
        }
    }

    @Test
    void aRejoinCanUseTheCertificateOfANodeWhoseAddressesAreUnknown() throws IOException {
        Settings joined =
                new NewNodeSettings(settings("prod", "security: {" + FILES + "}"), NewNodeSettings.Flags.UNKNOWN).as(0);
        FileDisk disk = new FileDisk();
        assertThat(new RejoinSafety(
                                joined, disk, StoredMembers.read(joined, disk).current())
                        .check())
                .noneMatch(warning -> warning.contains("could not be asked"));
    }

    private String mode(String clusterId) throws IOException {
        return PosixFilePermissions.toString(
                Files.getPosixFilePermissions(folder.resolve(clusterId).resolve("logs_node_0")));
    }

    private void assertCertificateRefused(String uri, UnaryOperator<CertificateBuilder> change, String... parts)
            throws IOException {
        certificates.issue("node", uri, change);
        assertRefused(parts);
    }

    @Test
    void aNodeWhoseClockIsBehindItsCertificateAsksToBeStartedAgain() throws IOException {
        new TestCertificates(
                        folder.resolve("certs"),
                        "prod",
                        ca -> ca.notBefore(Instant.now().plusSeconds(600)))
                .node();
        assertThat(tenure("--conf", settings("prod", "security: {" + FILES + "}")))
                .as(printed)
                .isEqualTo(Main.NOT_YET);
    }

    private void assertRefused(String... parts) throws IOException {
        assertSettingsRefused("security: {" + FILES + "}", "prod.yaml:5: security: ");
        assertThat(printed).contains(parts).hasLineCount(1);
    }

    private void assertSettingsRefused(String more, String message) throws IOException {
        assertThat(tenure("--conf", settings("prod", more), "--check"))
                .as(printed)
                .isEqualTo(1);
        assertThat(printed).contains(message);
    }

    private String settings(String clusterId, String more) throws IOException {
        String text = ClusterWithPorts.yaml(0, clusterId, folder.resolve(clusterId), ports, more);
        return Files.writeString(folder.resolve(clusterId + ".yaml"), text).toString();
    }

    private int tenure(String... words) {
        TenureRun run = TenureRun.of(words);
        printed = run.output();
        return run.exitCode();
    }
}
