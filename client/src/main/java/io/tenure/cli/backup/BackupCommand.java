package io.tenure.cli.backup;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.terminal.InterruptNotice;
import io.tenure.cli.terminal.Progress;
import io.tenure.command.FileNames;
import io.tenure.command.InputFile;
import io.tenure.protocol.SnapshotCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Save a consistent copy of all keys to a file.",
            "The cluster keeps serving. The backup includes every write that was acknowledged before the command began. An existing"
                    + " FILE is replaced only by a complete and verified backup, and is kept as FILE.previous until the next one. It is kept for good as FILE.kept-N if it has a higher index or term, another founding ID, or"
                    + " another clusterId. 'tenure restore' creates a new cluster from it."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  kv backup tenure.backup",
            "  kv backup - | gzip > tenure.backup.gz",
            "  kv backup --dir backups --keep 7"
        })
public final class BackupCommand extends Subcommand {
    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The file to write, which only its owner can read, or - for standard output.")
    private String file;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Instead of FILE: write CLUSTER-TIME.backup into this existing directory.")
    private String directory;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description = "With --dir: then delete all but the newest N backups of this cluster (default: keep all).")
    private Integer keep;

    @Override
    public Integer call() throws IOException {
        if ((file == null) == (directory == null) || "".equals(directory)) {
            throw usageError("name either a FILE or a directory, as in: kv backup --dir backups --keep 7");
        }
        if (keep != null && (directory == null || keep < 1)) {
            throw usageError("--keep requires --dir, and must be at least 1");
        }
        if (directory != null) {
            return saveInDirectory();
        }
        try (BackupTarget output = open()) {
            return save(output, taken -> print(taken, file));
        }
    }

    private int saveInDirectory() throws IOException {
        BackupDirectory backups = new BackupDirectory(FileNames.path(directory).toAbsolutePath(), this::warn);
        try (BackupOutput output = new BackupOutput(backups.path(), backups::fileFor, false, this::warn)) {
            backups.deleteAbandoned();
            return save(output, taken -> {
                print(taken, output.saved().file().toUri().getPath());
                try {
                    backups.retain(output.saved(), keep == null ? BackupDirectory.KEEP_ALL : keep);
                } catch (IOException e) {
                    warn("the backup was saved, but older ones could not be deleted: " + e.getMessage());
                }
            });
        }
    }

    private int save(BackupTarget output, Consumer<Backup.Taken> onSaved) {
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
                    .println("kv: no backup was saved: cannot write to " + name(file == null ? directory : file) + ": "
                            + e.getCause().getMessage());
            return ExitCode.NOT_DONE;
        }
        kv.recordWrite(true);
        onSaved.accept(taken);
        return ExitCode.DONE;
    }

    private void warn(String text) {
        kv.err().println("kv: warning: " + text);
    }

    private BackupTarget open() throws IOException {
        if (!isStandardOutput()) {
            Path path = FileNames.path(file);
            return InputFile.isPipe(path)
                    ? new BackupStream(Files.newOutputStream(path))
                    : BackupOutput.toFile(file, this::warn);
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
        return file != null
                && List.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1").contains(file);
    }

    private String name(String path) {
        return isStandardOutput() ? "standard output" : path;
    }

    private void print(Backup.Taken taken, String path) {
        SnapshotCheck.Contents contents = taken.contents();
        PrintWriter out = isStandardOutput() ? kv.err() : kv.out();
        if (kv.format() == Format.TEXT) {
            out.println("saved " + contents.keys() + (contents.keys() == 1 ? " key" : " keys") + " of cluster "
                    + taken.clusterId() + " at index "
                    + contents.index() + " to " + name(path) + " (" + contents.bytes() + " bytes, from node "
                    + taken.node() + ")");
            return;
        }
        Answers.printJson(out, json -> {
            json.writeStringProperty("outcome", "done");
            json.writeStringProperty("file", path);
            json.writeStringProperty("cluster", taken.clusterId());
            json.writeNumberProperty("node", taken.node());
            json.writeNumberProperty("index", contents.index());
            json.writeNumberProperty("keys", contents.keys());
            json.writeNumberProperty("bytes", contents.bytes());
        });
    }
}
