package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Repeats the ssh script's {@code deploy} on a host that installs the files, but starts no node. */
@Tag("full")
final class SshRedeployTest {
    private static final String DEPLOY = "deploy/ssh/cluster.sh deploy --inventory inventory --runner nohup ";
    private static final String OPTIONS = "--redis --profile lan --jvm -Xmx3g --base-port 9000 --settings more";
    private static final String INIT = "ran kv init";
    private static final String HEADING = "removes (-) and adds (+)";
    private static final String QUESTION = "Type \"yes\"";

    @TempDir
    Path scratch;

    @BeforeEach
    void deployForTheFirstTime() throws Exception {
        LoopbackHost host = new LoopbackHost(scratch, 0);
        host.provide("java", "echo 'openjdk version \"25\"'");
        host.provide("ssh", """
                echo Welcome to this host
                export JAVA_HOME="$PWD"
                cd home
                line="${*: -1}"
                [[ "$line" != */run/tenure/state* ]] || exec echo ready
                if [[ "$line" = *'node.sh kv '*' init --single-member '* ]]; then echo 'ran kv init'; exit "${INIT_EXIT_CODE:-0}"; fi
                [[ "$line" = *'node.sh status '* ]] || exec bash -c "${line/node.sh deploy/node.sh install}"
                """);
        Files.writeString(scratch.resolve("inventory"), "0 a 127.0.0.1\n");
        Files.writeString(scratch.resolve("more"), "# A comment.\nscrub:\n  everyMillis: 5000\n");
        Shell first = run("""
                mkdir -p deploy {node,client}/target
                touch node/target/node.jar client/target/kv.jar
                cp -R "$repo"/deploy/{ssh,lib,local,bin,systemd,jvm.options} deploy
                """ + DEPLOY + OPTIONS + " --insecure");
        assertThat(first.exitCode()).as(first.output()).isZero();
        assertThat(first.output()).contains(INIT).doesNotContain(HEADING);
    }

    @Test
    void onlyTheFirstDeploymentFoundsTheClusterEvenIfItMustBeRepeated() throws Exception {
        assertThat(run(DEPLOY + OPTIONS).output()).doesNotContain(INIT);

        Shell unmounted = run("rm -r home/tenure; " + DEPLOY + OPTIONS + " --insecure");
        assertThat(unmounted.exitCode()).isOne();
        assertThat(unmounted.output())
                .contains("was founded before", "Mount the disks")
                .doesNotContain(INIT);

        Shell failed = run("rm inventory.founded; INIT_EXIT_CODE=2 " + DEPLOY + OPTIONS + " --insecure");
        assertThat(failed.exitCode()).isOne();
        assertThat(failed.output()).contains("not founded yet");
        assertThat(run(DEPLOY + OPTIONS).output()).contains(INIT);
        assertThat(run(DEPLOY + OPTIONS).output()).doesNotContain(INIT);
    }

    @Test
    void aNewNodeNeedsTheProfileThatThePreviousScriptHasWrittenAtAnotherPosition() throws Exception {
        String compare = """
                . deploy/ssh/members.sh
                fail() { echo "$*"; exit 1; }; has_id() { :; }; index_of() { :; }; nodes=0; members=0; dir=.
                on_host() { printf '%%s\n' 'nodeId: 0' 'profile: geo' 'security: none'; }
                settings_of() { printf '%%s\n' 'nodeId: 0' 'security: none' '%s'; }
                refuse_other_options
                """;

        assertThat(run(compare.formatted("profile: geo"))).isEqualTo(new Shell(0, ""));
        assertThat(run(compare.formatted("")).output()).contains("node 0 has: profile: geo");
    }

    @Test
    void aHostWithAnOlderJavaKeepsItsScriptsAndJars() throws Exception {
        String files = "cksum home/tenure/*.{sh,jar}";
        Shell before = run("for file in home/tenure/*.{sh,jar}; do echo '# old' >> $file; done; " + files);
        Files.writeString(
                scratch.resolve("bin/java"), "#!/bin/sh\n[ $1 != -version ] || echo 'openjdk version \"17\"'");

        Shell refused = run(DEPLOY + OPTIONS);

        assertThat(refused.exitCode()).as(refused.output()).isOne();
        assertThat(refused.output()).contains("is Java 17, but Tenure needs Java 25", "was left unchanged");
        assertThat(run(files)).isEqualTo(before);
    }

    @Test
    void anUnattendedRunShowsTheChangesAndContinues() throws Exception {
        Shell repeated = run(DEPLOY);

        assertThat(repeated.exitCode()).as(repeated.output()).isZero();
        assertThat(repeated.output())
                .contains(
                        HEADING,
                        "node 0: - profile: lan",
                        "node 0: - redis: {port: 9260,",
                        "node 0: - JVM option -Xmx3g",
                        "node 0: - scrub: everyMillis: 5000",
                        "node 0: + member {id: 0, peer: \"127.0.0.1:7100\"")
                .doesNotContain(QUESTION);
        assertThat(scratch.resolve("home/tenure/node0.yaml"))
                .content()
                .doesNotContain("profile", "earlyCommit", "priority");
    }

