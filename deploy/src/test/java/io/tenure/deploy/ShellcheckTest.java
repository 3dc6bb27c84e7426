package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs shellcheck on the scripts, which also covers lines that no test executes. Newer versions may report more. */
@Tag("full")
final class ShellcheckTest {
    @TempDir
    Path scratch;

    @Test
    void shellcheckReportsNoProblemInAnyScript() throws Exception {
        assumeTrue(Shell.has("shellcheck"), "no shellcheck on this machine");
        List<String> command = new ArrayList<>(List.of("shellcheck", "-S", "warning", "-x", "-P", "."));
        for (String file : Repository.files("deploy/(?!src/).*|bench/(clients/)?[^/]*|[.]ci/.*")) {
            if (file.matches(".*[.](sh|bash)") || Repository.read(file).startsWith("#!")) {
                command.add(file);
            }
        }
        Shell checked = Shell.run(Repository.ROOT, scratch.resolve("out"), command);
        assertThat(checked.exitCode()).as(checked.output()).isZero();
    }
}
