package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TenureVersionTest {
    @Test
    void theVersionComesFromThePom() {
        assertThat(Path.of("../pom.xml"))
                .content()
                .contains("<artifactId>tenure</artifactId>\n  <version>" + TenureVersion.current() + "</version>");
        assertThat(TenureVersion.toNumber(TenureVersion.current())).isGreaterThanOrEqualTo(2_000);
    }

    @ParameterizedTest
    @CsvSource({"0.2.0, 2000, 0.2.0", "1.20.300, 1020300, 1.20.300", "0.3.0-SNAPSHOT, 3000, 0.3.0"})
    void aVersionIsSentAsANumber(String version, long number, String reported) {
        assertThat(TenureVersion.toNumber(version)).isEqualTo(number);
        assertThat(TenureVersion.reportedIn(Map.of("version", number))).hasValue(reported);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1.2", "1.2.1000", "${project.version}"})
    void malformedVersionStringsAreRefused(String version) {
        assertThatIllegalArgumentException().isThrownBy(() -> TenureVersion.toNumber(version));
    }

    @Test
    void anOlderNodeReportsNoVersion() {
        assertThat(TenureVersion.reportedIn(Map.of("format", 2L))).isEmpty();
    }
}
