package io.tenure.cli.directory;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.common.TransferFailure;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.keys.Program;
import io.tenure.client.Changes;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.command.FileNames;
import java.io.IOException;

/** {@code kv export --dir}: lists and watches a prefix, and shows each complete state as files. */
public record DirectoryExport(Invocation kv, String prefix, FileMode mode, boolean follows, boolean acceptsNewCluster) {
    /** Returns the exit code. The program is null if the user has named none. */
    public int run(String path, Program program) {
        TenureClient client = follows ? kv.client() : kv.clientForLongCommand();
        Watch watch = client.listAndWatch(KeyRange.prefix(prefix));
        try (TargetDirectory directory = new TargetDirectory(FileNames.path(path), mode)) {
            directory.claim(prefix);
            if (!mode.readersCanEnter(FileNames.path(path))) {
                warn("the permissions of " + path + " keep out users whom --mode lets read; change them with chmod");
            }
            KeyFiles files = new KeyFiles(directory, mode, prefix, this::warn);
            Reloader reload = new Reloader(program, directory.state(), this::warn);
            ExportPosition position = new ExportPosition(client, KeyRange.prefix(prefix), directory.state());
            if (!acceptsNewCluster && !directory.names().isEmpty()) {
                position.load();
            }
            copy(watch, position, directory, files, reload);
            return reload.finish() && files.skipped() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
        } catch (IOException e) {
            kv.err().println("kv: the export to " + path + " has stopped: " + FileTree.describe(e));
            return ExitCode.REFUSED;
        }
    }

    private void copy(Watch watch, ExportPosition position, TargetDirectory directory, KeyFiles files, Reloader reload)
            throws IOException {
        boolean hasPublished = false;
        boolean isInOutage = false;
        boolean isPublishDue = false;
        while (follows || !hasPublished) {
            try {
                Changes changes = watch.next();
                if (isInOutage) {
                    kv.err().println("kv: the cluster responds again");
                    isInOutage = false;
                }
                for (KeyEntry entry : changes.entries()) {
                    files.apply(entry);
                }
                isPublishDue |= changes.isResync() || !changes.entries().isEmpty();
                position.advance(changes);
                if (changes.isComplete() && isPublishDue) {
                    isPublishDue = false;
                    position.save();
                    long changed = files.publish(reload);
                    if (changed > 0 || !hasPublished) {
                        print(directory.names().size(), changed, files.skipped());
                    }
                    hasPublished = true;
                }
            } catch (NotDoneException e) {
                if (!follows || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (!isInOutage) {
                    kv.printError("the files keep their state until a node responds; " + TransferFailure.reason(e));
                }
                isInOutage = true;
                position.onOutage();
            } catch (InvalidRequestException e) {
                if (watch.failure().isPresent()) {
                    throw position.refuse(e.getMessage());
                }
                throw e;
            }
            if (hasPublished) {
                reload.poll();
            }
            directory.deleteReplaced(this::warn);
        }
    }

    private void print(int files, long changed, int skipped) {
        if (files + skipped == 0) {
            warn("no key has the prefix " + KeyAnswers.quote(prefix));
        }
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> {
                json.writeNumberField("files", files);
                json.writeNumberField("changed", changed);
                json.writeNumberField("skipped", skipped);
            });
        } else {
            kv.out()
                    .println(files + (files == 1 ? " file, " : " files, ") + changed + " changed"
                            + (skipped > 0 ? ", " + skipped + " skipped" : ""));
        }
        kv.out().flush();
    }

    private void warn(String text) {
        kv.err().println("kv: warning: " + text);
    }
}
