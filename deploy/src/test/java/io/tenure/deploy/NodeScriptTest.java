package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how deploy/ssh/node.sh selects Java, installs and starts a node, and reports the cluster's health. */
final class NodeScriptTest {
    /** A fake java that prints a version, accepts all settings, and reads the members from the file "records". */
    private static final String JAVA = "case \"$*\" in *-version) echo 'openjdk version \"25.0.1\"' >&2 ;;"
            + " *'verify --members'*) for data; do :; done; cat \"$data/records\" ;; esac";

    @TempDir
    Path scratch;

    private LoopbackHost host;
    private Path folder;

    @BeforeEach
    void copy() throws Exception {
        // The temporary directory of macOS is behind a symbolic link too.
        scratch = Files.createSymbolicLink(scratch.resolve("link"), Files.createDirectory(scratch.resolve("real")));
        host = new LoopbackHost(scratch.resolve("host"), 0); // No sshd is started.
        host.provideSystemd();
        host.provide("systemctl", "exit 1"); // No unit starts, because the tests check only the files.
        folder = Files.createDirectories(scratch.resolve("host/home/tenure"));
        for (String file : List.of("ssh/node.sh", "lib/common.sh", "lib/jvm-options.sh", "jvm.options")) {
            Path original = Repository.ROOT.resolve("deploy").resolve(file);
            Files.copy(original, folder.resolve(original.getFileName()));
        }
        for (String file : List.of(
                "node.jar.new",
                "kv.jar.new",
                "jvm_options",
                "tenure@.service",
                "tenure",
                "launcher.sh",
                "class-archive.sh",
                "create-class-archive.sh")) {
            Files.writeString(folder.resolve(file), "");
        }
        Files.writeString(folder.resolve("node0.settings"), "nodeId: 0\nclusterId: test\n");
        java("home/me/jdk/bin");
    }

    @Test
    void aSystemdUnitDoesNotUseAJavaInAHomeDirectory() throws Exception {
        Shell refused = deploy("systemd");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output())
                .contains("home/me/jdk/bin/java, in a home directory, which the systemd unit cannot see")
                .contains("or deploy with --runner nohup");
        assertThat(folder.resolve("node0.env")).doesNotExist();

