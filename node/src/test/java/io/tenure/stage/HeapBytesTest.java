package io.tenure.stage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class HeapBytesTest {
    private static final int MIB = 1 << 20;

    @Test
    void aLargeArrayCountsInTheRegionsThatTheLauncherSets() throws IOException {
        assertThat(Files.readString(Path.of("../deploy/jvm.options"))).contains("-XX:G1HeapRegionSize=2m");
        assertThat(HeapBytes.ofArray(100_000)).isEqualTo(100_000);
        assertThat(HeapBytes.ofArray(700_000)).isEqualTo(MIB);
        assertThat(HeapBytes.ofArray(MIB)).isEqualTo(2 * MIB);
        assertThat(HeapBytes.ofArray(2 * MIB - 16)).isEqualTo(2 * MIB);
        assertThat(HeapBytes.ofArray(2 * MIB)).isEqualTo(4 * MIB);
    }

    @Test
    void aBufferStaysInOneRegionWhileThatIsEnough() {
        assertThat(HeapBytes.grownLength(1_000, 1_001)).isEqualTo(1_500);
        assertThat(HeapBytes.grownLength(1_500_000, 1_500_001)).isEqualTo(2 * MIB - 16);
        assertThat(HeapBytes.grownLength(2_000_000, 2 * MIB)).isEqualTo(3_000_000);
    }
}
