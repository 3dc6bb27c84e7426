package io.tenure.cli;

import io.tenure.cli.common.CredentialOptions;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.terminal.Startup;
import io.tenure.command.CommandOutput;
import io.tenure.command.CommandProcess;
import io.tenure.command.JvmLimits;
import io.tenure.protocol.TenureVersion;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;

/** The {@code kv} command: it parses a command line and runs the subcommand. */
@Command(
        name = "kv",
        versionProvider = Kv.Version.class,
        description = "Reads and writes keys in a Tenure cluster, and shows the cluster's state.",
        synopsisSubcommandLabel = "COMMAND",
        optionListHeading = "%nOptions:%n",
        commandListHeading = "",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:invalid usage, or the request was rejected as invalid",
            "2:not done, for example because no leader responded; it is safe to retry",
            "3:outcome unknown: the write may or may not have been applied",
            "4:a condition failed, or a required key is absent",
            "5:denied: a right is missing, or a token or certificate was not accepted",
            "6:kv check found members with different data, or kv revert left keys that have changed since"
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  export TENURE_CLUSTER=db1:7200,db2:7200,db3:7200",
            "  kv set greeting hello",
            "  kv get greeting",
            "%nRun 'kv help COMMAND' for the options and examples of a command."
        })
public final class Kv extends Invocation implements Callable<Integer> {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Print this help and exit.")
    @SuppressWarnings("unused") // Picocli handles this option itself.
    private boolean isHelpAsked;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version and exit.")
    @SuppressWarnings("unused") // Picocli handles this option itself.
    private boolean isVersionAsked;

    private Kv(Map<String, String> environment, InputStream in, CommandOutput out, PrintWriter err) {
        super(environment, in, out, err);
    }

    /**
     * Runs the command and exits with its exit code.
     *
     * @param args as given on the command line
     */
    public static void main(String[] args) {
        Startup.configureLibraries();
        System.exit(CommandProcess.run(
                "kv", ExitCode.REFUSED, args, (out, err, typed) -> run(System.getenv(), System.in, out, err, typed)));
    }

    /** Runs the command in this process, without environment variables, and returns the exit code. */
    static int run(InputStream in, CommandOutput out, PrintWriter err, String... args) {
        return run(Map.of(), in, out, err, args);
    }

    static int run(
            Map<String, String> environment, InputStream in, CommandOutput out, PrintWriter err, String... args) {
        Kv kv = new Kv(environment, in, out, err);
        try {
            return kv.execute(args);
        } catch (OutOfMemoryError e) {
            err.println("kv: " + JvmLimits.outOfMemory(e));
            return ExitCode.UNKNOWN;
        } finally {
            kv.connection.close();
        }
    }

    @Override
    public List<String> commandNames() {
        return Commands.names();
    }

    @Override
    protected CommandLine newParser(String... words) {
        ErrorHandler errors = new ErrorHandler(connection);
        return CredentialOptions.shareKeyOption(Commands.addTo(new CommandLine(this), words))
                .setOut(out())
                .setErr(err())
                .setExpandAtFiles(false) // A value may begin with @.
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setDefaultValueProvider(argument ->
                        argument instanceof OptionSpec option ? shellOptions.get(option.longestName()) : null)
                .setExecutionStrategy(parsed -> {
                    if (parsed.hasSubcommand()
                            && Commands.isForOperators(
                                    parsed.subcommand().commandSpec().name())) {
                        connection.useReserve();
                    }
                    return runUnlessHelp(parsed);
                })
                .setExecutionExceptionHandler(errors)
                .setParameterExceptionHandler(errors);
    }

    /**
     * Runs the command, but rejects a help option next to arguments. In {@code kv set a -h}, it may have been meant as
     * the value, and exit code 0 would falsely report a write.
     */
    private static int runUnlessHelp(ParseResult parsed) {
        // Nested commands such as "kv members add" are not checked, because -h cannot be one of their numeric
        // arguments.
        ParseResult command = parsed.hasSubcommand() ? parsed.subcommand() : parsed;
        boolean asksForHelp = parsed.isUsageHelpRequested() || command.isUsageHelpRequested();
        if (asksForHelp && !command.matchedPositionals().isEmpty()) {
            return ErrorHandler.helpWithArguments(command.commandSpec().commandLine());
        }
        if (parsed.isVersionHelpRequested() && parsed.hasSubcommand()) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(),
                    "--version cannot be combined with a command; nothing was done");
        }
        return new RunLast().execute(parsed);
    }

    @Override
    public Integer call() {
        throw new ParameterException(parser, "a command is required: " + String.join(", ", Commands.names()));
    }

    /** What {@code --version} prints. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"tenure " + TenureVersion.current()};
        }
    }
}
