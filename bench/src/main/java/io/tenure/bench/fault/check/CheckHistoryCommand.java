package io.tenure.bench.fault.check;

import io.tenure.history.CheckHistory;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code bench.jar check-history FILE}. */
@Command(
        name = "check-history",
        mixinStandardHelpOptions = true,
        description = "Checks a history. The exit code is 1 if it is not linearizable, or is inconclusive.")
public final class CheckHistoryCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "a file written by load --history")
    private String file;

    @Override
    public Integer call() {
        return CheckHistory.run(new String[] {file}, System.out, System.err);
    }
}
