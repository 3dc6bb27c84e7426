package io.tenure.cli;

import io.tenure.client.ClientOptions;
import io.tenure.client.ClusterStatus;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.ReadResult;
import io.tenure.client.Step;
import io.tenure.client.StepResult;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.TransferResult;
import io.tenure.client.Versioned;
import io.tenure.client.WriteResult;
import io.tenure.command.CommandOutput;
import io.tenure.command.CommandProcess;
import io.tenure.protocol.TenureVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code kv} command. */
@Command(
        name = "kv",
        versionProvider = Kv.Version.class,
        description = "Reads and writes a Tenure cluster.",
        subcommands = {ScanCommand.class, WatchCommand.class},
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:refused, or bad usage",
            "2:certainly not done",
            "3:outcome unknown",
            "4:a condition did not hold"
        })
public final class Kv implements Callable<Integer> {
    static final int DONE = 0;
    static final int REFUSED = 1;
    static final int NOT_DONE = 2;
    static final int UNKNOWN = 3;
    static final int DID_NOT_HOLD = 4;

    /** How answers are printed. */
    enum Format {
        TEXT,
        JSON
    }

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Explain the command, and do nothing.")
    @SuppressWarnings("unused") // The parser acts on it.
    private boolean isHelpAsked;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version.")
    @SuppressWarnings("unused") // The parser acts on it.
    private boolean isVersionAsked;

