package io.tenure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Each case of {@link BadSettings} is refused with its message, and valid settings still parse afterwards. */
final class BadSettingsTest {
    @TestFactory
    Stream<DynamicTest> invalidSettingsAreRefusedWithTheirMessage() {
        return BadSettings.cases().stream()
                .map(bad -> DynamicTest.dynamicTest(bad.message().substring(1), () -> {
                    assertThatThrownBy(() -> Settings.parse("node0.yaml", bad.text()))
                            .isInstanceOf(SettingsException.class)
                            .hasMessage("node0.yaml" + bad.message());
                    assertThat(Settings.parse("node0.yaml", BadSettings.GOOD).nodeId())
                            .isZero();
                }));
    }
}
