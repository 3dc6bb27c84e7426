package io.tenure.bench.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class FootprintTest {
    @Test
    void aProcessThatIsNoJvmIsNotAskedForItsHeap() throws Exception {
        Process process = new ProcessBuilder("cat").start();
        try {
            assertThatThrownBy(() -> Footprint.liveHeapBytes(process.pid()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("is not a JVM");
            assertThat(process.isAlive()).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}
