package io.tenure.bench.fault.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ChaosSetupTest {
    @Test
    void aRunWithEarlyCommitMustConfirmAQuarterOfItsWritesEarly() {
        ChaosSetup early = new ChaosSetup(
                Optional.empty(), true, false, false, false, false, false, false, Optional.of(Path.of("old")));

        assertThat(early.lackOfEarlyWrites(249, 1000)).isPresent();
        assertThat(early.lackOfEarlyWrites(250, 1000)).isEmpty();
        assertThat(ChaosSetup.LAN.lackOfEarlyWrites(0, 1000)).isEmpty();
    }
}
