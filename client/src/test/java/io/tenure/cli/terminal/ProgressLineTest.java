package io.tenure.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The progress line of {@code kv export} and {@code kv import}. */
class ProgressLineTest {
    private static String printed(boolean isTerminal) {
        StringWriter err = new StringWriter();
        AtomicLong nanos = new AtomicLong();
        try (Progress progress = new Progress(new PrintWriter(err), () -> isTerminal, nanos::get)) {
            progress.show("imported", 1, 4000);
            nanos.addAndGet(1_000_000_000);
            progress.show("imported", 1000, 4000);
            progress.show("imported", 1001, 4000);
        }
        return err.toString();
    }

    @Test
    void aTerminalGetsOccasionalUpdatesOfALineThatIsErasedAtTheEnd() {
        String line = "imported 1,000 of 4,000 keys (25%)";
        assertThat(printed(true)).isEqualTo("\r" + line + "\r" + " ".repeat(line.length()) + "\r");
    }

    @Test
    void noProgressIsPrintedWithoutATerminal() {
        assertThat(printed(false)).isEmpty();
    }
}
