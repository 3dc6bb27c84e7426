package io.tenure.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LaunchMechanismTest {
    @ParameterizedTest
    @CsvSource({"25, VFORK", "26, POSIX_SPAWN"})
    void aNodeNeverForks(int javaVersion, LaunchMechanism node) {
        assertThat(LaunchMechanism.forNode(javaVersion)).isEqualTo(node);
    }
}
