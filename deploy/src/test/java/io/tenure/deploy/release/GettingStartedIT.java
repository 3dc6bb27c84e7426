package io.tenure.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.Shell;
import io.tenure.deploy.readme.DefaultPorts;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/getting-started.md unchanged, outside the checkout, in a linked directory with a space in
 * its name.
 */
final class GettingStartedIT {
    private static final Set<String> OPTIONAL_PROGRAMS = Set.of("sha256sum", "redis-cli", "curl");

    /**
     * What the page's commands print after their whole timeout of 5 s, or during an election, which a busy machine can
     * cause.
     */
    private static final Pattern UNAVAILABLE = Pattern.compile(
            "gave up after ([5-9]|\\d{2,})\\d{3} ms|CLUSTERDOWN|TRYAGAIN|UNKNOWN|cat: .*tenure-demo/node_");

    @TempDir
    Path scratch;

    private Path directory;
    private Process demo;
    private int basePort;

    @Test
    void theGettingStartedCommandsWorkWithTheReleaseArchive() throws Exception {
        directory = Files.createSymbolicLink(
                scratch.resolve("my link"), Files.createDirectory(scratch.resolve("my downloads")));
        for (Path file : List.of(ReleaseArchive.file(), ReleaseArchive.checksum())) {
            Files.copy(file, directory.resolve(file.getFileName()));
        }
        Files.writeString(scratch.resolve("variables"), "");
        List<PageStep> steps = PageStep.of("docs/getting-started.md");
        assertThat(steps).hasSizeGreaterThan(10);
        List<String> skipped = new ArrayList<>();
        try (DefaultPorts ports = new DefaultPorts()) {
            basePort = ports.inUse().isEmpty() ? DefaultPorts.BASE : FreePorts.findBase(DefaultPorts.OFFSETS);
            try {
                for (PageStep step : steps) {
                    if (OPTIONAL_PROGRAMS.contains(step.program()) && !Shell.has(step.program())) {
                        skipped.add(step.program());
                    } else if (step.commands().equals("tenure demo")) {
                        startDemo(step);
                    } else {
                        run(step);
                    }
                }
                stopDemo();
            } finally {
                if (demo != null) {
                    demo.descendants().forEach(ProcessHandle::destroyForcibly);
                    demo.destroyForcibly().waitFor();
                }
            }
        }
        assumeTrue(skipped.isEmpty(), "this machine lacks " + skipped + "; all other commands have run");
    }

    /** Each step runs in a new shell, which starts with the variables that the previous one left. */
    private List<String> shell(String commands) {
        return List.of(
                "bash",
                "-c",
                "set -ae; . \"$0\"; unset TENURE_CLUSTER; cd \"$1\"\n" + onFreePorts(commands) + "\nexport -p > \"$0\"",
                scratch.resolve("variables").toString(),
                directory.toString());
    }

    /** Follows the page's advice for ports that are in use, for example by the cluster of the README's quick start. */
    private String onFreePorts(String commands) {
        if (basePort == DefaultPorts.BASE) {
            return commands;
        }
        return Pattern.compile("\\b7(2\\d\\d)\\b")
                .matcher("TENURE_CLUSTER=127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202\n" + commands)
                .replaceAll(port -> Integer.toString(basePort + Integer.parseInt(port.group(1))))
                .replaceFirst("tenure demo$", "$0 --base-port " + basePort);
    }

    private void run(PageStep step) throws Exception {
        // Retry read-only commands: unlike a person who types them, the test can run before a follower has caught up.
        boolean onlyLooks = step.commands().matches("(cat|grep|kv status\\b).*");
        long deadline = System.nanoTime() + Await.TIMEOUT.toNanos();
        Shell ran;
        do {
            ran = Shell.run(
                    directory,
                    scratch.resolve("out"),
                    Map.of("XDG_CACHE_HOME", scratch.resolve("cache").toString(), "no_proxy", "*"),
                    shell(step.commands()));
        } while ((onlyLooks || UNAVAILABLE.matcher(ran.output()).find())
                && (ran.exitCode() != 0 || !step.isShownIn(ran.output()))
                && System.nanoTime() - deadline < 0);
        assertThat(ran.exitCode()).as("%s%n%s", step, ran.output()).isZero();
        assertThat(step.isShownIn(ran.output()))
                .as("%s%n%s", step, ran.output())
                .isTrue();
    }

    private void startDemo(PageStep step) throws Exception {
        demo = new ProcessBuilder(shell("exec " + step.commands()))
                .redirectErrorStream(true)
                .redirectOutput(scratch.resolve("demo.out").toFile())
                .start();
        Await.until(() -> !demo.isAlive() || step.isShownIn(demoOutput()), this::demoOutput);
        assertThat(demo.isAlive()).as(demoOutput()).isTrue();
    }

    private void stopDemo() throws Exception {
        List<ProcessHandle> nodes = demo.descendants().toList();
        assertThat(nodes).as("the nodes, including the restarted one").hasSize(3);
        demo.destroy();
        assertThat(demo.waitFor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(nodes).noneMatch(ProcessHandle::isAlive);
        assertThat(demoOutput())
                .contains("The data directory is " + directory.toRealPath().resolve("tenure-demo"))
                .containsPattern(
                        "Node \\d exited with code 137.*\nTo restart it, run: tenure demo --restart \\d --data '")
                .contains("The demo has stopped.");
        try (Stream<Path> files = Files.list(directory.resolve("tenure-demo"))) {
            assertThat(files).noneMatch(file -> file.toString().endsWith(".pid"));
        }
        assertThat(scratch.resolve("cache/tenure")).isDirectoryContaining("glob:**/kv-*.jsa");
    }

    private String demoOutput() {
        try {
            return Files.readString(scratch.resolve("demo.out"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
