package io.tenure.bench.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MergedLogTest {
    private final MergedLog merged = new MergedLog();

    @Test
    void aSnapshotMayHaveBase64ForAValueThatWasLoggedWithEscapes() {
        List<String> log = List.of("FORMAT 2 1", "SET k \\xff\\s\\\\é\\u0000 1");
        assertThat(new SnapshotText(2, Map.of("k", "\\b/yBcw6kA"), 1, Map.of("k", 2L)).difference(log))
                .isNull();
        assertThat(new SnapshotText(2, Map.of("k", "\\b/yBcw6kB"), 1, Map.of("k", 2L)).difference(log))
                .contains("instead of");
    }

    @Test
    void aLeaseIsNeitherAKeyNorAValue() {
        List<String> log = List.of(
                "FORMAT 2 1",
                "FORMAT 6 1",
                "SET a 1 LEASE 0000000000000007 15000 1",
                "TXN SET b LEASE LEASE 0000000000000007 15000 DEL c 1");
        assertThat(log).allMatch(line -> LogLine.parse(line).isPresent());
        assertThat(new SnapshotText(4, Map.of("a", "1", "b", "LEASE"), 1, Map.of("a", 3L, "b", 4L)).difference(log))
                .isNull();
    }

    @Test
    void matchingOverlapsAreMerged() {
        merged.add("node 0", 3, List.of("c", "d"));
        merged.add("node 1", 2, List.of("b", "c"));
        merged.addArchived(1, List.of("a", "?", "?", "?"));
        merged.fillGaps();
        assertThat(merged.problems()).isEmpty();
        assertThat(merged.text().text()).isEqualTo("a\nb\nc\nd\n");
    }

    @Test
    void aConflictBetweenNodesIsReported() {
        merged.add("node 0", 1, List.of("a", "b"));
        merged.add("node 1", 2, List.of("x"));
        assertThat(merged.problems()).containsExactly("entry 2 is \"b\" at node 0 and \"x\" at node 1");
    }

    @Test
    void archivedSegmentsFillGapsByMajority() {
        merged.add("node 0", 3, List.of("c"));
        merged.addArchived(1, List.of("a", "b"));
        merged.addArchived(1, List.of("a", "damaged"));
        merged.addArchived(1, List.of("x", "b"));
        merged.fillGaps();
        assertThat(merged.problems()).isEmpty();
        assertThat(merged.text().lines()).containsExactly("a", "b", "c");
    }

    @Test
    void aTieBetweenArchivedSegmentsIsReported() {
        merged.addArchived(1, List.of("a"));
        merged.addArchived(1, List.of("b"));
        merged.fillGaps();
        assertThat(merged.problems()).containsExactly("archived segments disagree on entry 1: [a, b]");
    }

    @Test
    void missingEntriesAreReported() {
        merged.add("node 0", 1, List.of("a"));
        merged.add("node 0", 4, List.of("d"));
        assertThat(merged.problems()).containsExactly("entry 2 and 1 others are in no file");
    }

    @Test
    void aSnapshotMustMatchTheReplayedLog() {
        List<String> log = List.of("NO-OP 0", "SET a 1 0", "SET b 2 0", "SET a 3 1");
        assertThat(new SnapshotText(3, Map.of("a", "1", "b", "2"), 0, Map.of()).difference(log))
                .isNull();
        assertThat(new SnapshotText(4, Map.of("a", "1", "b", "2"), 0, Map.of()).difference(log))
                .isEqualTo("a is 1 instead of 3 at entry 4");
        assertThat(new SnapshotText(2, new TreeMap<>(Map.of("a", "1", "b", "2")), 0, Map.of()).difference(log))
                .isEqualTo("it contains [b], which the log does not have at entry 2");
        assertThat(new SnapshotText(5, Map.of(), 0, Map.of()).difference(log))
                .isEqualTo("it ends at entry 5, and the log has 4");
    }

    @Test
    void aClusterThatLogsNoUpgradeHasRevisionsFromItsFirstEntry() {
        List<String> log = List.of("NO-OP 0", "SET a 1 0");
        assertThat(new SnapshotText(2, Map.of("a", "1"), 1, Map.of("a", 2L)).difference(log))
                .isNull();
        assertThat(new SnapshotText(2, Map.of("a", "1"), 1, Map.of("a", 1L)).difference(log))
                .isEqualTo("a has revision 1 instead of 2 at entry 2");
    }

    @Test
    void snapshotRevisionsAreCheckedAfterTheFormatUpgrade(@TempDir Path folder) throws IOException {
        Files.writeString(
                folder.resolve("snapshot.txt"),
                "tenure-snapshot 2\nswitchIndex 3\nlast 4 0\nSET a 1 3\nSET c 2 UNTIL 9 4\n");
        SnapshotText snapshot = SnapshotText.read(folder);
        assertThat(snapshot.difference(List.of("SET a 1 0", "SET b 1 0", "FORMAT 2 0", "TXN DEL b SET c 2 UNTIL 9 0")))
                .isNull();
        assertThat(snapshot.difference(List.of("SET a 1 0", "SET c 2 0", "FORMAT 2 0", "EXPIRE c 9 0")))
                .isEqualTo("c has revision 4 instead of 3 at entry 4");
        assertThat(snapshot.difference(List.of("SET a 1 0", "FORMAT 2 0", "NO-OP 0", "SET c 2 UNTIL 9 0")))
                .isEqualTo("its format upgrade is entry 3 instead of 2");
    }
}
