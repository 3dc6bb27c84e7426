package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import io.tenure.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code deploy/local/up.sh --secure} with one real node, in a checkout that has only the scripts and the jars.
 */
final class SecuredUpIT {
    private static final String DATA = "Zoe's $1 data";

    @TempDir
    Path scratch;

    private int basePort;
    private Map<String, String> environment;

    @BeforeEach
    void copy() throws Exception {
        basePort = FreePorts.findBase(List.of(100, 200, 260, 270, 280, 290));
        environment = Map.of(
                "repo",
                Repository.ROOT.toString(),
                "data",
                DATA,
                "JAVA_HOME",
                ClassArchive.javaHome(scratch.resolve("jdk"), ClassArchive.values()),
                "no_proxy",
                "*",
                "TENURE_TOKEN_FILE",
                "the-token-of-another-cluster");
        good("""
                mkdir -p deploy {protocol,client,node}/{src/main,target}
                touch pom.xml {protocol,client,node}/pom.xml
                cp -R "$repo"/deploy/{build.sh,local,lib,jvm.options} deploy
                for jar in node/target/node.jar client/target/kv.jar; do cp "$repo/$jar" $jar; done
                """);
    }

    @AfterEach
    void stop() throws Exception {
        run("deploy/local/down.sh --data \"$data\"");
    }

    @Test
    void thePrintedCommandsWorkAndTheDirectoryStaysSecured() throws Exception {
        String printed = good(
                "deploy/local/up.sh --secure --quorum-reads --preallocate-log --nodes 1 --detach --data \"$data\" --base-port "
                        + basePort);
        String credentials = "cd /; " + after("Set the credentials:", printed) + "; ";
        assertThat(good(credentials + "echo \"$TENURE_KEY ${TENURE_TOKEN_FILE:-}\""))
                .endsWith("/" + DATA + "/certs/root.key \n");

        assertThat(good("deploy/local/up.sh upgrade --wait 60 --data \"$data\""))
                .contains("node 0 stopped", "security stage: require");
        assertThat(Files.readString(scratch.resolve(DATA + "/node0.yaml")))
                .contains("\nsecurity: {ca: certs/ca.pem", "\nquorumReads: true\n", "\npreallocateLog: true\n");
        assertThat(run("deploy/local/up.sh add-node 1 --no-quorum-reads --data \"$data\"")
                        .output())
                .contains("Give the option to upgrade");

        assumeTrue(
                Shell.has("curl") && run("redis-cli --help").output().contains("--tls"),
                "no curl, or no redis-cli with TLS, on this machine; all other lines have run");
        assertThat(good(credentials + after("With Redis clients:", printed))).isEqualTo("OK\n");
        assertThat(good(credentials + after("Over HTTP:", printed))).contains("\"value\":\"Sam\"");
        assertThat(run("redis-cli -p " + (basePort + 260) + " get name1").output())
                .contains("requires TLS");
    }

    private static String after(String label, String output) {
        assertThat(output).contains(label);
        return output.substring(output.indexOf(label) + label.length())
                .lines()
                .findFirst()
                .orElseThrow();
    }

    private String good(String script) throws Exception {
        Shell shell = run(script);
        assertThat(shell.exitCode()).as(script + "\n" + shell.output()).isZero();
        return shell.output();
    }

    private Shell run(String script) throws Exception {
        return Shell.run(scratch, scratch.resolve("out"), environment, List.of("bash", "-e", "-c", script));
    }
}
