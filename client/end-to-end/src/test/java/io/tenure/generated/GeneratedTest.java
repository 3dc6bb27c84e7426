package io.tenure.generated;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs fixed seeds, one of them on three nodes. {@code generate.sh} runs more. */
final class GeneratedTest {
    @Test
    void fixedSeedsAgreeWithTheModelAndLeaveOutNoCall(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output.txt");
        Process child = Generate.inShrunkJvm(
                        false,
                        "--from",
                        "10",
                        "--seeds",
                        "9",
                        "--steps",
                        "300",
                        "--complete",
                        "1",
                        "--shrink-seconds",
                        "20")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor()).as(Files.readString(output)).isZero();
        } finally {
            child.destroyForcibly();
        }
        assertThat(Files.readString(output)).contains("Each call has had a successful result.");
    }

    @Test
    void eachExceptionNamesACall() throws Exception {
        Set<String> names = ProductCalls.names();

        assertThat(ProductCalls.exceptions())
                .allMatch(pattern -> names.stream().anyMatch(name -> name.matches(pattern)));
    }
}
