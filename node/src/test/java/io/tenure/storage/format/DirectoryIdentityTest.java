package io.tenure.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** How the storage format of a log is derived, and stored in the suffix of the cluster ID. */
final class DirectoryIdentityTest {
    /** What version 0.10.0 accepts. It takes any other suffix for a part of another cluster's ID. */
    private static final Pattern OF_PREVIOUS_VERSION = Pattern.compile(
            "(.*) \\(needs a release that reads (format [2-6], since entry \\d{1,18}(?:; format [2-5] since entry \\d{1,18}){0,4})\\)");

    private static final DirectoryIdentity PLAIN = new DirectoryIdentity("a", 3);

    @Test
    void aNewLogHasASuffixThatOldVersionsRefuse() {
        DirectoryIdentity born = PLAIN.with(StorageFormat.FROM_START);

        assertThat(born.clusterId())
                .isEqualTo("a (needs a release that reads format 6 from entry 1)")
                .doesNotMatch(OF_PREVIOUS_VERSION);
        assertThat(born.format()).isEqualTo(StorageFormat.FROM_START);
        assertThat(born.plain()).isEqualTo(PLAIN);
        assertThat(born.with(StorageFormat.OLDEST)).isEqualTo(PLAIN);
        assertThat(PLAIN.format()).isEqualTo(StorageFormat.OLDEST);
    }

    @Test
    void eachStepOfAConversionHasASuffixOfTheOldForm() {
        DirectoryIdentity identity = PLAIN;
        for (int number = 2; number <= Format.LATEST; number++) {
            identity =
                    identity.with(Format.after(identity.format(), 10 + number, LineEncoder.formatUpgrade(number, 1)));

            assertThat(identity.clusterId()).matches(OF_PREVIOUS_VERSION);
            assertThat(identity.format()).isEqualTo(new StorageFormat(number, 12, 10 + number));
            assertThat(identity.plain()).isEqualTo(PLAIN);
        }
        assertThat(identity.clusterId())
                .isEqualTo(
                        "a (needs a release that reads format 6, since entry 16; format 5 since entry 16; format 4 since entry 16; format 3 since entry 16; format 2 since entry 12)");
    }

    @Test
    void aSuffixOfAnOldDirectoryGivesTheIndexesOfRevisionsAndOfVersions() {
        String stored =
                "a (needs a release that reads format 6, since entry 54; format 5 since entry 45; format 4 since entry 38; format 3 since entry 29; format 2 since entry 18)";

        assertThat(new DirectoryIdentity(stored, 3).format()).isEqualTo(new StorageFormat(6, 18, 54));
    }

    @Test
    void onlyTheTagOfEntry1MakesALogNew() {
        assertThat(Format.after(StorageFormat.OLDEST, 1, Format.birth(0))).isEqualTo(StorageFormat.FROM_START);
        assertThat(Format.after(StorageFormat.OLDEST, 2, Format.birth(0))).isEqualTo(StorageFormat.OLDEST);
        assertThat(Format.after(StorageFormat.FROM_START, 1, LineEncoder.noOp(0)))
                .isEqualTo(StorageFormat.OLDEST);
        assertThat(Format.after(StorageFormat.FROM_START, 2, LineEncoder.noOp(1)))
                .isEqualTo(StorageFormat.FROM_START);
        assertThat(StorageFormat.FROM_START.truncatedFrom(1)).isEqualTo(StorageFormat.OLDEST);
        assertThat(StorageFormat.FROM_START.truncatedFrom(2)).isEqualTo(StorageFormat.FROM_START);
    }

    @Test
    void oldEntriesKeepTheirMeaningInAConvertedLog() {
        StorageFormat converted = StorageFormat.OLDEST.upgradedTo(2, 10).upgradedTo(6, 20);

        assertThat(List.of(converted.revisionAt(9, 5), converted.revisionAt(10, 5), converted.revisionAt(30, 15)))
                .containsExactly(0L, 10L, 15L);
        assertThat(converted.isLatestAt(19)).isFalse();
        assertThat(converted.isLatestAt(20)).isTrue();
        assertThat(converted.rewrittenAt(99)).isEqualTo(new StorageFormat(6, 10, 99));
        assertThat(StorageFormat.OLDEST.rewrittenAt(99)).isEqualTo(new StorageFormat(6, 99, 99));
    }
}
