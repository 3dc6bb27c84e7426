package io.tenure.bench.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.readme.Readme;
import io.tenure.manual.Markdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of deploy/gcp/README.md, against a stand-in for gcloud whose machines are folders of this one, each with a
 * real sshd that is reached through the stand-in's tunnel.
 */
final class GcpClusterIT {
    @TempDir
    Path scratch;

    private LoopbackHosts hosts;
    private Map<String, String> environment;

    @BeforeEach
    void start() throws Exception {
        assumeTrue(LoopbackHost.isPossible(), "no sshd on this machine; install openssh-server");
        hosts = new LoopbackHosts(scratch);
        hosts.add();
        provideMachines(hosts);
        Files.writeString(scratch.resolve("project"), "p-12345\n");
        environment = Map.of(
                "GCLOUD_STANDIN", scratch.toString(),
                "PATH", Readme.ROOT.resolve("deploy/gcp/test").toString());
    }

    /** Makes hosts what the stand-in's machines are. */
    static void provideMachines(LoopbackHosts hosts) throws IOException {
        for (LoopbackHost host : hosts.all()) {
            host.provideSystemd();
            // What the startup script calls; the disk is new.
            host.provide("blkid", "exit 2");
            host.provide("mkfs.ext4", "printf 'mkfs %s\\n' \"$*\" >> \"$TENURE_PREFIX/disk\"");
            host.provide("mountpoint", "exit 1");
            host.provide("mount", "printf 'mount %s\\n' \"$*\" >> \"$TENURE_PREFIX/disk\"");
            Path disk = host.root().resolve("dev/disk/by-id/google-tenure-data");
            Files.createDirectories(disk.getParent());
            Files.createFile(disk);
        }
    }