    @Option(
            names = "--cluster",
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT,...",
            defaultValue = "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202",
            description = "Client addresses of the nodes (default: ${DEFAULT-VALUE}).")
    private String cluster;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = Time.class,
            description = "Time a command may take, as in 500ms, 5s, 1m (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "text|json",
            defaultValue = "text",
            description = "How answers are printed (default: ${DEFAULT-VALUE}).")
    private Format format;

    private final InputStream in;
    private CommandOutput out;
    private TenureClient client;
    private ClientOptions connected;
    /** The options with which a shell was started, which hold for each line that doesn't give them; empty outside. */
    private Map<String, String> shellOptions = Map.of();
    /** Whether the command under way has changed something. */
    private boolean hasWritten;

    private Kv(InputStream in) {
        this.in = in;
    }

    /**
     * Parses the arguments and runs what they ask for.
     *
     * @param args as given on the command line
     */
    public static void main(String[] args) {
        System.exit(CommandProcess.run("kv", REFUSED, args, (out, err, typed) -> run(System.in, out, err, typed)));
    }

    /** The command in this process; returns the exit code. */
    static int run(InputStream in, CommandOutput out, PrintWriter err, String... args) {
        Kv kv = new Kv(in);
        try {
            return kv.execute(out, err, args);
        } finally {
            kv.close();
        }
    }

    /** Runs one command line, or one line of a shell. */
    int execute(CommandOutput newOut, PrintWriter err, String... words) {
        out = newOut;
        hasWritten = false;
        int code = commandLine(out, err).execute(words);
        if (code != DONE || out.failure().isEmpty()) {
            return code;
        }
        err.println("kv: " + (hasWritten ? "done, but the answer" : "the answer") + " could not be printed: "
                + out.failure().get().getMessage());
        return hasWritten ? UNKNOWN : NOT_DONE;
    }

    private CommandLine commandLine(PrintWriter out, PrintWriter err) {
        return new CommandLine(this)
                .setOut(out)
                .setErr(err)
                .setExpandAtFiles(false) // A value is what was typed.
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setDefaultValueProvider(argument -> shellOptions.get(nameOf(argument)))
                .setExecutionStrategy(Kv::runUnlessHelp)
                .setExecutionExceptionHandler(Complaints::failed)
                .setParameterExceptionHandler(Complaints::misused);
    }

    /** Who has typed a key or a value beside an option for help may have meant text: nobody is told that it was written. */
    private static int runUnlessHelp(ParseResult parsed) {
        ParseResult command = parsed;
        while (command.hasSubcommand()) {
            command = command.subcommand();
        }
        boolean asksForHelp = parsed.isUsageHelpRequested() || command.isUsageHelpRequested();
        if (asksForHelp && !command.matchedPositionals().isEmpty()) {
            return Complaints.helpBesideText(command.commandSpec().commandLine());
        }
        if (parsed.isVersionHelpRequested() && parsed.hasSubcommand()) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(),
                    "--version cannot be combined with a command; nothing was done");
        }
        return new RunLast().execute(parsed);
    }

    private static String nameOf(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    @Override
    public Integer call() {
        throw new ParameterException(
                spec.commandLine(),
                "say what to do: set, get, delete, add, mset, mget, txn, scan, watch, expire, ttl, delete-prefix, status, slow, placement, transfer, shell or help");
    }

    @Command(
            name = "set",
            description = "Writes VALUE, or what a file holds, under KEY and waits until a majority has it on disk.",
            footer = "%nText that begins with a dash goes after --, as in: kv set -- KEY VALUE")
    int set(
            @Parameters(paramLabel = "KEY", description = "At most 4096 bytes of UTF-8.") String key,
            @Parameters(
                            paramLabel = "VALUE",
                            arity = "0..1",
                            description = "At most 1 MiB of UTF-8, unless the nodes allow more. Stored as it is typed.")
                    String value,
            @Option(
                            names = "--file",
                            paramLabel = "FILE",
                            description = "Take the value from there, to the last byte; - is standard input.")
                    String file,
            @Option(names = "--raw", description = "The file may hold any bytes, not just UTF-8.") boolean isRaw,
            @Option(
                            names = "--ttl",
                            paramLabel = "TIME",
                            converter = Time.class,
                            description =
                                    "The key expires after that time, as in 30s, 12h, 7d. Without it, it never does.")
                    Duration timeToLive,
            @Mixin ConditionOptions conditions,
            @Mixin Spelling spelling,
            @Mixin AskOption ask)
            throws IOException {
        if ((value == null) == (file == null)) {
            throw new ParameterException(
                    spec.commandLine().getSubcommands().get("set"),
                    value == null ? "a VALUE is missing, or --file FILE" : "VALUE and --file FILE exclude each other");
        }
        if (isRaw && file == null) {
            throw new ParameterException(
                    spec.commandLine().getSubcommands().get("set"),
                    "--raw applies only to --file FILE; to type a value of any bytes, use --hex");
        }
        if (isInShell() && ValueFile.STANDARD_INPUT.equals(file)) {
            throw new IOException("the shell reads commands from standard input; name a file");
        }
        byte[] keyBytes = spelling.bytes(key);
        byte[] valueBytes = file == null ? spelling.bytes(value) : ValueFile.read(file, in, isRaw || spelling.isHex());
        TypedTransaction typed = new TypedTransaction(spelling).when(key, conditions);
        Optional<String> keyText = Spelling.text(keyBytes);
        Optional<String> valueText = Spelling.text(valueBytes);
        if (!typed.conditionKeys.isEmpty() || timeToLive != null || keyText.isEmpty() || valueText.isEmpty()) {
            Step step = Step.set(keyBytes, valueBytes);
            return transact(
                    typed.then("set", key, timeToLive == null ? step : step.expiringIn(timeToLive)), ask, false);
        }
        WriteResult result = ask.set(client(), keyText.get(), valueText.get());
        hasWritten = true;
        Answers.printWritten(out, format, key, result);
        return DONE;
    }

    @Command(
            name = "delete",
            aliases = "del",
            description = "Deletes each KEY, all at once. Prints 1 for one that was there, else 0.")
    int delete(
            @Parameters(paramLabel = "KEY", arity = "1..*") List<String> keys,
            @Mixin ConditionOptions conditions,
            @Mixin Spelling spelling,
            @Mixin AskOption ask)
            throws IOException {
        TypedTransaction typed = new TypedTransaction(spelling);
        for (String key : keys) {
            typed.when(key, conditions);
        }
        for (String key : keys) {
            typed.read(List.of("delete", key));
        }
        return transact(typed, ask, true);
    }

    @Command(
            name = "add",
            description = "Adds N to the number under KEY, which is 0 if it is absent, and prints the sum.")
    int add(
            @Parameters(paramLabel = "KEY") String key,
            @Parameters(paramLabel = "N", arity = "0..1", description = "A whole number, negative too (default: 1).")
                    String amount,
            @Mixin ConditionOptions conditions,
            @Mixin Spelling spelling,
            @Mixin AskOption ask)
            throws IOException {
        return transact(
                new TypedTransaction(spelling)
                        .when(key, conditions)
                        .read(List.of("add", key, amount == null ? "1" : amount)),
                ask,
                true);
    }

    @Command(
            name = "delete-prefix",
            description = "Deletes the keys that begin with PREFIX, in steps, and prints how many.")
    int deletePrefix(
            @Parameters(paramLabel = "PREFIX") String prefix,
            @Option(names = "--all", description = "Allow the empty prefix, which deletes every key.")
                    boolean allowsAll,
            @Mixin Spelling spelling)
            throws IOException {
        if (prefix.isEmpty() && !allowsAll) {
            throw new IOException("the prefix is empty; to delete every key, add --all");
        }
        try {
            long deleted = client().deleteAll(KeyRange.prefix(spelling.bytes(prefix)));
            hasWritten = deleted > 0;
            printNumber("deleted", deleted);
            return DONE;
        } catch (NotDoneException | OutcomeUnknownException e) {
            err().println("kv: some keys may be gone, and others not; run it again. Its last step: " + e.getMessage());
            return UNKNOWN;
        }
    }

    @Command(name = "expire", description = "Has KEY expire after TIME from now. Does not hold if it is absent.")
    int expire(
            @Parameters(paramLabel = "KEY") String key,
            @Parameters(paramLabel = "TIME", description = "As in 30s, 12h, 7d; or never.") String time,
            @Mixin ConditionOptions conditions,
            @Mixin Spelling spelling,
            @Mixin AskOption ask)
            throws IOException {
        return transact(
                new TypedTransaction(spelling)
                        .when(key, conditions)
                        .read(List.of("if-present", key, "expire", key, time)),
                ask,
                false);
    }

    @Command(
            name = "ttl",
            description = "Prints the milliseconds that are left to KEY; -1 if it never expires, -2 if it is absent.")
    int timeToLive(@Parameters(paramLabel = "KEY") String key, @Mixin Spelling spelling) throws IOException {
        StepResult found = client().execute(Transaction.of(Step.get(spelling.bytes(key))))
                .steps()
                .get(0);
        printNumber("ttlMillis", found.timeToLive().map(Duration::toMillis).orElse(found.revision() == 0 ? -2L : -1L));
        return DONE;
    }

    @Command(name = "mset", description = "Writes up to 1000 keys, all at once.")
    int setMany(
            @Parameters(paramLabel = "KEY VALUE", arity = "1..*") List<String> words,
            @Mixin Spelling spelling,
            @Mixin AskOption ask)
            throws IOException {
        if (words.size() % 2 == 1) {
            throw new IOException("the value of '" + words.get(words.size() - 1) + "' is missing");
        }
        TypedTransaction typed = new TypedTransaction(spelling);
        for (int i = 0; i < words.size(); i += 2) {
            typed.read(List.of("set", words.get(i), words.get(i + 1)));
        }
        return transact(typed, ask, false);
    }

    @Command(
            name = "txn",
            description = "Takes all steps at once if all conditions hold, and prints a line for each step.",
            footer = {
                "%nConditions: " + TypedTransaction.CONDITIONS,
                "Steps: " + TypedTransaction.STEPS,
                "As in: kv txn if-value owner sam delete owner add released 1"
            })
    int transaction(
            @Parameters(paramLabel = "WORD", arity = "1..*", description = "Conditions, then steps.")
                    List<String> words,
            @Mixin Spelling spelling,
            @Mixin AskOption ask)
            throws IOException {
        return transact(new TypedTransaction(spelling).read(words), ask, true);
    }

    private int transact(TypedTransaction typed, AskOption ask, boolean tellsSteps) throws IOException {
        WriteResult result = ask.execute(client(), typed.transaction());
        hasWritten = result.changed();
        answers(typed.spelling).print(typed, result, tellsSteps);
        return result.held() ? DONE : DID_NOT_HOLD;
    }

    void printNumber(String name, long number) {
        if (format == Format.JSON) {
            Answers.printJson(out, json -> json.writeNumberField(name, number));
        } else {
            out.println(number);
        }
    }

    CommandOutput out() {
        return out;
    }

    PrintWriter err() {
        return spec.commandLine().getErr();
    }

    Format format() {
        return format;
    }

    boolean isInShell() {
        return !shellOptions.isEmpty();
    }

    private KeyAnswers answers(Spelling spelling) {
        return new KeyAnswers(out, spec.commandLine().getErr(), format, spelling);
    }

    @Command(
            name = "mget",
            description = "Prints the values of up to 1000 keys, all of one moment, a line for each.",
            footer = "%nA value that has control characters is printed with escapes, as with scan.")
    int getMany(
            @Parameters(paramLabel = "KEY", arity = "1..*") List<String> keys,
            @Option(
                            names = "--read",
                            paramLabel = "lease|quorum|follower|session",
                            description = "Who answers, as with get.")
                    ReadMode mode,
            @Mixin Spelling spelling)
            throws IOException {
        List<byte[]> bytes = new ArrayList<>();
        for (String key : keys) {
            bytes.add(spelling.bytes(key));
        }
        answers(spelling).print(keys, client().readAllBytes(bytes, readOptions(mode, null)));
        return DONE;
    }

    @Command(name = "get", description = "Prints the value of KEY; an empty line if there is none.")
    int get(
            @Parameters(paramLabel = "KEY") String key,
            @Option(
                            names = "--read",
                            paramLabel = "lease|quorum|follower|session",
                            description =
                                    "Who answers (default: lease). The leader by its lease, or confirmed by a majority; the"
                                            + " nearest node, confirmed by the leader; the nearest node, once it has all that this shell has"
                                            + " seen. All but session are linearizable.")
                    ReadMode mode,
            @Option(
                            names = "--max-staleness",
                            paramLabel = "TIME",
                            converter = Time.class,
                            description =
                                    "The nearest node answers if its data are not older than that, as in 500ms, 2s.")
                    Duration maxStaleness,
            @Option(
                            names = "--since",
                            paramLabel = "INDEX",
                            description =
                                    "With --read session: the node must have the log up to there. An earlier set or get told"
                                            + " it, as index, with -o json.")
                    Long sessionIndex,
            @Option(
                            names = "--revision",
                            description = "Print the revision in a line before the value; 0 if the key is absent."
                                    + " Like the first delete or condition, this ends the way back to release 0.1.0.")
                    boolean withRevision,
            @Option(
                            names = "--raw",
                            description =
                                    "Print the bytes of the value as they are, and no line end. With -o json, add valueBase64.")
                    boolean isRaw,
            @Mixin Spelling spelling)
            throws IOException {
        boolean bounded = maxStaleness != null || mode == ReadMode.BOUNDED;

        if (sessionIndex != null) {
            if (mode != ReadMode.SESSION || sessionIndex < 0) {
                throw new ParameterException(
                        spec.commandLine(), "--since is an index of the log, and goes with --read session");
            }
            client().continueSession(sessionIndex);
        }
        if (withRevision || isRaw || spelling.isHex()) {
            getBytes(key, readOptions(mode, maxStaleness), withRevision, isRaw, spelling);
            return DONE;
        }
        ReadResult result;
        try {
            result = client().read(key, readOptions(mode, maxStaleness));
        } catch (InvalidRequestException e) {
            if (format == Format.TEXT) {
                throw e;
            }
            // The value may not be text. If the request is wrong for another reason, this read is refused too.
            getBytes(key, readOptions(mode, maxStaleness), false, false, spelling);
            return DONE;
        }
        if (format == Format.TEXT) {
            String value = result.value().orElse("");
            out.println(isInShell() ? answers(spelling).oneLine(key, value) : value);
        } else {
            Answers.printReadAsJson(out, key, result, mode != null || bounded);
        }
        if (bounded && format == Format.TEXT) {
            // Beside the value, so that scripts get nothing else on standard output.
            result.age()
                    .ifPresent(age -> spec.commandLine()
                            .getErr()
                            .println("kv: from node " + result.node() + ", at most " + age.toMillis() + " ms old"));
        }
        return DONE;
    }

    private void getBytes(String key, ReadOptions options, boolean withRevision, boolean isRaw, Spelling spelling)
            throws IOException {
        byte[] keyBytes = spelling.bytes(key);
        Versioned found = client().readAllBytes(List.of(keyBytes), options).get(0);
        if (withRevision && found.revision() == Versioned.NO_REVISION) {
            // Keys have revisions from the cluster's first transaction on.
            found = client().execute(Transaction.of(Step.get(keyBytes)))
                    .steps()
                    .get(0)
                    .previous()
                    .orElseThrow();
        }
        if (withRevision && format == Format.TEXT) {
            out.println(found.revision());
        }
        if (isRaw && format == Format.TEXT) {
            found.bytes().ifPresent(out.stream()::writeBytes);
        } else if (isRaw) {
            answers(spelling).printRawJson(key, found);
        } else if (isInShell()) {
            answers(spelling).print(key, found);
        } else {
            answers(spelling).printAlone(key, found);
        }
    }

    ReadOptions readOptions(ReadMode mode, Duration maxStaleness) {
        if (maxStaleness != null && mode != null && mode != ReadMode.BOUNDED) {
            throw new ParameterException(spec.commandLine(), "--max-staleness goes without --read");
        }
        try {
            return maxStaleness == null
                    ? ReadOptions.of(mode == null ? ReadMode.LEASE : mode)
                    : ReadOptions.notOlderThan(maxStaleness);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    @Command(name = "status", description = "Shows how each node sees itself. Done if one of them answers.")
    int status() {
        return Answers.printStatus(out, format, client().status()) ? DONE : NOT_DONE;
    }

    @Command(name = "slow", description = "Shows the slowest writes of late, and where their time went at the leader.")
    int slow() {
        // At the same time: a node that is silent takes a whole timeout.
        CompletableFuture<List<String>> missing = client().statusAsync().handle(SlowTable::missing);
        SlowTable.print(out, format, client().slowWrites());
        missing.join().forEach(spec.commandLine().getErr()::println);
        return DONE;
    }

    @Command(
            name = "placement",
            description =
                    "Tells what clients would wait for distance alone if other nodes led, as the leader has measured it.")
    int placement() {
        ClusterStatus status = client().status();
        if (status.placement().isEmpty()) {
            spec.commandLine().getErr().println("kv: not done: no leader has answered that knows the distances");
            return NOT_DONE;
        }
        PlacementTable.print(out, format, status);
        return DONE;
    }

    @Command(
            name = "transfer",
            description = "Has NODE lead, or the follower that can best take over. Other clients see no error of it.")
    int transfer(
            @Parameters(paramLabel = "NODE", arity = "0..1", description = "Id of the node that is to lead.")
                    Integer node) {
        TransferResult result = node == null ? client().transfer() : client().transfer(node);
        hasWritten = true;
        Answers.printTransfer(out, format, result);
        return DONE;
    }

    @Command(
            name = "shell",
            description =
                    "Reads commands line by line, from a terminal or a script, over one connection. Exits with the code"
                            + " of the first line that failed.")
    int shell(
            @Option(
                            names = "--no-history",
                            description =
                                    "Keep nothing of what is typed. Otherwise a terminal's lines, values too, stand in"
                                            + " ~/.kv_history, for its owner alone; a line that begins with a space never does.")
                    boolean hasNoHistory) {
        client();
        shellOptions = Map.of(
                "--cluster",
                cluster,
                "--timeout",
                timeout.toMillis() + "ms",
                "--output",
                format.name().toLowerCase(Locale.ROOT));
        return new Shell(this, cluster, out, spec.commandLine().getErr()).run(in, !hasNoHistory);
    }

    @Command(name = "help", description = "Explains a command, or lists them all.")
    int help(@Parameters(paramLabel = "COMMAND", arity = "0..1", description = "Its name.") String command) {
        CommandLine asked = command == null
                ? spec.commandLine()
                : spec.commandLine().getSubcommands().get(command);
        if (asked == null) {
            throw new ParameterException(spec.commandLine(), "there is no command '" + command + "'");
        }
        asked.usage(out);
        return DONE;
    }

    /** Connected as the command asks for. In a shell that is mostly as before; if not, a session goes on all the same. */
    TenureClient client() {
        try {
            ClientOptions wanted =
                    ClientOptions.of(cluster).withTimeout(timeout).withNativeTransport(false);
            if (!wanted.equals(connected)) {
                boolean isSameCluster =
                        connected != null && connected.addresses().equals(wanted.addresses());
                long seen = isSameCluster ? client.sessionIndex() : 0;
                close();
                client = TenureClient.connect(wanted);
                client.continueSession(seen);
                connected = wanted;
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        return client;
    }

    private void close() {
        if (client != null) {
            client.close();
        }
    }

    /** Times with a unit. */
    static final class Time implements ITypeConverter<Duration> {
        private static final List<String> UNITS = List.of("ms", "s", "m", "h", "d");
        private static final long[] MILLIS = {1, 1_000, 60_000, 3_600_000, 86_400_000};

        @Override
        public Duration convert(String text) {
            for (int i = 0; i < UNITS.size(); i++) {
                String digits = text.endsWith(UNITS.get(i))
                        ? text.substring(0, text.length() - UNITS.get(i).length())
                        : "";
                if (!digits.isEmpty() && digits.length() <= 8 && digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
                    return Duration.ofMillis(Long.parseLong(digits) * MILLIS[i]);
                }
            }
            throw new CommandLine.TypeConversionException("'" + text
                    + "' is no time; write a whole number of up to 8 digits and one of ms, s, m, h, d: 500ms, 5s");
        }
    }

    /** What {@code --version} prints. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"tenure " + TenureVersion.current()};
        }
    }
}
