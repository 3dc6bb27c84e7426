package io.tenure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.server.ClusterWithPorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsIoThreadsTest {
    @ParameterizedTest
    @CsvSource({"'', 2, 0", "'', 3, 0", "'', 4, 2", "auto, 8, 4", "'', 96, 8", "0, 8, 0", "64, 2, 64"})
    void theDefaultIoThreadCountDependsOnTheCoresUnlessTheEnvironmentSetsIt(String variable, int cores, int expected) {
        assertThat(SettingsIoThreads.defaultCount(variable, cores)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "65", "many", "99999999999"})
    void anInvalidEnvironmentVariableIsRefused(String variable) {
        assertThatThrownBy(() -> SettingsIoThreads.defaultCount(variable, 8))
                .isInstanceOf(SettingsException.class)
                .hasMessage("TENURE_IO_THREADS: " + variable + " is not allowed; allowed: auto, 0..64");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 64})
    void aNumberInTheFileReplacesTheDefault(int count) {
        String text = ClusterWithPorts.yaml(0, "test", Path.of("data"), List.of(7100, 7200), "ioThreads: " + count);
        assertThat(Settings.parse("node0.yaml", text).ioThreads()).isEqualTo(count);
    }
}
