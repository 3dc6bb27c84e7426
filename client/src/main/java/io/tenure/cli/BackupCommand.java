package io.tenure.cli;

import io.tenure.cli.backup.Backup;
import io.tenure.cli.backup.BackupOutput;
import io.tenure.cli.migration.Progress;
import io.tenure.cli.terminal.InterruptNotice;
import java.io.IOException;
import java.io.UncheckedIOException;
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
        footer = "  kv backup tenure.backup")
final class BackupCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", description = "The file to write. Only its owner can read it.")
    private String file;

    @Override
    public Integer call() throws IOException {
        try (BackupOutput output = new BackupOutput(file)) {
            Backup.Taken taken;
            InterruptNotice notice = new InterruptNotice(kv.err(), "no backup was saved");
            try (notice;
                    Progress progress = Progress.onStandardError(kv.err())) {
                taken = new Backup(kv.client(), output, progress, Backup.STALL_MAX).take();
                output.commit();
            } catch (IOException e) {
                kv.printError("no backup was saved: " + e.getMessage());
                return e instanceof Backup.Denied ? Kv.DENIED : Kv.NOT_DONE;
            } catch (UncheckedIOException e) {
                kv.err()
                        .println("kv: no backup was saved: cannot write " + file + ": "
                                + e.getCause().getMessage());
                return Kv.NOT_DONE;
            }
            kv.recordWrite(true);
            print(taken, taken.contents());
            return Kv.DONE;
        }
    }

    private void print(Backup.Taken taken, BackupOutput.Contents contents) {
        if (kv.format() == Kv.Format.TEXT) {
            kv.out()
                    .println("saved " + contents.keys() + " keys of cluster " + taken.clusterId() + " at index "
                            + contents.index() + " to " + file + " (" + contents.bytes() + " bytes, from node "
                            + taken.node() + ")");
            return;
        }
        Answers.printJson(kv.out(), json -> {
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