        Path system = java("usr/lib/jvm/java-25/bin");
        deploy("systemd");
        assertThat(folder.resolve("node0.env")).content().contains("\nPATH=" + system + ":/usr/bin:/bin\n");
    }

    @Test
    void theFilesOfTheDebianPackagesAreNotOverwritten() throws Exception {
        java("usr/lib/jvm/java-25/bin");
        host.provide("dpkg-query", "echo \"tenure-client: $2\"");
        assertThat(deploy("systemd").output()).contains("Debian packages own /opt/tenure");
        assertThat(host.root().resolve("opt/tenure")).doesNotExist();
    }

    private void writeSettings(String profile, String secondRegion) throws IOException {
        Files.writeString(folder.resolve("node0.settings"), """
                nodeId: 0
                clusterId: test
                members:
                  - {id: 0, region: "us"}
                  - {id: 1, region: "%s"}
                %s
                """.formatted(secondRegion, profile));
    }

    @ParameterizedTest
    @CsvSource({"profile: geo, us", "'', eu"})
    void tcpTuningIsPersistedAndAFailureOnlyWarns(String profile, String secondRegion) throws Exception {
        writeSettings(profile, secondRegion);
        java("usr/lib/jvm/java-25/bin");
        host.provide("systemctl", "[ \"$1\" = daemon-reload ]");
        host.provide("modprobe", "exit 1");
        assertThat(deploy("systemd").output())
                .containsSubsequence(
                        "warning: could not set up the kernel module",
                        "warning: could not turn off slow start",
                        "did not start");
        Path modules = host.root().resolve("etc/modules-load.d/tenure.conf");
        assertThat(modules).doesNotExist();

        host.provide("modprobe", "[ \"$1\" = tcp_bbr ]");
        Path kernel = Files.createDirectories(host.root().resolve("proc/sys/net/ipv4"));
        Files.writeString(folder.resolve("node.jar.new"), "");
        Files.writeString(folder.resolve("kv.jar.new"), "");
        assertThat(deploy("systemd").output()).containsOnlyOnce("warning").contains("does not allow BBR");
        assertThat(modules).hasContent("tcp_bbr");
        assertThat(kernel.resolve("tcp_slow_start_after_idle")).hasContent("0");
        assertThat(host.root().resolve("etc/sysctl.d/60-tenure.conf"))
                .hasContent("net.ipv4.tcp_slow_start_after_idle = 0");
    }

    @ParameterizedTest
    @CsvSource({"profile: lan, eu, cubic", "'', us, cubic", "profile: geo, eu, cubic bbr"})
    void slowStartIsLeftAloneWhereItDoesNotMatter(String profile, String secondRegion, String allowed)
            throws Exception {
        writeSettings(profile, secondRegion);
        java("usr/lib/jvm/java-25/bin");
        host.provide("systemctl", "[ \"$1\" = daemon-reload ]");
        host.provide("modprobe", "true");
        Path kernel = Files.createDirectories(host.root().resolve("proc/sys/net/ipv4"));
        Files.writeString(kernel.resolve("tcp_allowed_congestion_control"), allowed);

        assertThat(deploy("systemd").output()).contains("did not start").doesNotContain("warning");

        assertThat(kernel.resolve("tcp_slow_start_after_idle")).doesNotExist();
        assertThat(host.root().resolve("etc/sysctl.d/60-tenure.conf")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "status host:1 0, 0, 0 host:1 LEADER",
        "healthy host:1 0, 1, node 1 lags",
        "leader host:1 60 7, 1, 0 host:1 LEADER",
        "leader host:1 60 '1 7', 0, 12",
    })
    void theScriptUsesKvToCheckThatAllMembersHaveCaughtUp(String command, int exitCode, String line) throws Exception {
        Files.writeString(folder.resolve("kv.jar"), "");
        host.provide("java", JAVA + """

                case "$*" in
                  *status) echo '0 host:1 LEADER' ;;
                  *'health --all --except=1,7 --timeout 60s -o json') echo '{"healthy":true,"leader":12}' ;;
                  *'health --all'*) echo 'node 1 lags' >&2; exit 2 ;;
                esac
                """);
        Shell checked = Shell.bash(
                scratch,
                Map.of("JAVA_HOME", scratch.resolve("host").toString()),
                "bash host/home/tenure/node.sh " + command);
        assertThat(checked.exitCode()).as(checked.output()).isEqualTo(exitCode);
        assertThat(checked.output().lines()).contains(line);
    }

    @ParameterizedTest
    @CsvSource({
        "corrupt, profile: lan, current, does not run",
        "tenure 0.10.0, profile: lan, current, does not work with this version",
        "tenure 0.11.0, profile: auto, current, refuses the settings",
        "tenure 0.11.0, profile: lan, tenure 0.11.0, exited during startup"
    })
    void aRollbackInstallsOnlyThePreviousVersionAndOnlyIfItAcceptsTheSettings(
            String jar, String setting, String installed, String message) throws Exception {
        host.provide("java", """
                case "$*" in
                  *older*--version) exec grep tenure "$2" ;;
                  *older*--check) exec sh -c '! grep "profile: auto" "$0"' "$4" ;;
                esac
                """ + JAVA);
        Shell rollback = Shell.bash(
                scratch, Map.of("JAVA_HOME", scratch.resolve("host").toString()), """
                cd host/home/tenure; echo nohup > node0.runner; echo current > node.jar; echo %s > node.jar.older
                echo '%s' | tee node0.yaml >> node0.settings; bash node.sh rollback 0
                """.formatted(jar, setting));
        assertThat(rollback.output()).contains(message);
        assertThat(folder.resolve("node.jar")).hasContent(installed);
    }

    @Test
    void anUpgradeKeepsTheProfileAndDropsAnOldDataFormat() throws Exception {
        host.provide("java", JAVA);
        Shell upgrade =
                Shell.bash(scratch, Map.of("JAVA_HOME", scratch.resolve("host").toString()), """
                cd host/home/tenure; echo nohup > node0.runner
                { echo 'profile: geo'; echo 'dataFormat: 6'; } | tee node0.yaml >> node0.settings; bash node.sh upgrade 0
                """);
        assertThat(upgrade.output()).contains("exited during startup");
        assertThat(folder.resolve("node0.yaml"))
                .content()
                .contains("profile: geo")
                .doesNotContain("dataFormat");
    }

    @Test
    void theRootKeyIsAvailableOnTheHostOnlyWhileKvRuns() throws Exception {
        Files.writeString(folder.resolve("kv.jar"), "");
        host.provide(
                "java",
                JAVA + "\ncase \"$*\" in *members) cat \"$TENURE_KEY\"; dirname \"$TENURE_KEY\"; exit 3 ;; esac");
        Shell failed = Shell.bash(
                scratch,
                Map.of("JAVA_HOME", scratch.resolve("host").toString()),
                "echo secret > root.key; tar -cf - root.key | bash host/home/tenure/node.sh"
                        + " --certs root kv host:1 members");
        assertThat(failed.exitCode()).isEqualTo(3);
        assertThat(failed.output()).startsWith("secret\n/");
        assertThat(Path.of(failed.output().lines().toList().get(1))).doesNotExist();
    }

    @Test
    void aRedeployKeepsANodesInitialMemberListUntilTheNodeHasStoredAMembershipChange() throws Exception {
        Path data = Files.createDirectories(folder.resolve("data/logs_node_0"));
        Files.writeString(data.resolve("records"), "founding\t0 1\tfile\n");
        String own = "members:\n  - {id: 0, client: \"127.0.0.1:%d\"}\n"
                .formatted(FreePorts.find(1).get(0));
        Path installed = Files.writeString(folder.resolve("node0.yaml"), own + "  - {id: 1, old}\n");
        Files.writeString(folder.resolve("node0.settings"), own + "  - {id: 2, new}\nprofile: lan\n");
        deploy("nohup");
        assertThat(installed)
                .content()
                .contains("profile: lan\n", own + "  - {id: 1, old}\n")
                .doesNotContain("{id: 2");

        Files.writeString(data.resolve("records"), "changed 1 9 3\t0 2\tfile\n");
        Files.writeString(folder.resolve("node.jar.new"), "");
        Files.writeString(folder.resolve("kv.jar.new"), "");
        deploy("nohup");
        assertThat(installed).content().contains(own + "  - {id: 2, new}\n").doesNotContain("{id: 1");
    }

    /** On a busy machine, the script may check the forked process before that process has executed Java. */
    @Test
    void aNodeThatIsSlowToLaunchIsNotReportedAsExited() throws Exception {
        host.provide("sleep", ": > looked; exec /bin/sleep \"$@\"");
        host.provide("nohup", "until [ -e looked ]; do kill -0 $PPID; /bin/sleep 0.05; done; exec \"$@\"");
        host.provide("java", JAVA + "\ncase \"$*\" in *--conf*) echo 'the node has run' ;; esac");
        Files.writeString(folder.resolve("node0.runner"), "nohup\n");
        Files.writeString(folder.resolve("node0.env"), "");
        Files.writeString(
                folder.resolve("node0.yaml"),
                "  - {id: 0, client: \"127.0.0.1:%d\"}\n"
                        .formatted(FreePorts.find(1).get(0)));
        Shell started = Shell.run(
                scratch,
                scratch.resolve("out"),
                Map.of(
                        "JAVA_HOME",
                        scratch.resolve("host").toString(),
                        "PATH",
                        scratch.resolve("host/bin").toString()),
                List.of("bash", folder.resolve("node.sh").toString(), "start", "0"));
        assertThat(started.output()).containsSubsequence("the node has run", "node 0 exited during startup");
    }

    @ParameterizedTest
    @CsvSource({"metadata.txt, restored 7", "metadata.txt restore-unfinished, empty", "lock, empty"})
    void anInterruptedRestoreIsTreatedAsDoneOnlyIfItsDataIsComplete(String files, String state) throws Exception {
        Path data = host.root().resolve("var/lib/tenure/logs_node_0");
        host.provide("java", JAVA + """

                case "$*" in *" restore "*) mkdir -p '%1$s'; cd '%1$s'; touch %2$s; exit 1 ;; esac
                """.formatted(data, files));
        host.provide("chown", "echo chown \"$@\"");
        Map<String, String> environment = Map.of(
                "TENURE_PREFIX", host.root().toString(),
                "JAVA_HOME", scratch.resolve("host").toString(),
                "PATH", scratch.resolve("host/bin").toString());
        Shell ran = Shell.run(folder, scratch.resolve("out"), environment, List.of("bash", "-c", """
                echo systemd > node0.runner; touch node0.env; bash node.sh restore 0 7
                . ./common.sh; data_on_host . 0 auto; bash node.sh start 0
                """));
        boolean isComplete = !state.equals("empty");
        assertThat(ran.output()).startsWith(state + "\n");
        assertThat(ran.output().contains("chown -R tenure: " + data)).isEqualTo(isComplete);
        assertThat(Files.exists(folder.resolve("node0.restored"))).isEqualTo(isComplete);
    }

    private Path java(String place) throws Exception {
        Path bin = Files.createDirectories(host.root().resolve(place));
        host.provide("java", JAVA);
        Files.move(scratch.resolve("host/bin/java"), bin.resolve("java"));
        return bin;
    }

    private Shell deploy(String runner) throws Exception {
        return Shell.run(
                scratch,
                scratch.resolve("out"),
                Map.of(
                        "TENURE_PREFIX", host.root().toString(),
                        "JAVA_HOME", host.root().resolve("home/me/jdk").toString(),
                        "PATH", scratch.resolve("host/bin").toString()),
                List.of("bash", folder.resolve("node.sh").toString(), "deploy", "0", runner));
    }
}
