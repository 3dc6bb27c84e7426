package io.tenure.cli.directory;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.common.TransferFailure;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.keys.Program;
import io.tenure.cli.service.RenewedKey;
import io.tenure.cli.service.TimeLimit;
import io.tenure.cli.terminal.Deadline;
import io.tenure.client.Changes;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.command.FileNames;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** {@code kv export --dir}: lists and watches a prefix, and shows each complete state as files. */
public final class DirectoryExport {
    private final Invocation kv;
    private final String prefix;
    private final ExportOptions options;
    private TargetDirectory directory;
    private ExportPosition position;
    private KeyFiles files;
    private Reloader reload;

    /** Null without {@code --report}. */
    private RenewedKey reportKey;

    /** The state that was last shown or rejected. */
    private HostReport state;

    private boolean isStarting = true;

    /** Why the check has rejected that state, or null. */
    private String rejection;

    /** When the changes that wait are shown at the latest; null if none waits. */
    private Deadline latest = Deadline.after(Duration.ZERO);

    private Deadline quiet = latest;

    public DirectoryExport(Invocation kv, String prefix, ExportOptions options) {
        this.kv = kv;
        this.prefix = prefix;
        this.options = options;
        state = new HostReport(prefix, 0, "", HostReport.STARTING, "");
    }

    /** Returns the exit code. The program is null if the user has named none. */
    public int run(Program program) {
        TenureClient client = options.follows ? kv.client() : kv.clientForLongCommand();
        String path = options.directory;
        try (TargetDirectory opened = new TargetDirectory(FileNames.path(path), options.widestMode(), kv::warn)) {
            directory = opened;
            directory.lock();
            if (options.reportPrefix != null) {
                reportKey = new RenewedKey(kv, options.reportPrefix + reportName(), HostReport.TIME_TO_LIVE, true);
                report(state);
            }
            directory.claim(prefix);
            if (!options.widestMode().readersCanEnter(FileNames.path(path))) {
                kv.warn("the permissions of " + path + " keep out users whom --mode lets read; change them with chmod");
            }
            files = new KeyFiles(directory, options::modeOf, prefix, kv::warn);
            reload = new Reloader(program, options, directory.state(), kv::warn);
            position = new ExportPosition(client, KeyRange.prefix(prefix), directory.state());
            if (!options.acceptsNewCluster && !directory.names().isEmpty()) {
                position.load();
            }
            copy(client.listAndWatch(KeyRange.prefix(prefix)));
            return reload.finish() && rejection == null && files.skipped() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
        } catch (IOException e) {
            kv.err().println("kv: the export to " + path + " has stopped: " + FileTree.describe(e));
            report(state.with(HostReport.FAILED, FileTree.describe(e)));
            return ExitCode.REFUSED;
        } finally {
            if (reportKey != null) {
                reportKey.close();
            }
        }
    }

    /** The directory tells apart the exporters of one machine. */
    private String reportName() throws IOException {
        if (options.reportName != null) {
            return options.reportName;
        }
        Path file = Path.of("/proc/sys/kernel/hostname"); // InetAddress asks DNS, which can fail.
        String host = Files.isReadable(file)
                ? Files.readAllLines(file).get(0)
                : InetAddress.getLocalHost().getHostName();
        return host + ":" + new FileTree(directory.state().getParent()).path();
    }

    private void copy(Watch watch) throws IOException {
        boolean isInOutage = false;
        while (options.follows || isStarting) {
            try {
                Changes changes = watch.next();
                if (isInOutage) {
                    kv.err().println("kv: the cluster responds again");
                    isInOutage = false;
                }
                reportResult();
                apply(changes);
            } catch (NotDoneException e) {
                if (!options.follows || Thread.currentThread().isInterrupted()) {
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
            reportResult();
            if (!isStarting) {
                reload.startIfDue();
            }
            directory.deleteReplaced();
        }
    }

    private void apply(Changes changes) throws IOException {
        for (KeyEntry entry : changes.entries()) {
            files.apply(entry);
        }
        if (changes.isResync() || !changes.entries().isEmpty()) {
            quiet = Deadline.after(options.quietPeriod);
            latest = latest == null ? Deadline.after(options.delayMax) : latest;
        }
        if (position.advance(changes) && latest != null && (quiet.hasPassed() || latest.hasPassed())) {
            latest = null;
            publish();
            isStarting = false;
        }
    }

    private void publish() throws IOException {
        rejection = null;
        state = new HostReport(prefix, position.revision(), position.digest(), HostReport.LOADED, "");
        position.save();
        long changed = files.publish(this::approve, reportKey != null && reload.isUntried(state));
        if (rejection != null) {
            kv.warn("revision " + state.revision() + " is rejected, and the files stay as they are: " + rejection);
            return;
        }
        if (files.skipped() > 0) {
            state = state.with(HostReport.FAILED, "some keys cannot be files");
        }
        reload.onShown(state);
        if (changed > 0 || isStarting) {
            print(directory.names().size(), changed, files.skipped());
        }
    }

    private boolean approve(FileTree next) throws IOException {
        if (options.check != null) {
            List<FileTree> mirrors = directory.mirrorTakenNames(next);
            List<String> words = options.check.stream()
                    .map(word -> word.replace("{}", next.path()))
                    .toList();
            rejection = new TimeLimit("the check", options.commandTimeout, kv::warn).run(Program.of(words), false);
            for (FileTree mirror : mirrors) {
                mirror.delete(any -> true);
            }
        }
        if (rejection == null) {
            reload.request();
        }
        return rejection == null;
    }

    private void reportResult() throws IOException {
        HostReport result = reload.result();
        report(rejection == null ? result : state.with(HostReport.REJECTED, rejection));
    }

    private void report(HostReport report) {
        if (reportKey != null && report != null) {
            reportKey.set(report.toJson());
        }
    }

    private void print(int files, long changed, int skipped) {
        if (files + skipped == 0) {
            kv.warn("no key has the prefix " + KeyAnswers.quote(prefix));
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
}
