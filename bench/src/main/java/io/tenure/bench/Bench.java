package io.tenure.bench;

import io.tenure.bench.fault.chaos.ChaosCommand;
import io.tenure.bench.fault.chaos.FlipsCommand;
import io.tenure.bench.fault.check.CheckHistoryCommand;
import io.tenure.bench.fault.clients.ClientsCommand;
import io.tenure.bench.fault.clients.EtcdFleetCommand;
import io.tenure.bench.fault.failover.FailoverCommand;
import io.tenure.bench.fault.members.MembershipCommand;
import io.tenure.bench.fault.scenarios.ScenariosCommand;
import io.tenure.bench.fault.security.SecurityCommand;
import io.tenure.bench.fault.transactions.TransactionsCommand;
import io.tenure.bench.measure.compare.CompareCommand;
import io.tenure.bench.measure.geo.GeoClientCommand;
import io.tenure.bench.measure.geo.GeoCommand;
import io.tenure.bench.measure.geo.GeoReportCommand;
import io.tenure.bench.measure.load.LoadCommand;
import io.tenure.bench.measure.stalls.StallsCommand;
import io.tenure.command.CommandProcess;
import io.tenure.protocol.TenureVersion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The entry point of {@code bench.jar}. Unless a command documents other exit codes, 0 means success and 1 means
 * failure.
 */
@Command(
        name = "bench.jar",
        mixinStandardHelpOptions = true,
        versionProvider = Bench.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        description = "Runs benchmarks and fault tests of Tenure.",
        commandListHeading = "",
        subcommands = {
            LoadCommand.class,
            CheckHistoryCommand.class,
            FailoverCommand.class,
            ChaosCommand.class,
            TransactionsCommand.class,
            MembershipCommand.class,
            SecurityCommand.class,
            ClientsCommand.class,
            EtcdFleetCommand.class,
            FlipsCommand.class,
            ScenariosCommand.class,
            StallsCommand.class,
            CompareCommand.class,
            GeoCommand.class,
            GeoClientCommand.class,
            GeoReportCommand.class
        })
public final class Bench implements Runnable {
    /** Replaces picocli's list of subcommands, which has no groups and prints whole paragraphs. */
    private static final String COMMAND_LIST = """

            Load a running cluster:
              load                Measure the throughput and latency of a cluster.
              check-history       Check that a recorded history is linearizable.

            Test a local cluster under faults:
              chaos               Inject process, network and disk faults under load.
              failover            Measure how long clients wait when the leader changes.
              transactions        Check counters, locks and watches while leaders crash.
              members             Check membership changes and upgrades under load.
              security            Check the migration to TLS, its cost, and reconnects.
              clients             Take thousands of clients through a failover.
              etcd-fleet          The same with etcd's clients, also on etcd.
              flips               Check that a node repairs flipped bits in its files.
              scenarios           Run the six scenarios of the course assignment.

            Measure a local cluster:
              stalls              Measure how long the largest requests stall a node.

            Measure across regions:
              geo                 Measure a cluster on an emulated wide-area network.
              geo-client          Run the load client of one region.
              geo-report          Combine the results of all regions into a report.

            Compare:
              compare             Compare Tenure with another build, etcd or Aeron Cluster.

            Run 'bench.jar COMMAND --help' for the options of a command.
            """;

    @Spec
    private CommandSpec spec;

    private Bench() {}

    public static void main(String[] args) {
        System.exit(CommandProcess.run("bench.jar", 1, args, (out, err, typed) -> {
            System.setOut(out.stream());
            return commandLine().setOut(out).setErr(err).execute(typed);
        }));
    }

    public static CommandLine commandLine() {
        CommandLine bench = new CommandLine(new Bench());
        bench.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> COMMAND_LIST);
        return bench.setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setAbbreviatedOptionsAllowed(false)
                .setParameterExceptionHandler((error, args) -> {
                    CommandLine failed = error.getCommandLine();
                    failed.getErr().println(failed.getCommandName() + ": " + error.getMessage());
                    failed.getErr().println("Try '" + failed.getCommandSpec().qualifiedName() + " --help'.");
                    return failureExitCode(failed);
                })
                .setExecutionExceptionHandler((error, failed, parsed) -> {
                    String message = error.getMessage() == null ? error.toString() : error.getMessage();
                    failed.getErr().println(failed.getCommandName() + ": " + message);
                    return failureExitCode(failed);
                });
    }

    private static int failureExitCode(CommandLine failed) {
        return failed.getCommandSpec().exitCodeOnExecutionException();
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is required");
    }

    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"tenure " + TenureVersion.current()};
        }
    }
}
