package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks deploy/local/up.sh in a copy of the scripts, with a fake Maven and, if nodes would start, a fake Java. In the
 * other tests, an occupied port stops the script before it starts a node.
 */
@Tag("full")
final class UpScriptTest {
    /** How far the ports of node 0 are above the base port. */
    private static final int PEER_OFFSET = 100;

    private static final int CLIENT_OFFSET = 200;

    @TempDir
    Path scratch;

    private Path tree;
    private ServerSocket taken;
    private int basePort;
    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void copyScripts() throws Exception {
        tree = scratch.resolve("tenure");
        for (String script : List.of(
                "build.sh",
                "local/up.sh",
                "local/down.sh",
                "lib/common.sh",
                "local/changes.sh",
                "local/running.sh",
                "local/settings.sh",
                "lib/jvm-options.sh",
                "jvm.options")) {
            Path copy = tree.resolve("deploy").resolve(script);
            Files.createDirectories(copy.getParent());
            Files.copy(Repository.ROOT.resolve("deploy").resolve(script), copy);
        }
        Files.writeString(tree.resolve("pom.xml"), "");
        for (String module : List.of("protocol", "node", "client")) {
            Files.createDirectories(tree.resolve(module).resolve("src/main"));
            Files.writeString(tree.resolve(module).resolve("pom.xml"), "");
        }
        for (String jar : List.of("node/target/node.jar", "client/target/kv.jar")) {
            Files.createDirectories(tree.resolve(jar).getParent());
            Files.writeString(tree.resolve(jar), "");
        }
        provide("mvn", "echo \"$*\" >> " + scratch.resolve("builds"));
        environment.put("PATH", scratch.resolve("bin").toString());
        do {
            if (taken != null) {
                taken.close();
            }
            taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            basePort = taken.getLocalPort() - PEER_OFFSET;
        } while (basePort < 1024 || basePort > 65_000 || LoopbackHost.isTaken(basePort + CLIENT_OFFSET));
    }

    @AfterEach
    void free() throws Exception {
        taken.close();
    }

    @Test
    void touchedSourcesTriggerOnlyOneBuild() throws Exception {
        Files.setLastModifiedTime(
                tree.resolve("pom.xml"), FileTime.from(Instant.now().plusSeconds(-1)));
        for (String jar : List.of("node/target/node.jar", "client/target/kv.jar")) {
            Files.setLastModifiedTime(tree.resolve(jar), FileTime.from(Instant.EPOCH));
        }
        assertThat(up("").output()).contains("Building", "port " + taken.getLocalPort() + " is in use");
        assertThat(up("").output()).doesNotContain("Building").contains(" is in use");
        assertThat(scratch.resolve("builds")).content().hasLineCount(1);
    }

    @Test
    void changedClientSourcesRebuildTheNode() throws Exception {
        Path source = Files.writeString(tree.resolve("client/src/main/Source.java"), "");
        Instant now = Instant.now();
        Files.setLastModifiedTime(source, FileTime.from(now.plusSeconds(10)));
        Files.setLastModifiedTime(tree.resolve("client/target/kv.jar"), FileTime.from(now.plusSeconds(20)));
        assertThat(up("").output()).contains("Building");
    }

