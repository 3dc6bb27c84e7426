package io.tenure.cli.common;

import io.tenure.cli.terminal.Progress;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.command.CommandOutput;
import io.tenure.command.QueuedMessages;
import java.io.InputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/** The global options of {@code kv}, and the streams and client that its subcommands share. Not thread-safe. */
public abstract class Invocation {
    private static final Duration LONG_COMMAND_TIMEOUT = Duration.ofSeconds(30);

    /** The value of {@code --cluster}, or null if it is not given. */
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

    /** The value of {@code --cluster-id}, or null if it is not given. */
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
            description = "Time limit for each request, including retries, such as 500ms or 1m (default: 5s, but 30s"
                    + " for revert, export and import outside the shell).")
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

    /** The environment variables. In kv shell, they include the credentials that the shell was started with. */
    private Map<String, String> environment;

    private final InputStream in;
    private final CommandOutput out;
    private final PrintWriter directErr;
    private volatile PrintWriter err;
    /** Null unless the current command has called {@link #queueMessages}. */
    private QueuedMessages queuedMessages;

    protected final Connection connection;
    protected CommandLine parser;
    /** The options with which a shell was started, which are the defaults for its lines; empty outside a shell. */
    protected final Map<String, String> shellOptions = new HashMap<>();
    /** Whether the current command has changed something. */
    private boolean hasWritten;

    /** Null until {@link #printsToTerminal} is called. */
    private Boolean isTerminal;

    private final Set<String> printedWarnings = new HashSet<>();

    protected Invocation(Map<String, String> environment, InputStream in, CommandOutput out, PrintWriter err) {
        this.environment = environment;
        this.in = in;
        this.out = out;
        this.err = err;
        directErr = err;
        connection = new Connection(environment.get(Connection.VARIABLE));
    }

    /** Returns the names of all subcommands. */
    public abstract List<String> commandNames();

    /** Returns a parser that has the subcommands which {@code words} need. */
    protected abstract CommandLine newParser(String... words);

    /** Runs one command line, or one line of a shell. */
    public int execute(String... words) {
        try {
            return parseAndRun(words);
        } finally {
            if (queuedMessages != null) {
                queuedMessages.close();
                queuedMessages = null;
                err = directErr;
            }
        }
    }

    /**
     * Prints the remaining messages of this command on another thread. A command that keeps a key alive must go on
     * while nobody reads standard error.
     */
    public void queueMessages() {
        if (queuedMessages == null) {
            queuedMessages = new QueuedMessages("kv", directErr);
            err = new PrintWriter(queuedMessages, true);
            parser.setErr(err);
        }
    }

    private int parseAndRun(String... words) {
        hasWritten = false;
        cluster = null;
        clusterId = null;
        credentialOptions = new CredentialOptions();
        parser = newParser(words);
        int code = parser.execute(words);
        connection.current().ifPresent(this::printWarningsOf);
        if (code != ExitCode.DONE || out.failure().isEmpty()) {
            return code;
        }
        err.println("kv: " + (hasWritten ? "the change was applied, but " : "") + "the output could not be written: "
                + out.failure().get().getMessage());
        return hasWritten ? ExitCode.UNKNOWN : ExitCode.NOT_DONE;
    }

    /** Returns a client with the options of the current command. */
    public TenureClient client() {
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
    public void printWarningsOf(TenureClient client) {
        for (String warning : client.clusterWarnings()) {
            // Ignore the text after the comma. It describes the client's own cluster, and may change between calls.
            if (printedWarnings.add(warning.split(",", 2)[0])) {
                err.println("kv: warning: " + warning);
            }
        }
    }

    private Credentials credentials() {
        return CredentialOptions.credentialsIn(credentialOptions.over(environment));
    }

    public CredentialOptions credentialOptions() {
        return credentialOptions;
    }

    /**
     * Returns a client for a command of many requests, which one stall of the cluster should not end. Unless the user
     * has set the timeout, it waits longer, but only after the cluster has responded once: a wrong address is still
     * reported quickly.
     */
    public TenureClient clientForLongCommand() {
        if (isInShell() || isGiven("--timeout")) {
            return client();
        }
        if (client().credentials().ca().isEmpty()) {
            client().getBytes(new byte[0]);
        } else {
            client().getAll(List.of()); // Reads no key, because the user may lack the right to any given key.
        }
        return connection.client(cluster, pinnedCluster(), LONG_COMMAND_TIMEOUT, credentials());
    }

    /** Whether the current command line has this option. */
    public boolean isGiven(String option) {
        ParseResult parsed = parser.getParseResult();
        return parsed.hasMatchedOption(option) || parsed.subcommand().hasMatchedOption(option);
    }

    /** Makes the current global options the defaults of all later commands. */
    public void enterShell() {
        environment = credentialOptions.over(environment);
        shellOptions.put("--cluster", cluster);
        shellOptions.put("--cluster-id", clusterId);
        shellOptions.put("--timeout", timeout.toMillis() + "ms");
        shellOptions.put("--output", format.name().toLowerCase(Locale.ROOT));
    }

    public boolean isInShell() {
        return !shellOptions.isEmpty();
    }

    /** Whether standard output is a terminal. Asking starts a process, so a shell asks only once. */
    public boolean printsToTerminal() {
        if (isTerminal == null) {
            isTerminal = Progress.isOutputTerminal();
        }
        return isTerminal;
    }

    /** Records whether the command has changed something, which decides the exit code if its output is lost. */
    public void recordWrite(boolean hasChanged) {
        hasWritten = hasChanged;
    }

    /** Prints why a request to the cluster failed. */
    public void printError(String message) {
        err.println("kv: " + message + connection.origin());
    }

    /** Prints a warning. Any thread may call it. */
    public void warn(String message) {
        err.println("kv: warning: " + message);
    }

    /** Returns an environment variable, or null if it is not set. */
    public String variable(String name) {
        return environment.get(name);
    }

    public InputStream in() {
        return in;
    }

    public CommandOutput out() {
        return out;
    }

    public PrintWriter err() {
        return err;
    }

    public Format format() {
        return format;
    }
}
