package io.tenure.bench;

import io.tenure.bench.check.CheckHistoryCommand;
import io.tenure.bench.fault.chaos.ChaosCommand;
import io.tenure.bench.fault.chaos.FlipsCommand;
import io.tenure.bench.fault.failover.FailoverCommand;
import io.tenure.bench.fault.members.MembersCommand;
import io.tenure.bench.fault.ports.FuzzPortsCommand;
import io.tenure.bench.fault.scenarios.ScenariosCommand;
import io.tenure.bench.fault.security.SecurityCommand;
import io.tenure.bench.fault.transactions.TransactionsCommand;
import io.tenure.bench.load.LoadCommand;
import io.tenure.bench.measure.BenchmarksCompareCommand;
import io.tenure.bench.measure.DeadFollowerCommand;
import io.tenure.bench.measure.IdleCommand;
import io.tenure.bench.measure.RangesCommand;
import io.tenure.bench.measure.backup.BackupCommand;
import io.tenure.bench.measure.bigdata.BigDataCommand;
import io.tenure.bench.measure.builds.CompareBuildsCommand;
import io.tenure.bench.measure.compare.CompareCommand;
import io.tenure.bench.measure.compare.DriveCommand;
import io.tenure.bench.measure.console.ConsoleCommand;
import io.tenure.bench.measure.floor.EchoCommand;
import io.tenure.bench.measure.geo.GeoClientCommand;
import io.tenure.bench.measure.geo.GeoCommand;
import io.tenure.bench.measure.geo.GeoReportCommand;
import io.tenure.bench.measure.history.HistoryCommand;
import io.tenure.bench.measure.redis.CompareRedisCommand;
import io.tenure.bench.measure.stalls.StallsCommand;
import io.tenure.command.CommandProcess;
import io.tenure.protocol.TenureVersion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command of {@code bench.jar}. Exit codes: 0 done, 1 anything else, where a command says nothing else. */
@Command(
        name = "bench.jar",
        mixinStandardHelpOptions = true,
        versionProvider = Bench.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        description = "Loads a cluster, and judges what it did.",
        subcommands = {
            LoadCommand.class,
            CheckHistoryCommand.class,
            BenchmarksCompareCommand.class,
            FailoverCommand.class,
            ChaosCommand.class,
            TransactionsCommand.class,
            MembersCommand.class,
            SecurityCommand.class,
            FlipsCommand.class,
            BigDataCommand.class,
            BackupCommand.class,
            HistoryCommand.class,
            RangesCommand.class,
            DeadFollowerCommand.class,
            ScenariosCommand.class,
            IdleCommand.class,
            ConsoleCommand.class,
            StallsCommand.class,
            FuzzPortsCommand.class,
            EchoCommand.class,
            DriveCommand.class,
            CompareCommand.class,
            CompareBuildsCommand.class,
            CompareRedisCommand.class,
            GeoCommand.class,
            GeoClientCommand.class,
            GeoReportCommand.class
        })
public final class Bench implements Runnable {
    @Spec
    private CommandSpec spec;

    private Bench() {}

    /**
     * Parses the arguments and runs what they ask for.
     *
     * @param args as given on the command line
     */
    public static void main(String[] args) {
        System.exit(CommandProcess.run("bench.jar", 1, args, (out, err, typed) -> {
            System.setOut(out.stream());
            return commandLine().setOut(out).setErr(err).execute(typed);
        }));
    }

    public static CommandLine commandLine() {
        return new CommandLine(new Bench())
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setAbbreviatedOptionsAllowed(false)
                .setParameterExceptionHandler((error, args) -> {
                    CommandLine failed = error.getCommandLine();
                    failed.getErr().println(failed.getCommandName() + ": " + error.getMessage());
                    failed.getErr().println("Try '" + failed.getCommandSpec().qualifiedName() + " --help'.");
                    return notRun(failed);
                })
                .setExecutionExceptionHandler((error, failed, parsed) -> {
                    String message = error.getMessage() == null ? error.toString() : error.getMessage();
                    failed.getErr().println(failed.getCommandName() + ": " + message);
                    return notRun(failed);
                });
    }

    /** The exit code of a command that did not do what it was asked to. */
    private static int notRun(CommandLine failed) {
        return failed.getCommandSpec().exitCodeOnExecutionException();
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "which command?");
    }

    /** What {@code --version} prints. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"tenure " + TenureVersion.current()};
        }
    }
}
