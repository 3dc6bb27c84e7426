package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.server.TenureNode;
import java.io.PrintWriter;
import java.io.StringWriter;

/** The result of running the {@code tenure} command in this process. The output includes standard error. */
public record TenureRun(int exitCode, String output) {
    static TenureRun of(String... words) {
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text, true);
        int exitCode = Main.commandLine(TenureNode::start)
                .setOut(writer)
                .setErr(writer)
                .execute(words);
        return new TenureRun(exitCode, text.toString());
    }

    /** Runs a command that must succeed, and returns its output. */
    public static String succeed(String... words) {
        TenureRun run = of(words);
        assertThat(run.exitCode).as(run.output).isZero();
        return run.output;
    }
}
