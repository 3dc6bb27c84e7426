package io.tenure.server.demo;

import static io.tenure.protocol.ShellWords.quoted;

import io.tenure.server.demo.DemoPorts.Use;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocketFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command line of {@code tenure demo}, and what it prints. It fails with a {@link DemoException}. */
@Command(
        name = "demo",
        description = {
            "Runs a three-node cluster on this machine until you press Ctrl-C.",
            "The nodes listen on 127.0.0.1 only. Their data is kept for the next start."
        },
        sortOptions = false)
public final class DemoCommand implements Callable<Integer> {
    /** The system property with the name by which the launcher was called. It is not set with {@code java -jar}. */
    public static final String LAUNCHER_PROPERTY = "tenure.command";

    /**
     * The system property that makes a node exit when its standard input closes, which happens if the demo is killed.
     */
    public static final String CHILD_PROPERTY = "tenure.demo.child";

    /** The launcher puts the nodes' JVM options into this variable. */
    private static final String JVM_VARIABLE = "TENURE_DEMO_JVM";

    private static final String DATA_DEFAULT = "tenure-demo";
    private static final String ROW = "%-4s  %-7s  %-15s  %-15s  %s%n";

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The directory for the nodes' data, settings and logs (default: ${DEFAULT-VALUE}).")
    private String data = DATA_DEFAULT;

    @Option(
            names = "--base-port",
            paramLabel = "P",
            description =
                    "Node N uses port P+200+N for clients, P+100+N for peers, P+260+N for Redis, P+270+N for Redis"
                            + " Cluster, P+280+N for HTTP and P+290+N for etcd's clients (default: ${DEFAULT-VALUE}). With the"
                            + " default, node 0 takes etcd's usual port 2379 instead if that is free.")
    private int basePort = DemoPorts.BASE_DEFAULT;

    @Option(
            names = "--secure",
            description =
                    "Use TLS and authentication on all ports. This creates certificates in DIR/certs, and DIR/env.sh,"
                            + " which you source to connect as root. DIR stays secured from then on, even without this option.")
    private boolean isSecureRequested;

    @Option(names = "--etcd", description = "Give node 0 port 2379 if that is free, with any --base-port.")
    private boolean asksForUsualEtcdPort;

    @Option(names = "--no-etcd", description = "Leave the ports for etcd's clients closed.")
    private boolean omitsEtcd;

    @Option(
            names = "--restart",
            paramLabel = "ID",
            description = "Restart node 0, 1 or 2 of the demo that is running in DIR, for example after you killed it.")
    private Integer restart;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    @SuppressWarnings("unused") // Picocli handles this option itself.
    private boolean isHelpRequested;

    public DemoCommand() {}

    @Override
    public Integer call() throws DemoException, InterruptedException {
        check(!data.isEmpty(), "--data must name a directory");
        check(
                basePort >= DemoPorts.BASE_MIN && basePort <= DemoPorts.BASE_MAX,
                "--base-port must be from " + DemoPorts.BASE_MIN + " to " + DemoPorts.BASE_MAX + ", not " + basePort);
        check(
                restart == null || (restart >= 0 && restart < DemoPorts.NODES),
                "--restart must be 0, 1 or 2, not " + restart);
        check(!(asksForUsualEtcdPort && omitsEtcd), "use --etcd or --no-etcd, not both");
        check(
                restart == null || !(asksForUsualEtcdPort || omitsEtcd),
                "--restart keeps the settings of the node, so leave out " + (omitsEtcd ? "--no-etcd" : "--etcd"));
        DemoDirectory directory = new DemoDirectory(data);
        try {
            if (restart == null) {
                run(directory, DemoPorts.choose(basePort, !omitsEtcd, asksForUsualEtcdPort));
            } else {
                requestRestart(directory, restart);
            }
        } catch (IOException e) {
            throw new DemoException("the demo in " + directory.absoluteName() + " failed: " + e, e);
        }
        return CommandLine.ExitCode.OK;
    }

