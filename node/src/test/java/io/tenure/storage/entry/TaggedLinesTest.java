package io.tenure.storage.entry;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.raft.lease.KeyPrefixes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TaggedLinesTest {
    @Test
    void everyKindOfChangeCountsOnce() {
        byte[] line = "TXN KEEP a 15000 SET DEL KEEP UNTIL 9 KEEP b 1000 DEL SET EXPIRE c 7 3\n"
                .getBytes(StandardCharsets.US_ASCII);
        byte[] tag = new byte[TaggedLines.TAG_BYTES];
        TaggedLines.putTag(tag, 0, line.length, Entry.MANY_KEYS, 0, 0);

        assertThat(new TaggedLines(3, line, 0, tag, 0).changeCount(0)).isEqualTo(5);
    }

    /** The ID of a lease may begin with a letter or a digit, and must pass neither for a key nor for the term. */
    @ParameterizedTest
    @ValueSource(strings = {"7101fb9ad9cfbdd6", "d101fb9ad9cfbdd6"})
    void theChangesAfterALeaseAreFound(String lease) {
        byte[] line = ("TXN SET a 1 LEASE " + lease + " 15000 SET config/b 2 3\n").getBytes(StandardCharsets.US_ASCII);
        byte[] tag = new byte[TaggedLines.TAG_BYTES];
        TaggedLines.putTag(tag, 0, line.length, Entry.MANY_KEYS, 0, 0);
        TaggedLines lines = new TaggedLines(3, line, 0, tag, 0);

        assertThat(lines.changeCount(0)).isEqualTo(2);
        assertThat(lines.changesKeyUnder(0, prefix("config/"))).isTrue();
        assertThat(lines.changesKeyUnder(0, prefix(lease))).isFalse();
    }

    private static KeyPrefixes prefix(String text) {
        return KeyPrefixes.of(List.of(text.getBytes(StandardCharsets.US_ASCII)));
    }
}
