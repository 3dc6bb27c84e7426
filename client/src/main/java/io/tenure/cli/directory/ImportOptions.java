package io.tenure.cli.directory;

import io.tenure.cli.common.PrintedCommand;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.TimeConverter;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code kv import --dir}. */
public final class ImportOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Import the files below this directory. It requires --prefix.")
    public String directory;

    @Option(names = "--prune", description = "With --dir: delete the keys of the prefix that have no file and no TTL.")
    boolean prunes;

    @Option(
            names = PrintedCommand.IN_PARTS,
            description =
                    "With --dir: allow several transactions if one is too small. Hosts can then load a partial state,"
                            + " or a mix with the files of another job.")
    boolean allowsParts;

    @Option(names = "--include", paramLabel = "PATTERN", description = "Also import these hidden files, as in '.ht*'.")
    private List<String> includeTexts = List.of();

    @Option(names = "--exclude", paramLabel = "PATTERN", description = "Leave out these files, and keep their keys.")
    private List<String> excludeTexts = List.of();

    @Option(
            names = "--wait-for",
            paramLabel = "PREFIX",
            description = "Wait until all hosts that --report to this prefix have loaded the files, or exit with 4.")
    String reportPrefix;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "How long to wait for the hosts (default: 2m).")
    Duration waitMax = Duration.ofMinutes(2);

    List<FilePattern> includes;
    List<FilePattern> excludes;

    /** Checks and parses the options. */
    public void prepare(Subcommand command, String prefix, boolean isDryRun) {
        if (directory != null && (directory.isEmpty() || prefix == null)) {
            throw command.usageError("name a directory and a prefix, as in: kv import --dir config/ --prefix app/");
        }
        command.require(
                directory != null && prefix.endsWith("/"),
                "--dir, and a --prefix that ends in /",
                "--prune",
                "--wait-for");
        command.require(directory != null, "--dir", "--include", "--exclude", PrintedCommand.IN_PARTS);
        command.require(!isDryRun, "a real import, not --dry-run", "--wait-for");
        command.require(reportPrefix != null, "--wait-for", "--wait");
        HostReport.checkPrefix(command, "--wait-for", reportPrefix, prefix);
        includes = command.parse(
                "--include", () -> includeTexts.stream().map(FilePattern::of).toList());
        excludes = command.parse(
                "--exclude", () -> excludeTexts.stream().map(FilePattern::of).toList());
    }
}