    @AfterEach
    void stop() throws Exception {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void theCommandsOfTheReadmeDoWhatItSays() throws Exception {
        Markdown readme = Readme.read("deploy/gcp/README.md");
        List<String> lines = readme.blockAfter("<!-- run by a test, line for line -->", "sh")
                .lines()
                .toList();
        assertThat(lines)
                .containsExactly(
                        "deploy/gcp/cluster.sh make --dry-run",
                        "deploy/gcp/cluster.sh make",
                        "deploy/gcp/cluster.sh deploy --secure",
                        "deploy/gcp/cluster.sh check",
                        "deploy/gcp/cluster.sh delete");
        assertThat(run(lines.get(0))).contains("gcloud compute networks create tenure ");
        assertThat(scratch.resolve("calls")).as("of gcloud, after a dry run").doesNotExist();

        assertThat(run(lines.get(1))).contains("2 asia-northeast1 127.0.0.1 tenure-2");
        String table = run(lines.get(2) + " --jvm '-Xmx128m -XX:TieredStopAtLevel=1'");
        assertThat(table)
                .contains("node 2 started (systemd)", "LEADER", "The cluster is secured.")
                .doesNotContain("UNREACHABLE", "warning", "PRIVATE KEY");
        machinesAreAsTheyShouldBe();
        eachMachineHasOnlyItsOwnKey();
        assertThat(run(lines.get(3))).contains("LEADER").doesNotContain("UNREACHABLE");
        assertThat(hosts.good("ssh -F tenure-gcp/ssh_config tenure-1 'echo in $TENURE_PREFIX'", environment))
                .endsWith("in " + hosts.all().get(1).root() + "\n");
        assertThat(run("deploy/gcp/cluster.sh stop")).contains("node 0 stopped", "node 2 stopped");
        assertThat(hosts.clientPorts()).noneMatch(LoopbackHost::isTaken);
        assertThat(run("echo yes | " + lines.get(4))).contains("  disks      tenure-2-data");
        assertThat(scratch.resolve("things")).isEmptyFile();
        assertThat(scratch.resolve("tenure-gcp")).doesNotExist();
    }

    @Test
    void certificatesAreRenewedAndMachinesReplacedAndUpgraded() throws Exception {
        run("deploy/gcp/cluster.sh make");
        run("deploy/gcp/cluster.sh deploy --secure --jvm '-Xmx128m -XX:TieredStopAtLevel=1'");

        renewCertificatesAndAddAUser();
        replaceALostMachineAndUpgrade();

        assertThat(run("deploy/gcp/cluster.sh stop")).contains("node 0 stopped", "node 2 stopped", "node 3 stopped");
        run("echo yes | deploy/gcp/cluster.sh delete");
        assertThat(scratch.resolve("things")).isEmptyFile();
    }

    private void replaceALostMachineAndUpgrade() throws Exception {
        hosts.good("ssh -F tenure-gcp/ssh_config tenure-1 bash tenure/node.sh stop 1", environment);
        hosts.all().get(1).close();
        assertThat(run("deploy/gcp/cluster.sh replace-node 1 3 --yes --jvm -Xmx128m"))
                .contains("node 3 started (systemd)", "is unreachable, so its files remain")
                .containsPattern("\n3 +VOTER .* europe-west1 ");
        assertThat(scratch.resolve("things"))
                .content()
                .contains("instances europe-west1-b tenure-3 ", "-" + (hosts.basePort() + 203) + " ranges=")
                .doesNotContain("tenure-1");

        Path environmentFile = hosts.all().get(0).root().resolve("etc/tenure/node0.env");
        String before = Files.readString(environmentFile);
        assertThat(run("deploy/gcp/cluster.sh upgrade"))
                .contains(
                        "node 0 stopped",
                        "node 2 stopped",
                        "node 3 stopped",
                        "LEADER",
                        "security stage: require on nodes 0, 2, 3");
        assertThat(environmentFile).hasContent(before);
    }

    private void eachMachineHasOnlyItsOwnKey() throws Exception {
        for (int i = 0; i < LoopbackHosts.COUNT; i++) {
            LoopbackHost host = hosts.all().get(i);
            Path key = keyOn(i);
            assertThat(hosts.good("grep -rlI 'PRIVATE KEY' " + host.root() + " " + host.home(), Map.of()))
                    .isEqualTo(key + "\n");
            assertThat(key).hasSameTextualContentAs(scratch.resolve("tenure-gcp/certs/127.0.0.1.key"));
            assertThat(Files.getPosixFilePermissions(key)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(host.root().resolve("owners")).hasContent("tenure: " + key + ".new");
        }
    }

    private Path keyOn(int id) {
        return hosts.all().get(id).root().resolve("etc/tenure/node" + id + ".tls/node.key");
    }

    private void renewCertificatesAndAddAUser() throws Exception {
        String oldKey = Files.readString(keyOn(2));
        assertThat(run("deploy/gcp/cluster.sh renew-certs"))
                .contains("node 2 has its new certificate")
                .doesNotContain("stopped");
        assertThat(keyOn(2)).content().contains("PRIVATE KEY").isNotEqualTo(oldKey);
        assertThat(hosts.good("\"$repo\"/deploy/gcp/cluster.sh kv -- user add alice --write app/", environment))
                .containsPattern("[0-9a-f]{64}");
    }

    private void machinesAreAsTheyShouldBe() {
        for (int i = 0; i < LoopbackHosts.COUNT; i++) {
            Path root = hosts.all().get(i).root();
            assertThat(root.resolve("run/tenure/state")).hasContent("ready");
            assertThat(root.resolve("disk"))
                    .content()
                    .startsWith("mkfs -q -m 0 ")
                    .endsWith("mount " + root + "/var/lib/tenure\n");
            assertThat(root.resolve("etc/fstab"))
                    .content()
                    .contains("/google-tenure-data " + root + "/var/lib/tenure ext4 ");
            assertThat(root.resolve("opt/tenure/node.jar")).exists();
            assertThat(root.resolve("etc/tenure/node" + i + ".env"))
                    .content()
                    .startsWith("TENURE_JVM=-Xmx128m -XX:Tiered");
            assertThat(root.resolve("etc/tenure/node" + i + ".yaml"))
                    .content()
                    .contains("profile: geo\n")
                    .endsWith("\ndataDir: \"" + root + "/var/lib/tenure\"\n");
            assertThat(root.resolve("users")).content().startsWith("--system --no-create-home");
            assertThat(root.resolve("var/lib/tenure/logs_node_" + i + "/logs.txt"))
                    .exists();
        }
    }

    /** As in the README, but for what is of this machine: who the user is, and which ports are free. */
    private String run(String line) throws Exception {
        String here = line.replace("deploy/gcp/cluster.sh", "\"$repo\"/deploy/gcp/cluster.sh");
        return hosts.good(here + " --user " + hosts.user() + " --base-port " + hosts.basePort(), environment);
    }
}
