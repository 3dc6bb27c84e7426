package io.tenure.replica.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Repository;
import io.tenure.raft.Entry;
import io.tenure.raft.Event;
import io.tenure.raft.Event.Kind;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.TaggedLines;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** External scripts match the lines of dump.txt word for word. The tests format them as node 1. */
final class DumpStatementsTest {
    private static final DumpStatements STATEMENTS = new DumpStatements(1, true);

    @Test
    void eventsHaveTheirExactWording() {
        Map<Kind, String> expected = new EnumMap<>(Map.of(
                Kind.HEARTBEAT, "Leader 1 sending heartbeat & Renewing Lease",
                Kind.LEASE_RENEWAL_FAILED, "Leader 1 lease renewal failed. Stepping Down.",
                Kind.WAITING_FOR_OLD_LEASE, "New Leader waiting for Old Leader Lease to timeout.",
                Kind.ELECTION_TIMEOUT, "Node 1 election timer timed out, Starting election.",
                Kind.BECAME_LEADER, "Node 1 became the leader for term 7",
                Kind.STEPPING_DOWN, "1 Stepping down"));
        expected.put(Kind.APPEND_ACCEPTED, "Node 1 accepted AppendEntries RPC from 2.");
        expected.put(Kind.APPEND_REJECTED, "Node 1 rejected AppendEntries RPC from 2.");
        expected.put(Kind.VOTE_GRANTED, "Vote granted for Node 2 in term 7.");
        expected.put(Kind.VOTE_DENIED, "Vote denied for Node 2 in term 7.");

        assertThat(expected.keySet())
                .containsExactlyElementsOf(
                        Stream.of(Kind.values()).filter(Kind::isStatement).toList());
        List<Kind> aboutAnother =
                List.of(Kind.APPEND_ACCEPTED, Kind.APPEND_REJECTED, Kind.VOTE_GRANTED, Kind.VOTE_DENIED);
        expected.forEach((kind, statement) -> assertThat(
                        STATEMENTS.of(new Event(kind, aboutAnother.contains(kind) ? 2 : 1, 7)))
                .isEqualTo(statement));
    }

    @Test
    void theManualListsEveryStatement() {
        Entry entry = LineEncoder.set("x", "6", 5, 1, 12);
        Stream<String> events =
                Stream.of(Kind.values()).filter(Kind::isStatement).map(kind -> STATEMENTS.of(new Event(kind, 1, 7)));
        Stream<String> others = Stream.of(
                STATEMENTS.rpcFailed(1),
                new String(STATEMENTS.received("SET", "x", "6"), StandardCharsets.UTF_8),
                committed(entry, true),
                committed(entry, false),
                DumpStatements.leftOut(2, 3, 4));

        assertThat(Repository.read("docs/getting-started.md"))
                .contains(Stream.concat(events, others)
                        .map(statement ->
                                "`" + statement.replace("SET x 6", "OP").replaceAll("\\d+", "N") + "`")
                        .toList());
    }

    @Test
    void failedRpcNamesThePeer() {
        assertThat(STATEMENTS.rpcFailed(2)).isEqualTo("Error occurred while sending RPC to Node 2.");
    }

