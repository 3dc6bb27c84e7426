package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs all recipes in a separate process, through a leader crash and a pause that exceeds their TTL. */
final class RecipesIT {

    @TempDir
    private Path folder;

    private NodeProcess application;

    @Test
    void locksSurviveAFailoverAndAPausedOwnerIsFenced() throws Exception {
        ClusterPlan plan = ClassArchive.plan(3, folder, List.of("profile: lan"));
        try (ProcessCluster cluster = new ProcessCluster(plan);
                TenureClient client = cluster.connect();
                KeepAlive keepAlive = new KeepAlive(client, RecipesProcess.TIME_TO_LIVE)) {
            cluster.startAll();
            client.set("app/old", "1");
            cluster.awaitEqual(Await.TIMEOUT);
            application = new NodeProcess(
                    List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            RecipesProcess.class.getName(),
                            cluster.addresses()),
                    folder.resolve("application.out"));
            application.start();
            Registry registry = new Registry(keepAlive, "instances/");
            FencedLock lock = new FencedLock(keepAlive, "lock", "second");
            Election election = new Election(keepAlive, "leader");
            assertThat(answer(client, "begin")).isEqualTo("true true true true {app/old=1}");
            long firstToken = client.getAll(List.of("lock")).get(0).revision();

            cluster.kill(cluster.awaitLeader(Await.TIMEOUT).id());
            assertThat(lock.acquire(RecipesProcess.TIME_TO_LIVE)).isEmpty();
            client.set("app/order", "failover");
            assertThat(answer(client, "failover")).isEqualTo("true true true true {app/old=1, app/order=failover}");
            assertThat(election.leader()).contains("first");
            assertThat(registry.instances()).isEqualTo(Map.of("first", "here"));

            signal("-STOP");
            assertThat(lock.acquire(Await.TIMEOUT).orElseThrow().token()).isGreaterThan(firstToken);
            assertThat(election.campaign("second").isHeld()).isTrue();
            await(() -> registry.instances().isEmpty());
            client.delete("app/old");
            client.set("app/order", "pause");
            signal("-CONT");
            assertThat(answer(client, "pause")).isEqualTo("false false false false {app/order=pause}");
            await(() -> registry.instances().containsKey("first"));

            client.set("app/order", "end");
            await(() -> !application.isRunning());
            assertThat(registry.instances()).isEmpty();
            assertThat(client.get("lock")).contains("second");
        }
    }

    @AfterEach
    void stop() {
        if (application != null) {
            application.destroy();
        }
    }

    private void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill " + name + " " + application.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    private String answer(TenureClient client, String order) throws InterruptedException {
        return Await.await(Await.TIMEOUT, () -> client.get("answer/" + order).orElse(null), application::lastWords);
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        Await.until(() -> condition.getAsBoolean(), application::lastWords);
    }
}
