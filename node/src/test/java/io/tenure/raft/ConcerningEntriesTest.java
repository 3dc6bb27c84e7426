package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.PrefixText;
import io.tenure.storage.entry.TaggedLines;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConcerningEntriesTest {
    private final RaftLog log = new RaftLog();
    private final ConcerningEntries concerning = new ConcerningEntries(log, PrefixText.parse(List.of("config/")));

    @Test
    void transactionsBeyondTheParsingBudgetAreAssumedToMatchTheReadLeasePrefixes() {
        appendTransaction("other", 200 << 10);
        appendTransaction("other", 100 << 10);
        appendTransaction("other", 1);
        appendTransaction("config/a", 1);
        log.append(Lines.set("other", "v".repeat(300 << 10), 1));
        assertThat(concerning.after(0)).containsExactly(2L, 4L);

        appendTransaction("other", 200 << 10);
        assertThat(concerning.after(2)).containsExactly(4L);
    }

    private void appendTransaction(String secondKey, int valueBytes) {
        byte[] line =
                ("TXN SET a " + "v".repeat(valueBytes) + " DEL " + secondKey + " 1\n").getBytes(StandardCharsets.UTF_8);
        log.append(TaggedLines.one(1, Entry.MANY_KEYS, Entry.NO_SESSION, 0, line, 0, line.length));
    }
}