    @Test
    void aRequestStatementShowsTheOperation() {
        assertThat(STATEMENTS.received("SET", "x", "6"))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Node 1 (leader) received an SET x 6 request.");
        assertThat(STATEMENTS.received("GET", "x", null))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Node 1 (leader) received an GET x request.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SET k secret                            | SET k <omitted>
            SET SET secret UNTIL 5                  | SET SET <omitted> UNTIL 5
            TXN DEL SET SET k secret EXPIRE SET 7 SET DEL SET | TXN DEL SET SET k <omitted> EXPIRE SET 7 SET DEL <omitted>
            TXN SET a UNTIL UNTIL 9 SET UNTIL secret | TXN SET a <omitted> UNTIL 9 SET UNTIL <omitted>
            NO-OP                                   | NO-OP
            """)
    void valuesCanBeOmitted(String line, String shown) {
        assertThat(format(new DumpStatements(1, false), line))
                .isEqualTo("Node 1 committed the entry " + shown + " to the state machine");
    }

    @Test
    void noPartOfALongValueOrOfARequestedValueIsShown() {
        DumpStatements statements = new DumpStatements(1, false);
        assertThat(format(statements, "SET k " + "secret".repeat(5000)))
                .contains("SET k <omitted>...")
                .doesNotContain("secret");
        assertThat(statements.received("SET", "k", "secret"))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Node 1 (leader) received an SET k <omitted> request.");
    }

    @Test
    void tokenHashesAreNeverShown() {
        assertThat(format(STATEMENTS, "USER alice number=1 version=1 read=app/ token=abcd token=ef01"))
                .contains("USER alice number=1 version=1 read=app/ token=<omitted> token=<omitted> to the");
    }

    private static String format(DumpStatements statements, String operation) {
        byte[] line = (operation + " 3\n").getBytes(StandardCharsets.UTF_8);
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = statements.committed(
                TaggedLines.one(3, 0, 0, 0, line, 0, line.length), false, DumpStatements.OPERATION_BYTES_MAX, buffer);
        return buffer.getStringWithoutLengthUtf8(0, length);
    }

    /** Only the leader's statement contains "(leader)". */
    @Test
    void theCommitStatementDependsOnTheRole() {
        Entry set = LineEncoder.set("x", "6", 5, 1, 12);
        Entry noOp = LineEncoder.noOp(12);

        assertThat(committed(set, true)).isEqualTo("Node 1 (leader) committed the entry SET x 6 to the state machine.");
        assertThat(committed(set, false)).isEqualTo("Node 1 committed the entry SET x 6 to the state machine");
        assertThat(committed(noOp, true)).isEqualTo("Node 1 (leader) committed the entry NO-OP to the state machine.");
    }

    @Test
    void operationsAreWrittenAsInTheLog() {
        Entry set = LineEncoder.set("a b", "", 5, 1, 0);

        assertThat(committed(set, false)).isEqualTo("Node 1 committed the entry SET a\\sb \\e to the state machine");
        assertThat(STATEMENTS.received("SET", "a b", ""))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Node 1 (leader) received an SET a\\sb \\e request.");
        assertThat(STATEMENTS.received("GET", "a\nb", null))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Node 1 (leader) received an GET a\\nb request.");
    }

    @Test
    void longOperationsAreTruncatedBetweenCharacters() {
        int room = DumpStatements.OPERATION_BYTES_MAX - "SET x ".length();
        String fits = "y".repeat(room);
        String tooLong = "y".repeat(room - 2) + "\u00e9\u00e9";
        String muchTooLong = "\ud83d\ude00".repeat(500_000);

        assertThat(committed(LineEncoder.set("x", fits, 5, 1, 0), false))
                .isEqualTo("Node 1 committed the entry SET x " + fits + " to the state machine");
        String cut = "SET x " + "y".repeat(room - 2) + "\u00e9...";
        assertThat(committed(LineEncoder.set("x", tooLong, 5, 1, 0), false))
                .isEqualTo("Node 1 committed the entry " + cut + " to the state machine");
        assertThat(STATEMENTS.received("SET", "x", tooLong))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Node 1 (leader) received an " + cut + " request.");
        String emoji = "SET x " + "\ud83d\ude00".repeat(room / 4) + "...";
        assertThat(STATEMENTS.received("SET", "x", muchTooLong))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Node 1 (leader) received an " + emoji + " request.");
        assertThat(STATEMENTS.received("GET", "x" + muchTooLong, null))
                .asString(StandardCharsets.UTF_8)
                .hasSizeLessThan(8300);
    }

    @Test
    void leftOutStatementsAreCounted() {
        assertThat(DumpStatements.leftOut(1234, 17, 1250)).isEqualTo("... 1234 more statements, entries 17 to 1250");
        assertThat(DumpStatements.leftOut(1, 17, 17)).isEqualTo("... 1 more statement, entry 17");
        assertThat(DumpStatements.leftOut(2, Long.MAX_VALUE, Long.MIN_VALUE)).isEqualTo("... 2 more statements");
    }

    private static String committed(Entry entry, boolean leader) {
        MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        return buffer.getStringWithoutLengthUtf8(
                0, STATEMENTS.committed(entry, leader, DumpStatements.OPERATION_BYTES_MAX, buffer));
    }
}
