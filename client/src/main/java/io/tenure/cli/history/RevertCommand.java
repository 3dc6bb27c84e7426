package io.tenure.cli.history;

import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.PrintedCommand;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.WhenConverter;
import io.tenure.cli.keys.RangeOptions;
import io.tenure.cli.keys.Spelling;
import io.tenure.cli.terminal.InterruptNotice;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.PastView;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.command.FileNames;
import io.tenure.protocol.When;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv revert}. */
@Command(
        name = "revert",
        description = {
            "Undo the changes to a prefix or range since an earlier state.",
            "Without --yes, it only prints a preview. Keys that have changed after --until are conflicts: they are left"
                    + " alone, and the exit code is 6. Keys with a TTL, such as locks, are skipped. A revert is not atomic,"
                    + " but it is safe to repeat with the same revisions. It saves the keys to temporary files in TMPDIR."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  kv revert app/ --to 10m",
            "  kv revert app/ --to 1203 --until 1290 --yes",
            "  kv revert --key app/limit --to 2026-03-01T14:30:00Z"
        })
public final class RevertCommand extends Subcommand {
    @Mixin
    private RangeOptions keys;

    @Mixin
    private Spelling spelling;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "WHEN",
            converter = WhenConverter.class,
            description = "The state to go back to: " + When.FORMS + ".")
    private When to;

    @Option(
            names = "--until",
            paramLabel = "WHEN",
            converter = WhenConverter.class,
            description = "Undo only the changes up to this state (default: now).")
    private When until = new When.Now();

    @Option(
            names = "--with-ttl",
            description = "Also re-create absent keys that had a TTL, with the time that they had left.")
    private boolean recreatesTtls;

    @Option(names = "--each", description = "List every key. With -o json, each is one line before the summary.")
    private boolean listsEach;

    @Option(names = "--yes", description = "Write the changes.")
    private boolean isConfirmed;

    @Override
    public Integer call() throws IOException {
        KeyRange range = keys.range(spelling);
        TenureClient client = kv.clientForLongCommand();
        PastView earlier = WhenConverter.resolve(client, to, range);
        PastView later = WhenConverter.resolve(client, until, range);
        if (earlier.revision() > later.revision()) {
            throw new IOException("--to is revision " + earlier.revision() + ", but it must not be after "
                    + (until instanceof When.Now ? "the current revision, " : "--until, which is revision ")
                    + later.revision());
        }
        String command = PrintedCommand.revert(
                kv,
                keys.words(spelling),
                "--to " + earlier.revision() + " --until " + later.revision() + (recreatesTtls ? " --with-ttl" : "")
                        + " --yes");
        Progress progress = Progress.onStandardError(kv.err());
        RevertReport report = new RevertReport(kv, spelling, !isConfirmed, listsEach, progress);
        RevertWriter writer = new RevertWriter(client, report, !isConfirmed);
        String advice = "; to finish it, run:" + System.lineSeparator() + "  " + command;
        InterruptNotice notice = new InterruptNotice(
                kv.err(), isConfirmed ? "the revert is incomplete" + advice : "nothing was written");
        try (notice;
                progress;
                RevertPlan plan = new RevertPlan(temporaryDirectory(), range, recreatesTtls, report)) {
            plan.compare(earlier, later, progress);
            plan.findRevisions(client, later.revision(), !isConfirmed);
            writer.run(plan, progress);
        } catch (TenureException | IOException e) {
            int code = printFailure(e);
            kv.err()
                    .println(
                            writer.mayHaveWritten()
                                    ? "kv: the revert is incomplete, after at least "
                                            + RevertReport.keys(report.writes()) + advice
                                    : "kv: nothing was reverted");
            return writer.mayHaveWritten() ? ExitCode.UNKNOWN : code;
        }
        kv.recordWrite(writer.mayHaveWritten());
        if (kv.format() == Format.JSON) {
            report.printJson(earlier.revision(), later.revision(), command);
        } else {
            report.printText(earlier.revision(), later.revision(), recreatesTtls);
            if (!isConfirmed && report.writes() > 0) {
                kv.out().println("nothing was written; to apply this, run:");
                kv.out().println("  " + command);
            }
        }
        return isConfirmed && report.count(RevertReport.Action.CONFLICT) > 0 ? ExitCode.DIFFERENT : ExitCode.DONE;
    }

    private Path temporaryDirectory() {
        String named = kv.variable("TMPDIR");
        return FileNames.path(named == null || named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
    }

    /** Returns the exit code for a revert that has written nothing. */
    private int printFailure(Exception failure) {
        if (failure instanceof IOException) {
            kv.err()
                    .println("kv: cannot keep temporary files in " + temporaryDirectory() + " (" + failure.getMessage()
                            + "); set TMPDIR to a writable directory with enough free space");
            return ExitCode.REFUSED;
        }
        // The outcome of one request would contradict that of the whole command.
        kv.printError(failure.getMessage().replaceFirst("^(not done|outcome unknown): ", ""));
        if (failure instanceof InvalidRequestException) {
            return failure instanceof DeniedException ? ExitCode.DENIED : ExitCode.REFUSED;
        }
        return ExitCode.NOT_DONE;
    }
}
