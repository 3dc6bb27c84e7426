package io.tenure.generated;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs fixed seeds, one of them on three nodes. {@code generate.sh} runs more. */
final class GeneratedTest {
    @Test
    void fixedSeedsAgreeWithTheModel(@TempDir Path directory) throws IOException, InterruptedException {
        Path output = directory.resolve("output.txt");
        Process child = Generate.inShrunkJvm("--from", "6", "--seeds", "4", "--shrink-seconds", "20")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor()).as(Files.readString(output)).isZero();
        } finally {
            child.destroyForcibly();
        }
        assertThat(Files.readString(output)).contains(Generate.SUCCEEDED, "etcd KV/Txn", "sdk execute");
    }
}
