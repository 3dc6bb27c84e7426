package io.tenure.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Any client can write a key among the reports. */
class HostReportTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "nonsense", "{\"revision\":1", "{\"revision\":\"x\"}", "\0\0{\0"})
    void otherValuesAreNotReports(String value) {
        assertThat(HostReport.parse(value.getBytes(UTF_8))).isNull();
    }
}
