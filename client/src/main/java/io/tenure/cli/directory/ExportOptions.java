package io.tenure.cli.directory;

import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.TimeConverter;
import io.tenure.cli.keys.Program;
import io.tenure.cli.shell.Words;
import io.tenure.command.FileNames;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The options of {@code kv export --dir}. Those without a default are null unless they are given. */
public final class ExportOptions {
    @Option(names = "--dir", paramLabel = "DIR", description = "Write one file for each key into this directory.")
    public String directory;

    @Option(names = "--follow", description = "With --dir: keep running, and keep the files current.")
    public boolean follows;

    @Option(
            names = "--accept-new-cluster",
            description = "With --dir: replace the files although the cluster has lost its data, or is another one.")
    boolean acceptsNewCluster;

    @Option(
            names = "--mode",
            paramLabel = "[PATTERN=]MODE",
            description = "With --dir: the permissions of the files, such as 644 (default: 600), or of some, such as"
                    + " '*.sh=755'. The last matching pattern applies.")
    private List<String> modes = List.of();

    @Option(
            names = "--check",
            paramLabel = "COMMAND",
            description =
                    "Run this without a shell on each new revision, whose directory is {}. If it fails, the files stay as they are.")
    private String checkLine;

    @Option(names = "--report", paramLabel = "PREFIX", description = "Keep this host's state in a key of this prefix.")
    String reportPrefix;

    @Option(names = "--report-name", paramLabel = "NAME", description = "The rest of that key (default: HOST:DIR).")
    String reportName;

    @Option(
            names = "--command-timeout",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Stop a check or command that runs this long (default: no limit).")
    Duration commandTimeout = ChronoUnit.FOREVER.getDuration();

    @Option(
            names = "--retries",
            paramLabel = "N",
            description =
                    "Retry a failed check or command N times. With --follow, a check is then repeated until it passes.")
    int retries;

    @Option(
            names = "--quiet-period",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Switch only when no key has changed for this long.")
    Duration quietPeriod = Duration.ZERO;

    @Option(
            names = "--max-delay",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "The longest wait for a quiet period (default: ten times its length).")
    Duration delayMax;

    @Option(
            names = "--protect-registrations",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "Keep the file of an expired key for this long, and while most keys with a TTL in its directory"
                            + " are missing. Leave out keys with a TTL that fail the check. Choose a time above their TTL.")
    Duration holdPeriod = Duration.ZERO;

    List<String> check;
    private FileMode usualMode = FileMode.PRIVATE;
    private final Map<FilePattern, FileMode> modesByPattern = new LinkedHashMap<>();

    /** Checks and parses the options. */
    public void prepare(Subcommand export, boolean hasCommand) throws IOException {
        if (directory == null && (follows || !modes.isEmpty())) {
            throw export.usageError("--follow and --mode require --dir");
        }
        if (acceptsNewCluster && (directory == null || follows)) {
            throw export.usageError(
                    "--accept-new-cluster requires --dir, and cannot be combined with --follow, because a"
                            + " service would then accept every later loss of data; run it once by hand");
        }
        delayMax = delayMax == null ? quietPeriod.multipliedBy(10) : delayMax;
        export.require(follows, "--follow", "--report", "--quiet-period");
        export.require(reportPrefix != null && !"".equals(reportName), "--report, and a name", "--report-name");
        export.require(follows && protects(), "--follow, and a time above 0", "--protect-registrations");
        boolean canRetry = (hasCommand || checkLine != null) && retries >= 0;
        export.require(canRetry, "a check or a command, and a number from 0", "--retries");
        boolean canTimeOut = (hasCommand || checkLine != null) && !commandTimeout.isZero();
        export.require(canTimeOut, "a check or a command, and a time above 0", "--command-timeout");
        boolean isDelayLonger = !quietPeriod.isZero() && delayMax.compareTo(quietPeriod) >= 0;
        export.require(isDelayLonger, "a --quiet-period of at most that length", "--max-delay");
        if (checkLine != null) {
            export.require(directory != null && !export.kv.isInShell(), "--dir, outside the shell", "--check");
            export.require(checkLine.contains("{}"), "{} for the new files, or it would check the old ones", "--check");
            check = export.parse("--check", () -> Words.ofProgram(checkLine));
            if (!check.get(0).contains("{}")) {
                Program.find(check);
            }
        }
        for (String rule : modes) {
            int equals = rule.lastIndexOf('=');
            if (!rule.substring(equals + 1).matches("0?[4-7][0-7][0-7]")) {
                throw export.usageError("--mode needs three octal digits that let the owner read, such as 640");
            }
            FileMode mode = new FileMode(Integer.parseInt(rule.substring(equals + 1), 8));
            if (equals < 0) {
                usualMode = mode;
            } else {
                modesByPattern.put(export.parse("--mode", () -> FilePattern.of(rule.substring(0, equals))), mode);
            }
        }
    }

    boolean protects() {
        return !holdPeriod.isZero();
    }

    /** A command that is one of the exported files need not exist yet. */
    public Program findCommand(List<String> words) throws IOException {
        Path file = FileNames.path(words.get(0)).toAbsolutePath().normalize();
        Path top = FileNames.path(directory).toAbsolutePath().normalize();
        return words.get(0).contains("/") && file.startsWith(top) ? Program.of(words) : Program.find(words);
    }

    public void checkReportPrefix(Subcommand export, String prefix) {
        HostReport.checkPrefix(export, "--report", reportPrefix, prefix);
        int keyBytes = (reportPrefix + Objects.toString(reportName, "")).getBytes(StandardCharsets.UTF_8).length;
        export.require(
                keyBytes <= Limits.KEY_BYTES_MAX, "a key of at most " + Limits.KEY_BYTES_MAX + " bytes", "--report");
    }

    FileMode modeOf(String name) {
        FileMode mode = usualMode;
        for (Map.Entry<FilePattern, FileMode> rule : modesByPattern.entrySet()) {
            mode = rule.getKey().covers(name) ? rule.getValue() : mode;
        }
        return mode;
    }

    /** The union of all modes, so that the readers of each file can enter the directories. */
    FileMode widestMode() {
        return modesByPattern.values().stream().reduce(usualMode, (a, b) -> new FileMode(a.bits() | b.bits()));
    }
}
