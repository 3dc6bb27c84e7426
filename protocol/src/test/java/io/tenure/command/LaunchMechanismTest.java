package io.tenure.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LaunchMechanismTest {
    @ParameterizedTest
    @CsvSource({"17, VFORK, VFORK", "24, VFORK, VFORK", "25, VFORK, FORK", "26, POSIX_SPAWN, FORK"})
    void aNodeNeverForksAndACommandNeverCausesAWarning(int javaVersion, LaunchMechanism node, LaunchMechanism command) {
        assertThat(LaunchMechanism.forNode(javaVersion)).isEqualTo(node);
        assertThat(LaunchMechanism.forCommand(javaVersion)).isEqualTo(command);
    }
}