    @Test
    void anExistingClusterGetsTheEtcdPortAndTurnsEarlyCommitOff() throws Exception {
        Shell opened = run(DEPLOY + "--etcd --bind 0.0.0.0 --no-early-commit");

        assertThat(opened.exitCode()).as(opened.output()).isZero();
        assertThat(opened.output())
                .contains(
                        "node 0: + etcd: {port: 7290, bindAddress: \"0.0.0.0\", advertiseAddress: \"127.0.0.1:7290\"}");
        assertThat(scratch.resolve("home/tenure/node0.yaml")).content().contains("earlyCommit: false");
    }

    @Test
    void aChangeOfSeveralNodesIsShownOnceAndTheSettingsComeLast() throws Exception {
        Files.writeString(scratch.resolve("inventory"), "0 a 127.0.0.1\n1 a 127.0.0.1\n");
        Shell repeated = run("rm -r home/tenure inventory.founded; " + DEPLOY + OPTIONS + " --insecure; " + DEPLOY);

        assertThat(repeated.exitCode()).as(repeated.output()).isZero();
        assertThat(repeated.output())
                .containsOnlyOnce("profile: lan")
                .containsSubsequence(
                        "nodes 0, 1: - JVM option -Xmx3g",
                        "nodes 0, 1: + JVM option ",
                        "nodes 0, 1: - profile: lan",
                        "node 1: - redis: {port: 9261,");
    }

    @ParameterizedTest
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the command script has other options elsewhere")
    @CsvSource({
        "'', no, true, 1, lan",
        "--profile geo, yes, true, 0, geo",
        "--profile geo --yes, no, false, 0, geo",
        OPTIONS + ", no, false, 0, lan"
    })
    void onATerminalChangesNeedConsent(String options, String answer, boolean asks, int exitCode, String profile)
            throws Exception {
        Shell repeated = run(onTerminal(answer, DEPLOY + options));

        assertThat(repeated.exitCode()).as(repeated.output()).isEqualTo(exitCode);
        assertThat(repeated.output().contains(QUESTION)).as(repeated.output()).isEqualTo(asks);
        assertThat(scratch.resolve("home/tenure/node0.yaml")).content().contains("profile: " + profile);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the command script has other options elsewhere")
    void theLastSecurityStageAsksOnceAfterItShowsTheChanges() throws Exception {
        Shell secured = run("""
                mkdir inventory.certs
                touch inventory.certs/{ca,root}.pem inventory.certs/root.key
                echo 'security: {stage: connect, ca: ca.pem}' >> home/tenure/node0.yaml
                echo 'exit 0' > deploy/ssh/node.sh # The node now counts as running.
                """ + onTerminal("yes", DEPLOY + OPTIONS + " --secure"));

        assertThat(secured.output())
                .containsOnlyOnce(QUESTION)
                .containsSubsequence(HEADING, "cuts off all clients", QUESTION);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the command script has other options elsewhere")
    void onGoogleCloudTheFirewallAndTheSavedOptionsChangeOnlyAfterConsent() throws Exception {
        Shell made = run("""
                cp -R "$repo"/deploy/gcp deploy
                cp deploy/gcp/test/gcloud bin
                sed -i 's/runner=auto/runner=nohup/' deploy/ssh/cluster.sh
                deploy/gcp/cluster.sh make --project p-12345 --regions us-east1
                """);
        assertThat(made.exitCode()).as(made.output()).isZero();
        String state = "cat things tenure-gcp/cluster";
        Shell before = run(state);
        String deploy = "deploy/gcp/cluster.sh deploy --http --jvm -Xmx2g";

        assertThat(run(onTerminal("no", deploy)).output()).contains(QUESTION, "no node was changed");
        assertThat(run(state)).isEqualTo(before);

        Shell failed = run("export GCLOUD_STANDIN_FAIL='compute firewall-rules update'; " + onTerminal("yes", deploy));
        assertThat(failed.exitCode()).isOne();
        assertThat(failed.output()).contains("the firewall was not changed");

        assertThat(run(deploy).exitCode()).isZero();
        assertThat(run(state).output()).contains("tcp:7280-7280", "http yes", "jvm -Xmx2g", "deployed yes");
    }

    private static String onTerminal(String answer, String command) throws Exception {
        assumeTrue(Shell.has("script"), "script is not installed");
        return "echo %s | SHELL=/bin/sh script -qec '%s' typescript".formatted(answer, command);
    }

    private Shell run(String script) throws Exception {
        return Shell.bash(
                scratch,
                Map.of("PATH", scratch.resolve("bin").toString(), "GCLOUD_STANDIN", scratch.toString()),
                script);
    }
}
