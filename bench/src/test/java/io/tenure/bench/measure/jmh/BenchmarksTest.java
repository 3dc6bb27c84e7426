package io.tenure.bench.measure.jmh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs every benchmark briefly in this JVM to check that it works. The scores are ignored. */
@Tag("measuring")
final class BenchmarksTest {
    private static final Path DISK = Path.of("target");

    static {
        // JMH's lock would keep two builds on one machine from running this test at the same time.
        System.setProperty("jmh.ignoreLock", "true");
    }

    @Test
    void everyBenchmarkRuns() throws Exception {
        assumeTrue(Directories.diskProblem(DISK, "").isEmpty(), "the build directory is not on a disk");
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include(BenchmarksTest.class.getPackageName())
                .forks(0)
                .warmupIterations(0)
                .measurementIterations(1)
                .measurementTime(TimeValue.milliseconds(5))
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT)
                .param("folder", DISK.toString())
                .param("valueBytes", "10")
                .param("batch", "2")
                .param("limbo", "10")
                .param("keys", "10000")
                .param("mebibytes", "1");
        Collection<RunResult> results = new Runner(options.build()).run();
        List<String> ran = results.stream()
                .map(result -> result.getParams().getBenchmark().replaceAll(".*\\.(\\w+)\\.\\w+$", "$1"))
                .distinct()
                .toList();
        assertThat(ran).containsExactlyInAnyOrderElementsOf(benchmarkClasses());
    }

    @Test
    void aDirectoryOnTmpfsIsRejected() throws Exception {
        Path memory = Path.of("/dev/shm");
        assumeTrue(
                Files.isDirectory(memory) && Directories.isMemory(Directories.fileSystem(memory)), "no /dev/shm here");
        assertThatThrownBy(() -> new ScratchDirectory(memory.toString()))
                .hasMessageStartingWith("/dev/shm is on tmpfs: an fsync costs nothing there")
                .hasMessageEndingWith("-p folder=DIR")
                .hasNoCause();
        assertThatThrownBy(() -> new ScratchDirectory("no/such")).hasMessage("there is no directory no/such");
    }

    private static List<String> benchmarkClasses() throws Exception {
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/tenure/bench/measure/jmh"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith("Benchmark.java"))
                    .map(name -> name.replace(".java", ""))
                    .collect(Collectors.toList());
        }
    }
}
