package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kv export --dir --follow} as a process, while it and the leader are killed. */
final class FollowedDirectoryIT {
    private static final int FILES = 20;

    @TempDir
    private Path directory;

    private long version;

    @Test
    void aReaderOfOneResolvedLinkNeverSeesPartOfATransaction() throws Exception {
        ClusterPlan plan = ClusterPlan.of(
                3, ClusterPlan.nodeJarOfThisBuild(), Files.createDirectory(directory.resolve("data")), "lan");
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            cluster.startAll();
            try (TenureClient client = cluster.connect()) {
                for (int round = 0; round < 3; round++) {
                    Process exporter = startExporter(client);
                    try {
                        writeAndRead(client);
                        int leader = cluster.awaitLeader(Await.TIMEOUT).id();
                        cluster.kill(leader);
                        writeAndRead(client);
                        cluster.start(leader);
                        long last = version;
                        Await.until(
                                () -> Files.exists(directory.resolve("reloaded-" + last))
                                        && !Files.exists(directory.resolve("out/..kv/reload")),
                                () -> "the command did not see version " + last);
                        assertThat(directory.resolve("overlap")).doesNotExist();
                        if (round < 2) {
                            writeAndRead(client); // The kill then hits a busy exporter.
                        }
                    } finally {
                        exporter.destroyForcibly().waitFor();
                    }
                    assertThat(read()).isPositive();
                }
            }
        }
    }

    private Process startExporter(TenureClient client) throws IOException {
        String reload =
                "mkdir running || touch overlap; v=$(cat out/d0/f); sleep 0.2; rmdir running; touch reloaded-$v";
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx128m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.tenure.cli.Kv",
                        "export",
                        "app/",
                        "--cluster=" + String.join(",", client.options().addresses()),
                        "--dir=out",
                        "--follow",
                        "--",
                        "sh",
                        "-c",
                        reload)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("kv.log").toFile())
                .start();
    }

    /** Writes and reads in turns, until the directory has advanced by 20 transactions. */
    private void writeAndRead(TenureClient client) throws IOException {
        long goal = version + 20;
        long deadlineNanos = System.nanoTime() + Await.TIMEOUT.toNanos();
        while (read() < goal) {
            assertThat(System.nanoTime() - deadlineNanos)
                    .as(Files.readString(directory.resolve("kv.log")))
                    .isNegative();
            write(client);
        }
    }

    private void write(TenureClient client) {
        String value = Long.toString(++version);
        client.execute(Transaction.of(IntStream.range(0, FILES)
                .mapToObj(i -> Step.set("app/d" + i + "/f", value))
                .toList()));
    }

    /** Returns the version that all files must share, or 0 before the first export. */
    private long read() throws IOException {
        Path link = directory.resolve("out/..data");
        if (!Files.isSymbolicLink(link)) {
            return 0;
        }
        Path revision = link.toRealPath();
        Set<String> values = new HashSet<>();
        for (int i = 0; i < FILES; i++) {
            values.add(Files.readString(revision.resolve("d" + i + "/f")));
        }
        assertThat(values).hasSize(1);
        return Long.parseLong(values.iterator().next());
    }
}
