package io.tenure.bench.measure;

import io.tenure.bench.measure.jmh.ResultComparison;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code bench.jar benchmarks-compare BEFORE.json AFTER.json}. */
@Command(
        name = "benchmarks-compare",
        mixinStandardHelpOptions = true,
        description = {
            "Compares two result files of the JMH microbenchmarks.",
            "Prints a Markdown table. A bold ratio marks a change that exceeds both error margins."
        })
public final class BenchmarksCompareCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "BEFORE.json", description = "earlier results of bench/benchmarks.sh")
    private Path before;

    @Parameters(index = "1", paramLabel = "AFTER.json", description = "later results")
    private Path after;

    @Override
    public Integer call() throws IOException {
        spec.commandLine().getOut().print(ResultComparison.markdown(before, after));
        spec.commandLine().getOut().flush();
        return 0;
    }
}
