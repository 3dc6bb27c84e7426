package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.deploy.readme.DefaultPorts;
import io.tenure.manual.Repository;
import io.tenure.transport.FreePorts;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the etcd port of {@code deploy/local/up.sh} with one real node, in a checkout that has only the scripts and the
 * jars.
 */
final class EtcdUpIT {
    @TempDir
    Path scratch;

    /** The README's quick start takes etcd's usual port too. */
    private DefaultPorts defaultPorts;

    private int basePort;
    private Map<String, String> environment;

    @BeforeEach
    void copy() throws Exception {
        defaultPorts = new DefaultPorts();
        basePort = FreePorts.findBase(List.of(100, 200, 260, 270, 280, 290));
        environment = Map.of(
                "repo",
                Repository.ROOT.toString(),
                "JAVA_HOME",
                ClassArchive.javaHome(scratch.resolve("jdk"), ClassArchive.values()));
        run("""
                mkdir -p assignment deploy {protocol,client,node}/{src/main,target}
                touch pom.xml {protocol,client,node}/pom.xml
                cp -R "$repo"/deploy/{build.sh,local,lib,jvm.options} deploy
                for jar in node/target/node.jar client/target/kv.jar; do cp "$repo/$jar" $jar; done
                """);
    }

    @AfterEach
    void stopAndReleasePorts() throws Exception {
        try {
            stop();
        } finally {
            defaultPorts.close();
        }
    }

    private void stop() throws Exception {
        run("deploy/local/down.sh");
    }

    @Test
    void theFirstNodeTakesTheUsualPortIfItIsFreeAndKeepsItInAnUpgrade() throws Exception {
        String start = "deploy/local/up.sh --etcd --nodes 1 --detach --base-port " + basePort;
        String ownEndpoint = "127.0.0.1:" + (basePort + 290);
        boolean isUsualPortFree;
        try (ServerSocket usual = EtcdEndpoints.takeUsualPort()) {
            isUsualPortFree = usual != null;
            String printed = run(start);
            assertThat(EtcdEndpoints.printedIn(printed)).containsExactly(ownEndpoint);
            EtcdEndpoints.assertServed(List.of(ownEndpoint));
        }
        stop();

        List<String> endpoints = EtcdEndpoints.printedIn(run(start));
        assertThat(endpoints).containsExactly(isUsualPortFree ? "127.0.0.1:" + EtcdEndpoints.USUAL_PORT : ownEndpoint);
        assertThat(run("deploy/local/up.sh upgrade --wait 60")).contains("node 0 stopped");
        EtcdEndpoints.assertServed(endpoints);
    }

    @Test
    void thePortIsOpenUnaskedAndMovesWithTheBasePort() throws Exception {
        List<String> endpoints =
                EtcdEndpoints.printedIn(run("deploy/local/up.sh --nodes 1 --detach --base-port " + basePort));

        assertThat(endpoints).containsExactly("127.0.0.1:" + (basePort + 290));
        EtcdEndpoints.assertServed(endpoints);
    }

    @Test
    void anUpgradeLeavesThePortClosedUnlessItIsAskedFor() throws Exception {
        assertThat(run("deploy/local/up.sh --no-etcd --nodes 1 --detach --base-port " + basePort))
                .doesNotContain("etcdctl");
        assertThat(run("deploy/local/up.sh upgrade --wait 60 > /dev/null; cat assignment/node0.yaml"))
                .doesNotContain("etcd");

        ServerSocket usual = EtcdEndpoints.takeUsualPort();
        try (usual) {
            run("deploy/local/up.sh upgrade --etcd --wait 60");
        }
        EtcdEndpoints.assertServed(List.of("127.0.0.1:" + (basePort + 290)));
    }

    @Test
    void thePrintedCommandWorksOnASecuredCluster() throws Exception {
        assumeTrue(Shell.has("etcdctl"), "no etcdctl on this machine; install etcd-client");
        String printed = run("deploy/local/up.sh --secure --nodes 1 --detach --base-port " + basePort);

        assertThat(run(". assignment/env.sh; " + EtcdEndpoints.commandIn(printed)))
                .isEqualTo("OK\n");
    }

    private String run(String script) throws Exception {
        Shell shell = Shell.run(scratch, scratch.resolve("out"), environment, List.of("bash", "-e", "-c", script));
        assertThat(shell.exitCode()).as(script + "\n" + shell.output()).isZero();
        return shell.output();
    }
}
