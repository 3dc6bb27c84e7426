package io.tenure.server.cli;

import ch.qos.logback.classic.Level;
import io.tenure.command.CommandProcess;
import io.tenure.command.JvmLimits;
import io.tenure.command.LaunchMechanism;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.protocol.TenureVersion;
import io.tenure.replica.members.StoredMembers;
import io.tenure.server.AbsentAddressException;
import io.tenure.server.NodeProcess;
import io.tenure.server.NodeSecurity;
import io.tenure.server.TenureNode;
import io.tenure.server.certs.CertsException;
import io.tenure.server.demo.DemoCommand;
import io.tenure.server.demo.DemoException;
import io.tenure.server.join.JoinException;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.JournalFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.security.Security;
import java.security.cert.CertificateNotYetValidException;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The command line of a node. Each error is printed as one message on standard error. The exit code says whether the
 * node refused to start ({@value #REFUSED}, or {@value #NOT_YET} if the cause may be temporary) or failed while it was
 * running ({@value #FAILED}).
 */
@Command(
        description = "Runs a node of a Tenure cluster until it receives Ctrl-C or SIGTERM.",
        versionProvider = Main.Version.class,
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:The command succeeded.",
            "1:The node refused to start, or the command failed.",
            "2:The node failed while it was running.",
            "75:The node's address, or the cluster to join, is not available yet, or its certificate is not valid yet. A later start may succeed.",
            "143:The node was stopped with SIGTERM (130 after Ctrl-C)."
        },
        sortOptions = false)
final class Main implements Callable<Integer> {
    /** The arguments or settings are invalid, the data is unusable, or a port is in use. */
    static final int REFUSED = 1;

    /** The node failed while it was running. */
    static final int FAILED = 2;

    /**
     * The cause may pass, as when the network or the clock is not ready after a boot. This is EX_TEMPFAIL of
     * sysexits.h.
     */
    static final int NOT_YET = 75;

    /** The time limit for a shutdown. A write that is not synced by then was never acknowledged. */
    private static final long STOP_MILLIS_MAX = 10_000;

    /** Commands of kv that operators are likely to try here, next to restore and verify. */
    private static final Set<String> KV_COMMANDS = Set.of("backup", "export", "import", "members", "status", "user");

    private final NodeProcess.Starter starter;
    private final NodeOutput output = new NodeOutput();

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--conf",
            paramLabel = "FILE",
            description =
                    "The node's settings file, in YAML. node0.yaml is a sample, and docs/configuration.md explains every setting.")
    private String conf;

    @Option(names = "--check", description = "Validate the settings, print a summary of them, and exit.")
    private boolean check;

    private Main(NodeProcess.Starter starter) {
        this.starter = starter;
    }

    /**
     * Runs a node.
     *
     * @param args as given on the command line
     */
    public static void main(String[] args) {
        LaunchMechanism.forNode(Runtime.version().feature()).select();
        configureLibraries();
        if (Boolean.getBoolean(TrainingRun.PROPERTY)) {
            System.exit(TrainingRun.run());
        }
        if (Boolean.getBoolean(DemoCommand.CHILD_PROPERTY)) {
            Thread watcher = new Thread(Main::exitAtEndOfInput, "tenure-demo-watcher");
            watcher.setDaemon(true);
            watcher.start();
        }
        int code = CommandProcess.run(
                programName(),
                REFUSED,
                args,
                (out, err, typed) -> commandLine(TenureNode::start, typed)
                        .setOut(out)
                        .setErr(err)
                        .setExecutionStrategy(Main::runInOwnProcess)
                        .execute(typed));
        // Do not call exit on success: the shutdown hook may be running, and a second exit would then block forever.
        if (code != CommandLine.ExitCode.OK) {
            System.exit(code);
        }
    }

    /** Changes settings of the whole JVM, which Netty and picocli read at their first use. */
    private static void configureLibraries() {
        Properties properties = System.getProperties();
        // Netty's leak detection takes a stack trace for one in 128 buffers; node/fuzz.sh ports looks for leaks.
        properties.putIfAbsent("io.netty.leakDetection.level", "disabled");
        // Registering Netty's events starts the flight recorder's machinery.
        properties.putIfAbsent("io.netty.jfr.enabled", "false");
        // Picocli loads these types by reflection, and no option uses its converters for them.
        properties.putIfAbsent("picocli.converters.excludes", "java.(sql|time).*");
        properties.putIfAbsent("picocli.disable.closures", "true");
        // The JVM caches DNS results for 30 s by default, which would hide a restarted peer's new address.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    /**
     * Exits when standard input closes. It is a pipe from the demo process, so it closes even if the demo gets kill -9.
     */
    private static void exitAtEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            logger().warn("cannot read the pipe from the demo: {}", e.getMessage());
        }
        System.exit(CommandLine.ExitCode.OK);
    }

    /** The name that begins each error message. */
    private static String programName() {
        String typed = System.getProperty(DemoCommand.LAUNCHER_PROPERTY, "node.jar");
        return typed.substring(typed.lastIndexOf('/') + 1);
    }

    /**
     * Returns the command line, which starts nodes with the given starter. Picocli builds each subcommand by
     * reflection, which is slow, so they are left out if {@code words} only start a node.
     */
    static CommandLine commandLine(NodeProcess.Starter starter, String... words) {
        CommandLine line = new CommandLine(new Main(starter));
        if (words.length != 2 || !words[0].equals("--conf")) {
            line.addSubcommand(DemoCommand.class)
                    .addSubcommand(CertsCommand.class)
                    .addSubcommand(JoinCommand.class)
                    .addSubcommand(VerifyCommand.class)
                    .addSubcommand(RejoinCommand.class)
                    .addSubcommand(BeginCommand.class)
                    .addSubcommand(RestoreCommands.FromBackup.class)
                    .addSubcommand(RestoreCommands.FromSurvivor.class)
                    .addSubcommand(ToEtcdCommand.class);
        }
        line.setExpandAtFiles(false); // A file name may begin with @.
        line.setCommandName(System.getProperty(DemoCommand.LAUNCHER_PROPERTY, "java -jar node.jar"));
        line.setParameterExceptionHandler(Main::refuseUsage);
        line.setExecutionExceptionHandler(Main::report);
        line.setExecutionStrategy(Main::runIfRuntimeSuffices);
        return line;
    }

    /**
     * Takes over the log and the signals if a node is to run. Tests that share their JVM with a node leave this out.
     */
    private static int runInOwnProcess(CommandLine.ParseResult parsed) {
        CommandLine.ParseResult command = parsed.hasSubcommand() ? parsed.subcommand() : parsed;
        Object type = command.commandSpec().userObject();
        if ((type instanceof Main || type instanceof JoinCommand)
                && command.hasMatchedOption("--conf")
                && !command.hasMatchedOption("--check")) {
            CommandLine line = parsed.commandSpec().commandLine();
            line.setErr(line.<Main>getCommand().output.start(programName(), line.getErr()));
            IgnoredSignals.install();
        }
        return runIfRuntimeSuffices(parsed);
    }

    /** Refuses to run a node without the module jdk.management, so that it does not join a cluster and then fail. */
    private static int runIfRuntimeSuffices(CommandLine.ParseResult parsed) {
        boolean runsNode = parsed.hasSubcommand()
                ? Set.of("join", "demo")
                        .contains(parsed.subcommand().commandSpec().name())
                : parsed.hasMatchedOption("--conf");
        if (runsNode && ModuleLayer.boot().findModule("jdk.management").isEmpty()) {
            parsed.commandSpec()
                    .commandLine()
                    .getErr()
                    .println(programName() + ": " + JvmLimits.lacks("the module jdk.management"));
            return REFUSED;
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    @Override
    public Integer call() throws Exception {
        if (conf == null || conf.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--conf FILE is missing");
        }
        Settings settings = Settings.load(conf);
        if (check) {
            return check(settings, conf);
        }
        // Netty passes keys through key stores in memory, with an empty password. Hashing that takes half a second.
        // Only a node may skip it, because it writes no key store to a file.
        System.getProperties().putIfAbsent("keystore.pkcs12.keyPbeIterationCount", "1");
        run(settings, conf, node -> {});
        return CommandLine.ExitCode.OK;
    }

    /**
     * Compares the settings with the data directory, loads the certificates, and prints the settings. Returns the exit
     * code.
     */
    int check(Settings settings, String file) {
        StoredMembers.read(settings, new FileDisk());
        new RefusalFile(new FileDisk(), settings.nodeFolder()).readForStart(settings.nodeId());
        PrintWriter out = spec.commandLine().getOut();
        try (NodeSecurity security = new NodeSecurity(settings)) {
            out.println(file + " is valid");
            out.println(settings.summary());
            security.tls()
                    .ifPresent(tls -> out.println(
                            "the certificate expires at " + tls.keys().certificateExpiry() + ", and the CA at "
                                    + tls.keys().caExpiry()));
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    /** Runs a node until it is stopped. {@code file} is the name of its settings file. */
    void run(Settings settings, String file, Consumer<NodeProcess> onStarted)
            throws InterruptedException, RanException {
        logFrom(settings.logLevel());
        logger().info("tenure {} is starting with {}, {}", TenureVersion.current(), file, settings.timingSummary());
        ArchiveNotice.log();
        if (settings.earlyCommit().get(false)) {
            logger().info(
                            "earlyCommit is on: while this node leads, distant followers confirm the writes of their clients");
        }
        if (settings.quorumReads()) {
            logger().info("quorumReads is on: a majority confirms every linearizable read of this node");
        }
        if (FileDisk.IS_WINDOWS) {
            logger().warn(
                            "Tenure supports Windows for development only. Java cannot sync a directory there, so a crash can lose acknowledged writes");
        }
        CompilerDirectives.addInBackground();
        NodeProcess node = start(settings);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node), "tenure-stop"));
        IdleMemory.startInBackground();
        onStarted.accept(node);
        Throwable failure = node.awaitStop();
        if (failure != null) {
            throw new RanException(failure);
        }
    }

    private NodeProcess start(Settings settings) throws RanException {
        try {
            return starter.start(settings);
        } catch (OutOfMemoryError e) {
            // Only the text tells this from a heap that is too small, which no restart would fix.
            if (String.valueOf(e.getMessage()).contains("native thread")) {
                throw new RanException(e);
            }
            throw settings.source()
                    .refuse(
                            "limits",
                            "sum of all",
                            "the JVM has too little memory: " + e.getMessage(),
                            "smaller limits, or a larger -Xmx");
        }
    }

    /**
     * Runs in the shutdown hook, so that SIGTERM and Ctrl-C let writes finish. The wait is limited, because a disk may
     * hang.
     */
    private void stop(NodeProcess node) {
        logger().info("stopping");
        Thread closing = new Thread(node::close, "tenure-close");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(STOP_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (closing.isAlive()) {
            logger().error(
                            "the node did not stop within {} ms, perhaps because the disk hangs; exiting anyway",
                            STOP_MILLIS_MAX);
            output.awaitWritten();
            Runtime.getRuntime().halt(FAILED);
        }
        logger().info("stopped");
        output.awaitWritten();
    }

    /** This is not a constant, because a logger may read the environment before the launch mechanism is selected. */
    private static Logger logger() {
        return LoggerFactory.getLogger(Main.class);
    }

    static void logFrom(Settings.LogLevel level) {
        Logger root = LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ((ch.qos.logback.classic.Logger) root).setLevel(Level.toLevel(level.name()));
    }

    private static int refuseUsage(ParameterException refused, String[] args) {
        CommandLine line = refused.getCommandLine();
        String message = refused.getMessage();
        if (refused instanceof UnmatchedArgumentException unmatched) {
            String argument = unmatched.getUnmatched().get(0);
            if (line.getParent() == null && KV_COMMANDS.contains(argument)) {
                print(line, argument + " is a command of the client. Run \"kv " + argument + "\"");
                return REFUSED;
            }
            message = (argument.startsWith("-") ? "unknown option " : "unexpected argument ")
                    + SettingsException.quote(argument);
        }
        print(line, message.lines().findFirst().orElse("bad usage") + "; see --help");
        return REFUSED;
    }

    private static int report(Exception thrown, CommandLine line, CommandLine.ParseResult result) {
        boolean ran = thrown instanceof RanException;
        Throwable failure = ran ? thrown.getCause() : thrown;
        boolean isForUsers = failure instanceof SettingsException
                || failure instanceof CertsException
                || failure instanceof DemoException
                || failure instanceof JoinException
                || failure instanceof StorageException
                || failure instanceof JournalFailure;
        if (!isForUsers) {
            logger().error("internal error", failure);
        }
        // The message comes last if both streams lead to the same place.
        line.getCommandSpec().root().commandLine().<Main>getCommand().output.awaitWritten();
        print(line, isForUsers ? failure.getMessage() : "internal error: " + failure);
        if (ran) {
            return FAILED;
        }
        return mayPass(failure, line) ? NOT_YET : REFUSED;
    }

    private static boolean mayPass(Throwable failure, CommandLine line) {
        Object command = line.getCommand();
        boolean startsNode = (command instanceof Main || command instanceof JoinCommand)
                && !line.getParseResult().hasMatchedOption("--check");
        // After a boot, the clock may not have been set yet.
        return (startsNode && failure.getCause() instanceof CertificateNotYetValidException)
                || failure instanceof AbsentAddressException
                || (failure instanceof JoinException join && join.mayPass());
    }

    private static void print(CommandLine line, String message) {
        PrintWriter err = line.getErr();
        err.println(programName() + ": " + message);
        err.flush();
    }

    /** Marks a failure that happened after the node had started, or that a restart may fix. */
    static final class RanException extends Exception {
        private static final long serialVersionUID = 1;

        RanException(Throwable cause) {
            super(cause);
        }
    }

    /** What {@code --version} prints. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"tenure " + TenureVersion.current()};
        }
    }
}