    @ParameterizedTest
    @CsvSource({
        "founding, 0 1 2, 5, 3",
        "founding, 0 1 2, 1, 3",
        "founding, 0, 3, 1",
        "seen, 0 1 2, 5, 3",
        "seen, 0 1 2, 1, 3",
        "seen, 0, 3, 1"
    })
    void aDifferentMemberListIsRefusedBeforeAnyNodeStarts(String kind, String ids, int asked, int old)
            throws Exception {
        Path noted = writeRecord(0, kind, ids);
        Shell refused = up("--nodes " + asked);
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output())
                .contains("--nodes " + asked + ": 0", noted + ": 0", "To recover, use --nodes " + old + ",")
                .doesNotContain(" is in use");
        assertThat(up("--nodes " + old).output())
                .as("the old list, at new ports")
                .contains(" is in use");
    }

    @Test
    void anyNodeCountIsAcceptedIfTheDataDirectoryRecordsNoMembers() throws Exception {
        Files.writeString(writeRecord(0, "", ""), "");
        assertThat(up("--nodes 5").output()).contains(" is in use");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'~/tenure'", "'${HOME}/tenure'", "'$HOME'"})
    void aPathWithAnUnexpandedTildeOrVariableIsRefused(String path) throws Exception {
        Shell refused = up("--data " + path);
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output())
                .contains("the shell did not expand this path")
                .doesNotContain(" is in use");
    }

    @Test
    void javaToolOptionsAreRespectedAndConflictsAreReported() throws Exception {
        environment.put("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC");
        assertThat(up("").output()).contains(" is in use").doesNotContain("Conflicting");
        environment.put("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -XX:+UseParallelGC");
        assertThat(up("").output())
                .contains(
                        "does not start with the options",
                        "JAVA_TOOL_OPTIONS '-XX:+UseG1GC -XX:+UseParallelGC'",
                        "  java: ")
                .doesNotContain(" is in use");
    }

    @Test
    void settingsThatWereChangedByHandAreNotLost() throws Exception {
        taken.close();
        provide("java", "case \"$*\" in *-version) ;; *) exit 1 ;; esac");
        environment.put("JAVA_HOME", scratch.toString());
        Path settings = scratch.resolve("data/node0.yaml");
        assertThat(up("--nodes 1").output())
                .contains("node 0 exited during startup")
                .doesNotContain("old file");
        assertThat(up("--nodes 1").output()).doesNotContain("old file");

        String written = Files.readString(settings);
        assertThat(written)
                .contains(
                        "redis: {port: %d, clusterPort: %d, optional: true}".formatted(basePort + 260, basePort + 270),
                        "http: {port: %d, optional: true}".formatted(basePort + 280));
        Files.writeString(settings, written + "logLevel: debug\n");
        assertThat(up("--nodes 1").output()).contains("the old file is now " + settings + ".old-1");
        assertThat(scratch.resolve("data/node0.yaml.old-1")).content().endsWith("logLevel: debug\n");
        assertThat(settings).hasContent(written);

        String own = written.substring(written.indexOf('\n') + 1) + "logLevel: debug\n";
        Files.writeString(settings, own);
        assertThat(up("--nodes 1").output()).doesNotContain("old file");
        assertThat(settings).hasContent(own);
    }

    @Test
    void aSecuredDirectoryNeverStartsWithoutTls() throws Exception {
        taken.close();
        provide("java", """
                case "$*" in
                  *-version) ;;
                  *" certs "*) mkdir -p SCRATCH/data/certs; touch SCRATCH/data/certs/root.key ;;
                  *) exit 1 ;;
                esac
                """.replace("SCRATCH", scratch.toString()));
        environment.put("JAVA_HOME", scratch.toString());
        Path settings = scratch.resolve("data/node0.yaml");
        up("--nodes 1");
        String unsecured = Files.readString(settings);
        assertThat(up("--nodes 1 --secure").output()).doesNotContain("old file");
        String secured = Files.readString(settings);
        assertThat(secured).startsWith(unsecured + "security: {");

        for (Path lost : List.of(settings, scratch.resolve("data/env.sh"))) {
            Files.delete(lost);
            up("--nodes 1");
            assertThat(settings).as("without %s", lost).hasContent(secured);
        }
        Files.writeString(settings, unsecured.substring(unsecured.indexOf('\n') + 1));
        assertThat(up("--nodes 1").output())
                .contains("has your own settings, without TLS")
                .doesNotContain("exited");
    }

    /** The script must survive one failed status request, and must stop the nodes if it cannot write its output. */
    @ParameterizedTest
    @CsvSource({"'', 0", "' > /dev/full', 1"})
    void nodesKeepRunningOnlyIfTheScriptReportsSuccess(String redirection, int exitCode) throws Exception {
        assumeTrue(redirection.isEmpty() || Files.exists(Path.of("/dev/full")), "no /dev/full on this machine");
        taken.close();
        // The first status request fails. The node is a dummy process, whose port this test opens.
        provide("java", """
                case "$*" in
                  *-version) ;;
                  *node.jar*)
                    echo 'T WARN  [t] Listeners: no port 1; this node runs without that listener (redis.port)'
                    echo 'T INFO  [t] Listeners: listens on 127.0.0.1:2 (redis.clusterPort)'
                    echo 'T INFO  [t] Listeners: listens on 127.0.0.1:3 (http.port)'
                    echo > SCRATCH/started; exec -a "java ${*: -4}" sleep 60 ;;
                  *status) if [ -e SCRATCH/asked ]; then echo 0 TABLE LEADER; else echo > SCRATCH/asked; exit 1; fi ;;
                esac
                """.replace("SCRATCH", scratch.toString()));
        environment.put("JAVA_HOME", scratch.toString());
        CompletableFuture<ServerSocket> client = CompletableFuture.supplyAsync(this::openOnceStarted);
        try {
            Shell ended = up("--nodes 1 --detach" + redirection);
            assertThat(ended.exitCode()).as(ended.output()).isEqualTo(exitCode);
            Path pid = scratch.resolve("data/node_0.pid");
            if (exitCode == 0) {
                assertThat(ended.output()).contains("TABLE", "Running in the background");
                assertThat(ended.output())
                        .as("hints for disabled and enabled listeners")
                        .contains("up.sh: warning: node 0: no port 1;", "curl 127.0.0.1:3/keys/name1")
                        .doesNotContain("redis-cli");
                assertThat(isAlive(pid)).isTrue();
                Shell down = bash("deploy/local/down.sh --data " + scratch.resolve("data"));
                assertThat(down.output()).contains("node 0 stopped");
            } else {
                assertThat(ended.output()).contains("up.sh: stopping the nodes");
                assertThat(pid).doesNotExist();
            }
        } finally {
            client.get().close();
        }
    }

    /**
     * The first {@code kv status} outlasts the deadline and finds no leader. The script must take both its table and
     * its exit code from the second call.
     */
    @ParameterizedTest
    @CsvSource({"FOLLOWER, 0, Running in the background", "UNREACHABLE, 1, no healthy cluster after 1 s"})
    void theExitCodeMatchesThePrintedStatusTable(String role, int exitCode, String message) throws Exception {
        taken.close();
        provide("java", """
                case "$*" in
                  *-version) ;;
                  *node.jar*) echo > SCRATCH/started; exec -a "java ${*: -4}" sleep 60 ;;
                  *status)
                    echo >> SCRATCH/runs
                    case $(($(wc -l < SCRATCH/runs))) in
                      1) sleep 1; echo '0 host:1 CANDIDATE' ;;
                      2) printf '0 host:1 LEADER\\n1 host:2 ROLE\\n' ;;
                      *) echo '0 host:1 CANDIDATE' ;;
                    esac ;;
                esac
                """.replace("SCRATCH", scratch.toString()).replace("ROLE", role));
        environment.put("JAVA_HOME", scratch.toString());
        CompletableFuture<ServerSocket> client = CompletableFuture.supplyAsync(this::openOnceStarted);
        try {
            Shell ended = up("--nodes 1 --wait 1 --detach");
            assertThat(ended.exitCode()).as(ended.output()).isEqualTo(exitCode);
            assertThat(ended.output()).contains(message, "1 host:2 " + role).doesNotContain("CANDIDATE");
        } finally {
            bash("deploy/local/down.sh --data " + scratch.resolve("data"));
            client.get().close();
        }
    }

    /**
     * A shell that was just forked does not look like a node yet, and it can lose a signal to the handler that it
     * inherited.
     */
    @Test
    void anInterruptionStopsANodeThatIsStillBeingLaunched() throws Exception {
        taken.close();
        Path busy = Files.writeString(scratch.resolve("busy.sh"), """
                nohup() {
                  trap 'trap - TERM' TERM
                  sh -c 'echo $PPID' > forked.pid
                  kill -TERM $$
                  while [ -e forked.pid ]; do sleep 0.05; done
                }
                """);
        environment.put("BASH_ENV", busy.toString());
        assertThat(up("--nodes 1").output()).contains("up.sh: stopping the nodes");
        assertThat(isAlive(tree.resolve("forked.pid"))).isFalse();
    }

    @Test
    void aStartAfterAMembershipChangeUsesTheNewMemberList() throws Exception {
        taken.close();
        Path data = scratch.resolve("data");
        writeRecord(0, "founding", "0 1");
        writeRecord(4, "changed 1 9 5", "0 4");
        assertThat(up("--nodes 3").output()).contains("To recover, use --nodes 2,", "add-node, remove-node");
        assertThat(up("").output()).contains("node 0 exited during startup");
        assertThat(data.resolve("node4.yaml"))
                .content()
                .contains("{id: 0,", "{id: 4,")
                .doesNotContain("{id: 1,");
        assertThat(data.resolve("node0.yaml"))
                .as("the settings of a node that has missed the change")
                .content()
                .contains("{id: 1,")
                .doesNotContain("{id: 4,");
        assertThat(data.resolve("node1.yaml")).doesNotExist();
    }

    @Test
    void anUpgradeNeedsARunningCluster() throws Exception {
        Shell refused = bash("deploy/local/up.sh upgrade");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).startsWith("up.sh: no node is running in assignment. Start the cluster first");
        assertThat(tree.resolve("assignment")).doesNotExist();
    }

    @Test
    void aPipeInPlaceOfAPidFileDoesNotBlock() throws Exception {
        assertThat(bash("mkdir ../data && mkfifo ../data/node_0.pid").exitCode())
                .isZero();
        assertThat(up("").output()).contains(" is in use");
    }

    @Test
    void noNodeStartsIfTheMembersCannotBeRead() throws Exception {
        Files.delete(writeRecord(0, "founding", "0 1 2"));
        assertThat(up("").output()).contains("could not read the members").doesNotContain(" is in use");
    }

    /** Sets what a fake {@code tenure verify --members} prints for a node, and returns the file that it names. */
    private Path writeRecord(int node, String kind, String ids) throws Exception {
        provide("java", """
                case "$*" in
                  *-version) ;;
                  *"verify --members"*) for data in "${@:5}"; do cat "$data/record"; done ;;
                  *) exit 1 ;;
                esac
                """);
        environment.put("JAVA_HOME", scratch.toString());
        Path file = Files.createDirectories(scratch.resolve("data/logs_node_" + node))
                .resolve("record");
        return Files.writeString(file, kind + "\t" + ids + "\t" + file + "\n");
    }

    private ServerSocket openOnceStarted() {
        try {
            Await.until(() -> Files.exists(scratch.resolve("started")), () -> "no node started");
            return new ServerSocket(basePort + CLIENT_OFFSET, 50, InetAddress.getLoopbackAddress());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isAlive(Path pid) throws Exception {
        return ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).isPresent();
    }

    private Shell up(String arguments) throws Exception {
        String data = arguments.contains("--data") ? "" : " --data " + scratch.resolve("data");
        return bash("deploy/local/up.sh --base-port " + basePort + data + " " + arguments);
    }

    private Shell bash(String line) throws Exception {
        return Shell.run(tree, scratch.resolve("said"), environment, List.of("bash", "-c", line));
    }

    private void provide(String name, String body) throws Exception {
        Path file = scratch.resolve("bin").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/usr/bin/env bash\nset -euo pipefail\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