    private void check(boolean isValid, String message) {
        if (!isValid) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private void run(DemoDirectory directory, DemoPorts ports) throws DemoException, IOException, InterruptedException {
        if (!directory.hasRunningDemo()) { // If a demo is running, the directory lock gives a clearer error.
            ports.checkFree();
        }
        FileChannel lock = directory.createAndLock();
        try (lock) {
            directory.checkSettings();
            DemoSecurity security = new DemoSecurity(directory);
            boolean isSecured = isSecureRequested || security.wasSecured();
            Optional<SSLSocketFactory> rootSockets = isSecured ? Optional.of(security.prepare()) : Optional.empty();
            directory.writeSettings(ports, isSecured);
            DemoCluster cluster = new DemoCluster(nodeCommand(), directory, ports, rootSockets, out());
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stopOnSignal(cluster, directory), "tenure-stop"));
            try {
                out().println("Starting three nodes. The data directory is " + directory.absoluteName());
                if (cluster.start()) {
                    printCluster(cluster, ports, directory, isSecured);
                    cluster.supervise(node -> out().println("To restart it, run: " + restartCommand(node, directory)));
                }
            } finally {
                cluster.stop();
            }
        }
    }

    private void stopOnSignal(DemoCluster cluster, DemoDirectory directory) {
        try {
            if (cluster.stop()) {
                out().println("\nThe demo has stopped. Its data remains in " + directory.absoluteName());
            }
        } catch (IOException | InterruptedException e) {
            spec.commandLine().getErr().println("The demo did not stop cleanly: " + e);
        }
    }

    private static List<String> nodeCommand() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        String options = System.getenv().getOrDefault(JVM_VARIABLE, "").strip();
        if (!options.isEmpty()) {
            command.addAll(List.of(options.split("\\s+")));
        }
        String launcher = System.getProperty(LAUNCHER_PROPERTY);
        if (launcher != null) {
            command.add("-D" + LAUNCHER_PROPERTY + "=" + launcher);
        }
        command.addAll(List.of("-D" + CHILD_PROPERTY + "=true", "-jar", System.getProperty("java.class.path")));
        return command;
    }

    private void printCluster(DemoCluster cluster, DemoPorts ports, DemoDirectory directory, boolean isSecured) {
        PrintWriter out = out();
        out.printf("%n" + ROW, "NODE", "PID", "CLIENT", "REDIS", "HTTP");
        for (int node = 0; node < DemoPorts.NODES; node++) {
            out.printf(
                    ROW,
                    node,
                    cluster.pid(node),
                    ports.address(Use.CLIENT, node),
                    ports.address(Use.REDIS, node),
                    ports.address(Use.HTTP, node));
        }
        String launcher = System.getProperty(LAUNCHER_PROPERTY, "");
        String kv = quoted(launcher.substring(0, launcher.lastIndexOf('/') + 1) + "kv")
                + (basePort == DemoPorts.BASE_DEFAULT ? "" : " --cluster " + ports.addresses(Use.CLIENT));
        String redisCli = "redis-cli";
        String curl = "curl ";
        if (isSecured) {
            redisCli += " --tls " + DemoSecurity.CLIENT_OPTIONS;
            curl += DemoSecurity.CLIENT_OPTIONS + " https://";
            out.println(
                    "\nThe cluster is secured. Try these commands in another terminal; the first sets the credentials of root:");
            out.println("  . " + quoted(new DemoSecurity(directory).envFileName()));
        } else {
            out.println("\nTry these commands in another terminal:");
        }
        out.println("  " + kv + " set greeting hello");
        out.println("  " + redisCli + " -p " + ports.port(Use.REDIS, 0) + " get greeting");
        out.println("  " + curl + ports.address(Use.HTTP, 0) + "/keys/greeting");
        if (ports.hasEtcd()) {
            out.println("  etcdctl --endpoints " + ports.addresses(Use.ETCD)
                    + (isSecured ? " " + DemoSecurity.CLIENT_OPTIONS : "") + " get greeting");
        }
        out.println("\nOpen the console in a browser: " + (isSecured ? "https://" : "http://")
                + ports.address(Use.HTTP, 0) + "/ui/");
        out.println("\nTo see a failover, kill a node by its PID. To restart node 0, for example, run:");
        out.println("  " + restartCommand(0, directory));
        out.println("\nThe cluster is ready. Press Ctrl-C to stop it.");
    }

    private String restartCommand(int node, DemoDirectory directory) {
        String launcher = System.getProperty(LAUNCHER_PROPERTY);
        return (launcher == null ? "java -jar " + quoted(System.getProperty("java.class.path")) : quoted(launcher))
                + " demo --restart " + node + " --data " + quoted(directory.absoluteName());
    }

    /**
     * Asks the running demo to restart a node, so that the node remains its child process. The demo deletes the request
     * file when it is done.
     */
    private void requestRestart(DemoDirectory directory, int node) throws DemoException, IOException {
        checkRunning(directory);
        if (isSecureRequested && !new DemoSecurity(directory).wasSecured()) {
            throw new DemoException("--restart cannot secure a running demo. Stop it with Ctrl-C, and start it with"
                    + " --secure; it keeps its data.");
        }
        Files.writeString(directory.restartRequest(node), "");
        long deadline =
                System.nanoTime() + DemoCluster.START_TIME_MAX.multipliedBy(2).toNanos();
        while (Files.exists(directory.restartRequest(node))) {
            checkRunning(directory);
            if (System.nanoTime() - deadline > 0) {
                throw new DemoException("the demo did not restart node " + node + ". Check whether it is paused.");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(DemoCluster.POLL_MILLIS));
        }
        if (!Files.exists(directory.pid(node))) {
            throw new DemoException("node " + node + " did not start. " + directory.lastLines(node));
        }
        out().println("Node " + node + " is running again, with PID "
                + Files.readString(directory.pid(node)).strip() + ".");
    }

    private static void checkRunning(DemoDirectory directory) throws DemoException, IOException {
        if (!directory.hasRunningDemo()) {
            throw new DemoException("no demo is running in " + directory.absoluteName()
                    + ". If it uses another directory, name that with --data.");
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
