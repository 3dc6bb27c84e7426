package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ArchiveIT} and {@code JvmFeaturesIT} check the line of a real node. */
final class ArchiveNoticeTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mixed mode, sharing | SharedArchiveFile | the JVM uses the class data archive file",
                "mixed mode, sharing | AOTCache          | the JVM uses the AOT cache file",
                "mixed mode          | SharedArchiveFile | the JVM cannot use the class data archive file,",
                "mixed mode          | AOTCache          | the JVM cannot use the AOT cache file,",
                "mixed mode, sharing | none              | the JVM has no class data archive of Tenure",
                "mixed mode          | none              | the JVM has no class data archive of Tenure"
            })
    void anArchiveCountsAsUsedOnlyIfTheJvmHasMappedIt(String vmInfo, String option, String line) {
        assertThat(ArchiveNotice.describe(vmInfo, name -> name.equals(option) ? "file" : ""))
                .startsWith(line);
    }
}
