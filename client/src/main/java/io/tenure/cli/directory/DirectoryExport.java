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
import io.tenure.client.DeniedException;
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
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** {@code kv export --dir}: lists and watches a prefix, and shows each complete state as files. */
public final class DirectoryExport {
    private final Invocation kv;
    private final String prefix;
    private final ExportOptions options;
    private TargetDirectory directory;
    private ExportPosition position;
    private KeyFiles files;
    private Reloader reload;
    private Registrations registrations;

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
    private int failedChecksInARow;

    /** Unlike {@link #failedChecksInARow}, it does not count registrations that are merely left out. */
    private int rejectionsInARow;

    /** When a failed check is repeated, and when a restored cluster is followed. Each is null if none waits. */
    private Deadline recheck;

    private Deadline afterRestore;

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
            registrations = new Registrations(prefix, directory.state(), options.holdPeriod);
            position = new ExportPosition(client, KeyRange.prefix(prefix), directory.state());
            if (!options.acceptsNewCluster && !directory.names().isEmpty()) {
                position.load();
            }
            copy(client);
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

    private void copy(TenureClient client) throws IOException {
        Watch watch = client.listAndWatch(KeyRange.prefix(prefix));
        boolean isCheckFailing = false;
        boolean hasWorked = false;
        boolean isInOutage = false;
        while (options.follows || isStarting) {
            try {
                Changes changes = watch.next();
                hasWorked = true;
                if (isInOutage) {
                    kv.err().println("kv: the cluster responds again");
                    registrations.holds.onOutage(System.nanoTime());
                    isInOutage = false;
                }
                reportResult();
                if (apply(changes) && !awaitsRegistrations()) {
                    publish(client);
                }
                isCheckFailing = false;
            } catch (NotDoneException e) {
                if (!options.follows || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (!isInOutage) {
                    kv.printError("the files keep their state until a node responds; " + TransferFailure.reason(e));
                }
                isInOutage = true;
                position.onOutage();
            } catch (DeniedException e) {
                if (!options.follows
                        || !hasWorked
                        || !e.isCertificateFailure()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (!isCheckFailing) {
                    kv.printError("the files keep their state until the certificates are valid; " + e.getMessage());
                }
                isInOutage = true;
                position.onOutage();
                isCheckFailing = true;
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

    /** Returns whether the files should switch now. */
    private boolean apply(Changes changes) throws IOException {
        for (KeyEntry entry : changes.entries()) {
            files.apply(entry);
            registrations.apply(entry, changes.isResync());
        }
        if (changes.isResync() || !changes.entries().isEmpty()) {
            quiet = Deadline.after(options.quietPeriod);
            latest = latest == null ? Deadline.after(options.delayMax) : latest;
        }
        boolean isDue = latest != null
                ? quiet.hasPassed() || latest.hasPassed()
                : (recheck != null && recheck.hasPassed()) || registrations.holds.isReleaseDue(System.nanoTime());
        return position.advance(changes) && isDue;
    }

    /** A backup has outdated registrations, which must expire before the running services can replace them. */
    private boolean awaitsRegistrations() {
        if (afterRestore == null
                && options.protects()
                && position.revisionBeforeRestore().isPresent()) {
            kv.warn("the cluster was restored; the files stay as they are while services register again");
            afterRestore = Deadline.after(options.holdPeriod);
        }
        return afterRestore != null && !afterRestore.hasPassed();
    }

    private void publish(TenureClient client) throws IOException {
        if (options.protects()) {
            registrations.readTimesToLive(client);
        }
        if (position.revisionBeforeRestore().isPresent()) {
            files.keepReplaced(position.revisionBeforeRestore().getAsLong());
        }
        String earlierReason = state.reason();
        state = new HostReport(prefix, position.revision(), position.digest(), HostReport.LOADED, "");
        position.save();
        latest = null;
        long changed = switchFiles();
        if (!state.reason().isEmpty() && !state.reason().equals(earlierReason)) {
            kv.warn(state.reason());
        }
        if (rejection != null) {
            kv.warn("revision " + state.revision() + " is rejected, and the files stay as they are: " + rejection);
            isStarting &= isRetrying();
            return;
        }
        reload.onShown(files.skipped() > 0 ? state.with(HostReport.FAILED, "some keys cannot be files") : state);
        if (changed > 0 || isStarting) {
            print(directory.names().size(), changed, files.skipped());
        }
        isStarting = false;
    }

    /** Shows as much as passes the check, and returns how many files differ. */
    private long switchFiles() throws IOException {
        Set<String> held = registrations.hold(files);
        Choice choice = Choice.FOLLOW_ALL.keep(held);
        long changed = show(choice, false);
        if (rejection != null && options.protects()) {
            String firstRejection = rejection;
            Selection selection = new Selection(
                    registrations.live,
                    files.differing(),
                    held,
                    registrations.departed,
                    directory.names(),
                    this::wouldPass);
            Optional<Choice> passing = selection.find();
            rejection = firstRejection;
            if (passing.isPresent()) {
                choice = passing.get();
                changed = show(choice, false);
            }
        }
        registrations.onSwitched(files);
        List<String> leftOut = registrations.live.stream()
                .filter(Predicate.not(choice::follows))
                .toList();
        List<String> replaced = registrations.departed.stream()
                .filter(choice.kept()::contains)
                .filter(name -> !held.contains(name))
                .toList();
        List<String> removed =
                held.stream().filter(name -> !files.isShown(name)).toList();
        if (!removed.isEmpty()) {
            kv.warn("the files of these vanished registrations fail the check, and are removed: "
                    + FileTree.quote(removed));
        }
        removed.forEach(held::remove);
        state = state.with(HostReport.LOADED, Registrations.describe(held, leftOut, replaced));
        boolean hasFailed = rejection != null || !leftOut.isEmpty();
        recheck = hasFailed && options.retries > 0
                ? Deadline.after(ReloadState.pauseAfter(rejection != null ? rejectionsInARow : failedChecksInARow))
                : null;
        failedChecksInARow = hasFailed ? failedChecksInARow + 1 : 0;
        rejectionsInARow = rejection != null ? rejectionsInARow + 1 : 0;
        return changed;
    }

    private boolean wouldPass(Choice choice) throws IOException {
        show(choice, true);
        return rejection == null;
    }

    private long show(Choice choice, boolean isTrial) throws IOException {
        rejection = null;
        boolean evenIfUnchanged = isTrial || (reportKey != null && reload.isUntried(state));
        return files.publish(next -> approve(next, isTrial), evenIfUnchanged, choice);
    }

    private boolean isRetrying() {
        return rejectionsInARow <= options.retries;
    }

    private boolean approve(FileTree next, boolean isTrial) throws IOException {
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
        if (rejection != null || isTrial) {
            return false;
        }
        reload.request();
        return true;
    }

    private void reportResult() throws IOException {
        HostReport result = reload.result();
        report(rejection == null || isRetrying() ? result : state.with(HostReport.REJECTED, rejection));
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
                json.writeNumberProperty("files", files);
                json.writeNumberProperty("changed", changed);
                json.writeNumberProperty("skipped", skipped);
            });
        } else {
            kv.out()
                    .println(files + (files == 1 ? " file, " : " files, ") + changed + " changed"
                            + (skipped > 0 ? ", " + skipped + " skipped" : ""));
        }
        kv.out().flush();
    }
}
