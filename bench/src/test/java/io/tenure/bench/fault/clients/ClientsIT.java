package io.tenure.bench.fault.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small run of {@code bench.jar clients}. It may miss its limits, because the machine may be busy. */
@Tag("measuring")
final class ClientsIT {
    @Test
    void clientsStartTogetherAndFailOverBehindABalancer(@TempDir Path scratch) throws Exception {
        assumeTrue(Shell.has("haproxy") || Files.exists(Path.of("/usr/sbin/haproxy")), "no haproxy on this machine");
        assumeTrue(System.getProperty("os.name").equals("Linux"), "only Linux has the second loopback address");
        Path data = scratch.resolve("data");
        String command = "java -jar bench/target/bench.jar clients --balancer --events start,kill --clients 9"
                + " --watchers 1 --locks 9 --lock-ttl 15 --settle 1 --profile geo"
                + " --jvm-options '-XX:TieredStopAtLevel=1 -XX:-AlwaysPreTouch' --data " + Shell.quoted(data);
        Shell run = Shell.run(Repository.ROOT, scratch.resolve("said"), List.of("bash", "-c", command));
        assertThat(run.exitCode()).as(run.output()).isIn(0, 1);
        assertThat(run.output())
                .containsPattern("start: all were registered after \\d+ ms; the limit is 60 s")
                .containsPattern("start: until then, \\d+ calls failed, and the nodes report [1-9]\\d+ handshakes")
                .containsPattern("kill: the balancer accepted \\d+ new connections in 15 s; the limit is 3\\R")
                .containsPattern("kill: the slowest read took [1-9]\\d* ms");
        assertThat(ProcessHandle.allProcesses())
                .noneMatch(process -> process.info().commandLine().orElse("").contains(data.toString()));
    }
}
