package io.tenure.cli.migration;

import static io.tenure.cli.common.TransferFailure.reason;

import io.tenure.cli.common.AtOption;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.TransferFailure;
import io.tenure.cli.directory.DirectoryExport;
import io.tenure.cli.directory.ExportOptions;
import io.tenure.cli.keys.RangeOptions;
import io.tenure.cli.keys.Spelling;
import io.tenure.cli.terminal.InterruptNotice;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kv export}: its options, reports and exit codes. */
@Command(
        name = "export",
        description = {
            "Print keys as JSON lines, or write them to a directory.",
            "Each line is an object with key, value and, if the key expires, ttlMillis. Bytes that are not UTF-8 are"
                    + " in keyBase64 or valueBase64. All keys are from one revision. If an export fails or is killed,"
                    + " 'kv import' refuses its output.",
            "With --dir, each key of PREFIX becomes a file, and all files switch to a new revision at once. The exit"
                    + " code is 1 if a key cannot be a file, or if the check or COMMAND fails."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  kv export > all.jsonl",
            "  kv export --at 1h > earlier.jsonl",
            "  kv export user/ | gzip > users.jsonl.gz",
            "  kv export --cluster old:7200 | kv import --cluster new:7200 -",
            "  kv export app/ --dir /etc/app --follow -- nginx -s reload"
        })
public final class ExportCommand extends Subcommand {
    private static final String INCOMPLETE = "the export is incomplete: ";

    @Mixin
    private RangeOptions keys;

    @Mixin
    private AtOption at;

    @Mixin
    private ExportOptions files;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "With --dir, after --: a command to run, without a shell, when files have changed.")
    private List<String> command = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        KeyRange range = keys.range(new Spelling());
        if (!command.isEmpty() && (files.directory == null || !followsDashes(command))) {
            throw usageError("unexpected argument '" + command.get(0)
                    + "'; to run a command, write: kv export PREFIX --dir DIR -- COMMAND");
        }
        files.prepare(this, !command.isEmpty());
        return files.directory == null ? printLines(range) : writeFiles();
    }

    private int writeFiles() throws IOException {
        String prefix = keys.prefix();
        if (prefix == null || !(prefix.isEmpty() || prefix.endsWith("/")) || files.directory.isEmpty()) {
            throw usageError("name a prefix that ends in / and a directory, as in: kv export app/ --dir /etc/app");
        }
        if (at.isGiven()) {
            throw usageError("--at cannot be combined with --dir; to go back to an earlier state, use 'kv revert'");
        }
        if (kv.isInShell() && (files.follows || !command.isEmpty())) {
            throw usageError("--follow and a command are not available in the shell");
        }
        if (!FileSystems.getDefault().supportedFileAttributeViews().contains("unix")) {
            throw usageError("--dir needs the links and permissions of a Unix file system");
        }
        files.checkReportPrefix(this, prefix);
        return new DirectoryExport(kv, prefix, files).run(command.isEmpty() ? null : files.findCommand(command));
    }

    private int printLines(KeyRange range) throws IOException {
        Exporter exporter = new Exporter(kv.out());
        boolean hasFailed = true;
        InterruptNotice notice = new InterruptNotice(kv.err(), "the export is incomplete");
        try (notice;
                Progress progress = Progress.ofExport(kv.err())) {
            TenureClient client = kv.clientForLongCommand();
            if (at.isGiven()) {
                exporter.run(at.resolve(client, range, kv.err(), progress), range, progress);
            } else {
                exporter.run(client, range, progress);
            }
            hasFailed = false;
        } catch (TenureException e) {
            kv.printError(INCOMPLETE + reason(e));
            return TransferFailure.exitCode(e);
        } finally {
            exporter.finish(hasFailed);
        }
        if (kv.out().isWritable()) {
            return exporter.exported() > 0 ? ExitCode.DONE : reportNoKeys();
        }
        // Unlike for kv scan, a closed pipe is an error, so that a script does not mistake a partial export for a
        // complete one.
        String reason = kv.out().failure().map(IOException::getMessage).orElse("the reader closed the pipe");
        kv.err().println("kv: " + INCOMPLETE + "the output could not be written: " + reason);
        return ExitCode.NOT_DONE;
    }

    private int reportNoKeys() {
        String prefix = keys.prefix();
        if (prefix != null && prefix.matches("(?i).*\\.(jsonl?|ndjson|txt|gz)")) {
            kv.err()
                    .println("kv: nothing was exported, because no key has the prefix '" + prefix
                            + "'; to write to a file, run: kv export > " + prefix);
            return ExitCode.REFUSED;
        }
        kv.err()
                .println("kv: the export is empty, because "
                        + (prefix == null ? "no key was found" : "no key has the prefix '" + prefix + "'"));
        return ExitCode.DONE;
    }
}
