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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv revert}. */
@Command(
        name = "revert",
        description = {
            "Undo the changes to a prefix or range since an earlier state.",
            "Without --yes, it only prints a preview. It undoes the writes of all clients, unless --only-deleted or"
                    + " --session selects some. Keys that another write has changed are conflicts: they are left alone"
                    + " with the rest of their transactions, and the exit code is 6. Keys with a TTL, such as locks,"
                    + " are skipped. A revert is one transaction, and is safe to repeat with the same revisions. It"
                    + " saves the keys to temporary files in TMPDIR, and prints the command that undoes it."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  kv revert app/ --to 10m",
            "  kv revert app/ --to 1203 --until 1290 --only-deleted --yes",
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

    @Mixin
    private RevertScope scope;

    @Option(names = "--each", description = "List every key. With -o json, each is one line before the summary.")
    private boolean listsEach;

    @Option(
            names = PrintedCommand.IN_PARTS,
            description = "Allow several transactions if one is too small. Readers can then see a partial revert.")
    private boolean allowsParts;

    @Option(names = "--yes", description = "Write the changes.")
    private boolean isConfirmed;

    @Override
    public Integer call() throws IOException {
        if (kv.isGiven("--session") && !scope.hasSessions()) {
            throw usageError("--session needs at least one ID");
        }
        KeyRange range = keys.range(spelling);
        TenureClient client = kv.clientForLongCommand();
        PastView earlier = resolve("--to", to, client, range);
        PastView later = resolve("--until", until, client, range);
        if (earlier.revision() > later.revision()) {
            throw new IOException("--to is revision " + earlier.revision() + ", but it must not be after "
                    + (until instanceof When.Now ? "the current revision, " : "--until, which is revision ")
                    + later.revision());
        }
        if (range.equals(KeyRange.all())) {
            kv.err()
                    .println("kv: this revert covers the whole store"
                            + (scope.hasSessions() ? ", but only the writes of the named sessions" : ""));
        }
        return revert(client, earlier, later);
    }

    /**
     * Finds the past state that an option names. A node samples its revision only once a second, so the state can be
     * older than the time that was asked for.
     */
    private PastView resolve(String option, When when, TenureClient client, KeyRange range) {
        PastView state = WhenConverter.resolve(client, when, range);
        if (when instanceof When.Time asked) {
            Instant chosen = state.time().orElseThrow();
            long earlyMillis = Duration.between(chosen, asked.instant()).toMillis();
            kv.err()
                    .println("kv: " + option + " means revision " + state.revision() + ", the state at " + chosen
                            + (earlyMillis > 0 ? ", which is " + earlyMillis + " ms before the given time" : ""));
        }
        return state;
    }

    private int revert(TenureClient client, PastView earlier, PastView later) throws IOException {
        KeyRange range = keys.range(spelling);
        String command = command(earlier.revision(), later.revision(), allowsParts);
        Progress progress = Progress.onStandardError(kv.err());
        RevertReport report = new RevertReport(kv, spelling, !isConfirmed, listsEach, progress);
        RevertWriter writer = new RevertWriter(client, report, !isConfirmed, allowsParts);
        String undoStart = command("--to " + client.currentRevision(range));
        UnaryOperator<String> undo = end -> undoStart
                + end
                + PrintedCommand.sessions(writer.sessions())
                + (writer.hasSentGroup() ? "" : " --per-key")
                + (scope.includesTtls ? " --with-ttl" : "")
                + confirmation(writer.needsParts());
        Supplier<String> advice = () -> (writer.sessions().isEmpty()
                        ? "; "
                        : "; to undo it, run:" + indented(undo.apply("")) + System.lineSeparator() + "kv: ")
                + "to finish it, run:" + indented(command);
        InterruptNotice notice = new InterruptNotice(
                kv.err(), () -> isConfirmed ? "the revert is incomplete" + advice.get() : "nothing was written");
        try (notice;
                progress;
                RevertWrites writes = new RevertWrites(temporaryDirectory());
                RevertPlan plan = new RevertPlan(client, temporaryDirectory(), range, scope, report, progress)) {
            plan.build(earlier, later, !isConfirmed, writes);
            writer.run(writes, plan, progress);
        } catch (TooLargeRevertException e) {
            kv.printError(e.getMessage());
            kv.err()
                    .println("kv: nothing was reverted; if readers may see a partial revert, run:"
                            + indented(command(earlier.revision(), later.revision(), true)));
            return ExitCode.REFUSED;
        } catch (TenureException | UnknownSessionsException | IOException e) {
            int code = printFailure(e);
            if (!writer.mayHaveWritten()) {
                kv.err().println("kv: nothing was reverted");
                return code;
            }
            kv.err()
                    .println("kv: the revert is incomplete, after at least " + RevertReport.keys(report.writes())
                            + advice.get());
            return ExitCode.UNKNOWN;
        }
        kv.recordWrite(writer.mayHaveWritten());
        String undoCommand = writer.mayHaveWritten() ? undo.apply(" --until " + client.sessionIndex()) : null;
        if (!isConfirmed && !allowsParts && writer.needsParts()) {
            kv.warn("this revert may not fit one transaction; " + PrintedCommand.IN_PARTS
                    + " lets readers see a part of it");
        }
        String again = command(earlier.revision(), later.revision(), allowsParts || writer.needsParts());
        printResult(report, earlier.revision(), later.revision(), again, undoCommand);
        return isConfirmed && report.hasConflicts() ? ExitCode.DIFFERENT : ExitCode.DONE;
    }

    private void printResult(RevertReport report, long earlier, long later, String command, String undo)
            throws IOException {
        List<String> restoreOmitted = new ArrayList<>();
        for (OmittedKeys.Period period : report.omittedPeriods()) {
            restoreOmitted.add(command(period.to, period.until, allowsParts));
        }
        report.warnOfExpiringKeys();
        if (to instanceof When.Time && report.writes() == 0) {
            kv.err()
                    .println("kv: the state at a time includes all changes that 'kv history' lists with that time;"
                            + " to undo one, use a revision from the BEFORE column as --to");
        }
        if (kv.format() == Format.JSON) {
            report.printJson(earlier, later, command, undo, restoreOmitted);
            return;
        }
        report.printText(earlier, later, scope.includesTtls, restoreOmitted);
        if (!isConfirmed && report.writes() > 0) {
            kv.out().println("nothing was written; to apply this, run:" + indented(command));
        }
        if (undo != null) {
            kv.out().flush();
            kv.err().println("kv: to undo this revert (omit --yes for a preview):" + indented(undo));
        }
    }

    private String command(long earlier, long later, boolean inParts) throws IOException {
        return command("--to " + earlier + " --until " + later + scope.words() + confirmation(inParts));
    }

    private static String confirmation(boolean inParts) {
        return (inParts ? " " + PrintedCommand.IN_PARTS : "") + " --yes";
    }

    private String command(String options) throws IOException {
        return PrintedCommand.revert(kv, keys.words(spelling), options);
    }

    private static String indented(String command) {
        return System.lineSeparator() + "  " + command;
    }

    private Path temporaryDirectory() {
        String named = kv.variable("TMPDIR");
        return FileNames.path(named == null || named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
    }

    /** Returns the exit code for a revert that has written nothing. */
    private int printFailure(Throwable failure) {
        if (failure instanceof UnknownSessionsException) {
            int code = printFailure(failure.getCause());
            kv.err().println("kv: without --session and --yes, it previews undoing the changes of all clients");
            return code;
        }
        if (failure instanceof IOException) {
            kv.err()
                    .println("kv: cannot keep temporary files in " + temporaryDirectory() + " (" + failure.getMessage()
                            + "); set TMPDIR to a writable directory with enough free space");
            return ExitCode.REFUSED;
        }
        // Strip the outcome of the single request, which would contradict the outcome of the whole command.
        kv.printError(failure.getMessage().replaceFirst("^(not done|outcome unknown): ", ""));
        if (failure instanceof InvalidRequestException) {
            return failure instanceof DeniedException ? ExitCode.DENIED : ExitCode.REFUSED;
        }
        return ExitCode.NOT_DONE;
    }
}
