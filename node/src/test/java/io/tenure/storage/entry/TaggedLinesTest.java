package io.tenure.storage.entry;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class TaggedLinesTest {
    @Test
    void everyKindOfChangeCountsOnce() {
        byte[] line = "TXN KEEP a 15000 SET DEL KEEP UNTIL 9 KEEP b 1000 DEL SET EXPIRE c 7 3\n"
                .getBytes(StandardCharsets.US_ASCII);
        byte[] tag = new byte[TaggedLines.TAG_BYTES];
        TaggedLines.putTag(tag, 0, line.length, Entry.MANY_KEYS, 0, 0);

        assertThat(new TaggedLines(3, line, 0, tag, 0).changeCount(0)).isEqualTo(5);
    }
}
