package io.tenure.cli;

import io.tenure.cli.security.CredentialOptions;
import io.tenure.cli.terminal.Startup;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.command.CommandOutput;
import io.tenure.command.CommandProcess;
import io.tenure.protocol.TenureVersion;
import java.io.InputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;

/** The {@code kv} command: its global options, and the state that its subcommands share. */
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
            "6:kv check found members with different data"
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  export TENURE_CLUSTER=db1:7200,db2:7200,db3:7200",
            "  kv set greeting hello",
            "  kv get greeting",
            "%nRun 'kv help COMMAND' for the options and examples of a command."
        })
public final class Kv implements Callable<Integer> {
    static final int DONE = 0;
    static final int REFUSED = 1;
    static final int NOT_DONE = 2;
    static final int UNKNOWN = 3;
    static final int CONDITION_FAILED = 4;
    static final int DENIED = 5;
    static final int DIFFERENT = 6;

    private static final Duration LONG_COMMAND_TIMEOUT = Duration.ofSeconds(30);

    /** How results are printed. */
    enum Format {
        TEXT,
        JSON
    }

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Print this help and exit.")
    @SuppressWarnings("unused") // The parser acts on it.
    private boolean isHelpAsked;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version and exit.")
    @SuppressWarnings("unused") // The parser acts on it.
    private boolean isVersionAsked;

    /** Null if the option is not given. */
    @Option(
            names = "--cluster",
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT,...",
            description = {
                "Client addresses of the nodes. The default is the environment variable " + Connection.VARIABLE
                        + ", or:",
                Connection.LOCAL_ADDRESSES
            })
    private String cluster;

    /** Null if the option is not given. */
    @Option(
            names = "--cluster-id",
            scope = ScopeType.INHERIT,
            paramLabel = "ID",
            description = "Use only this cluster (default: " + Connection.ID_VARIABLE + ").")
    private String clusterId;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = TimeConverter.class,
            description = "Time limit for each request, including retries, such as 500ms or 1m (default: 5s).")
    private Duration timeout;

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "text|json",
            defaultValue = "text",
            description = "Output format (default: text).")
    private Format format;

    @Mixin
    private CredentialOptions credentialOptions;

    /** In a shell, it includes the credentials with which the shell was started. */
    private Map<String, String> environment;

    private final InputStream in;
    private final CommandOutput out;
    private final PrintWriter err;
    private final Connection connection;
    private CommandLine parser;
    /** The options with which a shell was started, which are the defaults for its lines; empty outside a shell. */
    private final Map<String, String> shellOptions = new HashMap<>();
    /** Whether the current command has changed something. */
    private boolean hasWritten;

    private final Set<String> printedWarnings = new HashSet<>();

    private Kv(Map<String, String> environment, InputStream in, CommandOutput out, PrintWriter err) {
        this.environment = environment;
        this.in = in;
        this.out = out;
        this.err = err;
        connection = new Connection(environment.get(Connection.VARIABLE));
    }

    /**
     * Runs the command and exits with its exit code.
     *
     * @param args as given on the command line
     */
    public static void main(String[] args) {
        Startup.configureLibraries();
        System.exit(CommandProcess.run(
                "kv", REFUSED, args, (out, err, typed) -> run(System.getenv(), System.in, out, err, typed)));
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
        } finally {
            kv.connection.close();
        }
    }

    /** Runs one command line, or one line of a shell. */
    int execute(String... words) {
        hasWritten = false;
        cluster = null;
        clusterId = null;
        credentialOptions = new CredentialOptions();
        parser = newParser(words);
        int code = parser.execute(words);
        connection.current().ifPresent(this::printWarningsOf);
        if (code != DONE || out.failure().isEmpty()) {
            return code;
        }
        err.println("kv: " + (hasWritten ? "the change was applied, but " : "") + "the output could not be written: "
                + out.failure().get().getMessage());
        return hasWritten ? UNKNOWN : NOT_DONE;
    }

    private CommandLine newParser(String... words) {
        ErrorHandler errors = new ErrorHandler(connection);
        return CredentialOptions.shareKeyOption(Commands.addTo(new CommandLine(this), words))
                .setOut(out)
                .setErr(err)
                .setExpandAtFiles(false) // A value may begin with @.
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setDefaultValueProvider(argument ->
                        argument instanceof OptionSpec option ? shellOptions.get(option.longestName()) : null)
                .setExecutionStrategy(Kv::runUnlessHelp)
                .setExecutionExceptionHandler(errors)
                .setParameterExceptionHandler(errors);
    }

    /** In {@code kv set a -h}, the option may have been meant as the value, so exit code 0 would falsely report a write. */
    private static int runUnlessHelp(ParseResult parsed) {
        // The arguments of "kv members add" are numbers, so there a help option is never meant as one of them.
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

    /** Returns a client with the options of the current command. */
    TenureClient client() {
        try {
            return connection.client(cluster, pinnedCluster(), timeout, credentials());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(parser, e.getMessage(), e);
        }
    }

    private String pinnedCluster() {
        return clusterId == null ? environment.get(Connection.ID_VARIABLE) : clusterId;
    }

    /** Prints each warning about another cluster once. */
    void printWarningsOf(TenureClient client) {
        for (String warning : client.clusterWarnings()) {
            // The second half names the own cluster, of which the client may have learned more since.
            if (printedWarnings.add(warning.split(",", 2)[0])) {
                err.println("kv: warning: " + warning);
            }
        }
    }

    private Credentials credentials() {
        return CredentialOptions.credentialsIn(credentialOptions.over(environment));
    }

    CredentialOptions credentialOptions() {
        return credentialOptions;
    }

    /**
     * Returns a client for a command of many requests, which one stall of the cluster should not end. Unless the user has set the
     * timeout, it waits longer, but only after the cluster has responded once: a wrong address is still reported quickly.
     */
    TenureClient clientForLongCommand() {
        ParseResult parsed = parser.getParseResult();
        if (isInShell()
                || parsed.hasMatchedOption("--timeout")
                || parsed.subcommand().hasMatchedOption("--timeout")) {
            return client();
        }
        if (client().credentials().ca().isEmpty()) {
            client().getBytes(new byte[0]);
        } else {
            client().getAll(List.of()); // A user may lack the right to read any particular key.
        }
        return connection.client(cluster, pinnedCluster(), LONG_COMMAND_TIMEOUT, credentials());
    }

    /** Makes the current global options the defaults of all later commands. */
    void enterShell() {
        environment = credentialOptions.over(environment);
        shellOptions.put("--cluster", cluster);
        shellOptions.put("--cluster-id", clusterId);
        shellOptions.put("--timeout", timeout.toMillis() + "ms");
        shellOptions.put("--output", format.name().toLowerCase(Locale.ROOT));
    }

    boolean isInShell() {
        return !shellOptions.isEmpty();
    }

    /** Records whether the command has changed something, which decides the exit code if its output is lost. */
    void recordWrite(boolean hasChanged) {
        hasWritten = hasChanged;
    }

    /** Prints why a request to the cluster failed. */
    void printError(String message) {
        err.println("kv: " + message + connection.origin());
    }

    /** Returns an environment variable, or null if it is not set. */
    String variable(String name) {
        return environment.get(name);
    }

    InputStream in() {
        return in;
    }

    CommandOutput out() {
        return out;
    }

    PrintWriter err() {
        return err;
    }

    Format format() {
        return format;
    }

    /** What {@code --version} prints. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"tenure " + TenureVersion.current()};
        }
    }
}
