package io.tenure.bench.measure.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs bench/benchmarks.sh with the jars of this build. */
@Tag("measuring")
final class BenchmarksScriptIT {
    @TempDir
    Path scratch;

    @Test
    void theResultsAreWrittenAsJson() throws Exception {
        Path out = scratch.resolve("out.json");
        Shell run = script("benchmarks.sh --out " + out + " EncodeBenchmark -p batch=1 -f 1 -wi 0 -i 2 -r 20ms");
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(run.output()).doesNotContain("Building", "Exception", "WARNING");
        assertThat(out).content().contains("EncodeBenchmark.requestsToEntries", "gc.alloc.rate.norm");
    }

    @Test
    void failuresExitWithAnExplanation() throws Exception {
        Shell noFolder = script("benchmarks.sh --out " + scratch.resolve("out.json")
                + " AppendForce -p folder=no/such -f 1 -wi 0 -i 1 -r 20ms");
        assertThat(noFolder.exitCode()).isNotZero();
        assertThat(noFolder.output()).contains("there is no directory no/such");
    }

    /** Uses a private temporary directory, so that concurrent builds do not compete for JMH's lock file. */
    private Shell script(String line) throws Exception {
        Path folder = Files.createDirectories(scratch.resolve("tmp"));
        String command = "JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=" + folder + " bench/" + line;
        Shell shell = Shell.run(Repository.ROOT, scratch.resolve("said"), List.of("bash", "-c", command));
        String own = shell.output()
                .lines()
                .filter(output -> !output.startsWith("Picked up JAVA_TOOL_OPTIONS"))
                .map(output -> output + "\n")
                .reduce("", String::concat);
        return new Shell(shell.exitCode(), own);
    }
}
