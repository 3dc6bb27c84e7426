package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
        try (Stream<Path> deploy = Files.walk(Repository.ROOT.resolve("deploy"));
                Stream<Path> bench = Files.list(Repository.ROOT.resolve("bench"));
                Stream<Path> ci = Files.list(Repository.ROOT.resolve(".ci"))) {
            for (Path file : Stream.concat(deploy, Stream.concat(bench, ci))
                    .filter(Files::isRegularFile)
                    .filter(file -> !file.startsWith(Repository.ROOT.resolve("deploy/target")))
                    .sorted()
                    .toList()) {
                if (file.toString().matches(".*\\.(sh|bash)")
                        || Files.readString(file).startsWith("#!")) {
                    command.add(Repository.ROOT.relativize(file).toString());
                }
            }
        }
        Shell checked = Shell.run(Repository.ROOT, scratch.resolve("out"), command);
        assertThat(checked.exitCode()).as(checked.output()).isZero();
    }
}
