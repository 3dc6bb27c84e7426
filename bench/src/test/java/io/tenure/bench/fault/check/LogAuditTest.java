package io.tenure.bench.fault.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.LogText;
import io.tenure.history.History;
import io.tenure.history.Operation;
import org.junit.jupiter.api.Test;

final class LogAuditTest {
    private static final Operation DONE = Operation.write("c1", "k1", "c1-1", 1, 2);
    private static final Operation REFUSED = Operation.failedWrite("c1", "k1", "c1-2", 3, 4);
    private static final Operation UNKNOWN = Operation.unknownWrite("c1", "k2", "c1-3", 5);

    @Test
    void aLogThatMatchesTheHistoryPasses() {
        assertThat(LogAudit.of(
                        History.of(DONE, REFUSED, UNKNOWN), log("NO-OP 0", "SET k1 c1-1 0", "NO-OP 2"), key -> false))
                .isEmpty();
        assertThat(LogAudit.of(History.of(DONE, UNKNOWN), log("SET k2 c1-3 1", "SET k1 c1-1 1"), key -> false))
                .isEmpty();
    }

    @Test
    void aMissingAcknowledgedWriteIsReported() {
        assertThat(LogAudit.of(History.of(DONE), log("NO-OP 0"), key -> false))
                .containsExactly("c1's write of c1-1 [1, 2] was acknowledged and is not in the log");
    }

    @Test
    void aWriteLoggedTwiceIsReported() {
        assertThat(LogAudit.of(History.of(UNKNOWN), log("SET k2 c1-3 0", "NO-OP 1", "SET k2 c1-3 1"), key -> false))
                .containsExactly("c1's write of c1-3 [5, never, UNKNOWN] took effect 2 times, lines [1, 3]");
    }

    @Test
    void aRefusedWriteInTheLogIsReported() {
        assertThat(LogAudit.of(History.of(REFUSED), log("SET k1 c1-2 0"), key -> false))
                .containsExactly("c1's write of c1-2 [3, 4, FAIL] was reported as not done, but is in line 1");
    }

    @Test
    void aWriteThatNoClientSentIsReported() {
        assertThat(LogAudit.of(History.of(DONE), log("SET k1 c1-1 0", "SET k1 c9-9 0"), key -> false))
                .containsExactly("line 2 contains SET k1 c9-9, which no client wrote");
        assertThat(LogAudit.of(History.of(DONE), log("SET k2 c1-1 0", "SET k1 c1-1 0"), key -> false))
                .as("under another key")
                .containsExactly("line 1 contains SET k2 c1-1, which no client wrote");
    }

    @Test
    void aDecreasingTermIsReported() {
        assertThat(LogAudit.of(History.of(), log("NO-OP 3", "NO-OP 2"), key -> false))
                .containsExactly("line 2 has term 2 after term 3");
    }

    @Test
    void malformedLinesAreReported() {
        assertThat(LogAudit.of(History.of(), log("NO-OP 3", "SET a 3", "DEL b 3", "FORMAT 2 3"), key -> false))
                .containsExactly(
                        "line 2 is neither a write nor a NO-OP: SET a 3",
                        "line 3 is neither a write nor a NO-OP: DEL b 3");
    }

    @Test
    void transactionsAndDeletesAreChecked() {
        LogText log = log(
                "NO-OP 0",
                "TXN SET x UNTIL UNTIL 9 DEL x SET k1 c1-1 0",
                "EXPIRE x 0 0",
                "DEL k1 0",
                "TXN SET x 0",
                "DEL x DEL x 0");
        assertThat(LogAudit.of(History.of(DONE), log, "x"::equals))
                .containsExactly(
                        "line 4 contains DEL k1, which no client wrote",
                        "line 5 is neither a write nor a NO-OP: TXN SET x 0",
                        "line 6 is neither a write nor a NO-OP: DEL x DEL x 0");
    }

    @Test
    void atMostTwentyViolationsAreListed() {
        String[] lines = new String[100];
        for (int i = 0; i < lines.length; i++) {
            lines[i] = "SET k x" + i + " 0";
        }
        assertThat(LogAudit.of(History.of(), log(lines), key -> false))
                .hasSize(21)
                .endsWith("and 80 more");
    }

    private static LogText log(String... lines) {
        return new LogText(String.join("\n", lines) + "\n");
    }
}
