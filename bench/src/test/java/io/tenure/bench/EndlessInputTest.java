package io.tenure.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands refuse an input file that has no end, and name the limit. */
final class EndlessInputTest {
    @ParameterizedTest
    @CsvSource({"geo-report /dev/zero, 64 MiB", "geo --local /dev/zero, 1 MiB"})
    void anEndlessInputFileFailsWithAnErrorThatStatesTheSizeLimit(String arguments, String limit) {
        assumeThat(Path.of("/dev/zero")).exists();
        StringWriter errors = new StringWriter();
        int exitCode = Bench.commandLine().setErr(new PrintWriter(errors, true)).execute(arguments.split(" "));
        assertThat(exitCode).isNotZero();
        assertThat(errors.toString()).contains("/dev/zero is larger than the limit of " + limit);
    }
}
