package io.tenure.bench.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.readme.Shell;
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
                [[ "$line" = *'node.sh status '* ]] || exec bash -c "${line/node.sh deploy/node.sh install}"
                """);
        Files.writeString(scratch.resolve("inventory"), "0 a 127.0.0.1\n");
        Files.writeString(scratch.resolve("more"), "# A comment.\nscrub:\n  everyMillis: 5000\n");
        Shell first = run("""
                mkdir -p deploy {node,client}/target
                touch node/target/node.jar client/target/kv.jar
                cp -R "$repo"/deploy/{ssh,lib,local,bin,systemd,jvm.options} deploy
                """ + DEPLOY + OPTIONS);
        assertThat(first.exitCode()).as(first.output()).isZero();
        assertThat(first.output()).doesNotContain(HEADING);
    }

    @Test
    void anUnattendedRunShowsTheChangesAndContinues() throws Exception {
        Shell repeated = run(DEPLOY);

        assertThat(repeated.exitCode()).as(repeated.output()).isZero();
        assertThat(repeated.output())
                .contains(
                        HEADING,
                        "node 0: - profile: lan",
                        "node 0: + profile: geo",
                        "node 0: - redis: {port: 9260,",
                        "node 0: - JVM option -Xmx3g",
                        "node 0: - scrub: everyMillis: 5000",
                        "node 0: + member {id: 0, peer: \"127.0.0.1:7100\"")
                .doesNotContain(QUESTION);
        assertThat(scratch.resolve("home/tenure/node0.yaml")).content().contains("profile: geo");
    }

    @ParameterizedTest
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the command script has other options elsewhere")
    @CsvSource({
        "'', no, true, 1, lan",
        "'', yes, true, 0, geo",
        "--yes, no, false, 0, geo",
        OPTIONS + ", no, false, 0, lan"
    })
    void onATerminalChangesNeedConsent(String options, String answer, boolean asks, int exitCode, String profile)
            throws Exception {
        assumeTrue(Shell.has("script"), "script is not installed");
        Shell repeated = run("echo %s | SHELL=/bin/sh script -qec '%s' typescript".formatted(answer, DEPLOY + options));

        assertThat(repeated.exitCode()).as(repeated.output()).isEqualTo(exitCode);
        assertThat(repeated.output().contains(QUESTION)).as(repeated.output()).isEqualTo(asks);
        assertThat(scratch.resolve("home/tenure/node0.yaml")).content().contains("profile: " + profile);
    }

    private Shell run(String script) throws Exception {
        return Shell.bash(scratch, Map.of("PATH", scratch.resolve("bin").toString()), script);
    }
}
