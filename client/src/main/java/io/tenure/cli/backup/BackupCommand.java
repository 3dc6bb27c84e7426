package io.tenure.cli.backup;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.terminal.InterruptNotice;
import io.tenure.cli.terminal.Progress;
import io.tenure.command.FileNames;
import io.tenure.command.InputFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Save a consistent copy of all keys to a file.",
            "The cluster keeps serving. The backup includes every write that was acknowledged before the command began. An existing"
                    + " FILE is replaced only by a complete and verified backup. 'tenure restore' creates a new cluster from it."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv backup tenure.backup", "  kv backup - | gzip > tenure.backup.gz"})
public final class BackupCommand extends Subcommand {
    @Parameters(
            paramLabel = "FILE",
            description = "The file to write, which only its owner can read, or - for standard output.")
    private String file;

    @Override
    public Integer call() throws IOException {
        try (BackupTarget output = open()) {
            Backup.Taken taken;
            InterruptNotice notice = new InterruptNotice(kv.err(), "no backup was saved");
            try (notice;
                    Progress progress = Progress.onStandardError(kv.err())) {
                taken = new Backup(kv.client(), output, progress, Backup.STALL_MAX).take();
                output.commit();
            } catch (IOException e) {
                kv.printError("no backup was saved: " + e.getMessage());
                return e instanceof Backup.Denied ? ExitCode.DENIED : ExitCode.NOT_DONE;
            } catch (UncheckedIOException e) {
                kv.err()
                        .println("kv: no backup was saved: cannot write to " + name() + ": "
                                + e.getCause().getMessage());
                return ExitCode.NOT_DONE;
            }
            kv.recordWrite(true);
            print(taken, taken.contents());
            return ExitCode.DONE;
        }
    }

    private BackupTarget open() throws IOException {
        if (!isStandardOutput()) {
            Path path = FileNames.path(file);
            return InputFile.isPipe(path) ? new BackupStream(Files.newOutputStream(path)) : new BackupOutput(file);
        }
        if (kv.isInShell()) {
            throw usageError(
                    "'backup -' is not available in the shell, whose other output would corrupt it; name a file");
        }
        if (Progress.isOutputTerminal()) {
            throw usageError("standard output is a terminal; redirect it, or name a file");
        }
        return new BackupStream(kv.out().bytes());
    }

    private boolean isStandardOutput() {
        return List.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1").contains(file);
    }

    private String name() {
        return isStandardOutput() ? "standard output" : file;
    }

    private void print(Backup.Taken taken, BackupOutput.Contents contents) {
        PrintWriter out = isStandardOutput() ? kv.err() : kv.out();
        if (kv.format() == Format.TEXT) {
            out.println("saved " + contents.keys() + " keys of cluster " + taken.clusterId() + " at index "
                    + contents.index() + " to " + name() + " (" + contents.bytes() + " bytes, from node "
                    + taken.node() + ")");
            return;
        }
        Answers.printJson(out, json -> {
            json.writeStringField("outcome", "done");
            json.writeStringField("file", file);
            json.writeStringField("cluster", taken.clusterId());
            json.writeNumberField("node", taken.node());
            json.writeNumberField("index", contents.index());
            json.writeNumberField("keys", contents.keys());
            json.writeNumberField("bytes", contents.bytes());
        });
    }
}
