package io.tenure.server.cli;

import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.server.join.AddressWatch;
import io.tenure.server.join.Joiner;
import io.tenure.storage.disk.FileDisk;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code tenure join}: adds a node to a running cluster, and runs it. */
@Command(
        name = "join",
        description = {
            "Adds this node to a running cluster as a learner, and runs it. A learner receives all data, but does not vote until you run \"kv members add ID\".",
            "If the node has joined before, this simply starts it, so use the same command for every start."
        },
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false)
final class JoinCommand implements Callable<Integer> {
    @ParentCommand
    private Main main;

    @Option(
            names = "--conf",
            paramLabel = "FILE",
            required = true,
            description =
                    "The node's settings file. It needs the cluster's clusterId, but no members. Without nodeId, the cluster chooses one.")
    private String conf;

    @Option(
            names = "--cluster",
            paramLabel = "HOST:PORT",
            split = ",",
            required = true,
            description = "The client addresses of some members.")
    private List<String> cluster = List.of();

    @Mixin
    private NewNodeOptions node = new NewNodeOptions();

    @Option(
            names = "--replaces",
            paramLabel = "ID",
            split = ",",
            description = "Once this node has caught up, make it a voter and remove that member.")
    private List<Integer> replaces = List.of();

    @Option(
            names = "--auto",
            description =
                    "For orchestrators, which give all nodes the same --cluster list of all nodes. The node waits for the cluster, becomes a"
                            + " voter, and replaces the member that has its address. If all nodes are new, \"kv init --single-member\" founds the cluster on the first of the list.")
    private boolean isAuto;

    @Option(
            names = "--check",
            description =
                    "Validate the settings and the options, print a summary, and exit without contacting the cluster.")
    private boolean isCheck;

    @Override
    public Integer call() throws Exception {
        List<HostPort> addresses = cluster.stream()
                .filter(text -> !text.isBlank())
                .map(text -> node.address("--cluster", text))
                .toList();
        node.require(!addresses.isEmpty(), "--cluster has no address");
        NewNodeSettings file = node.load(conf);
        if (isCheck) {
            return main.check(
                    file.as(Joiner.existingId(new FileDisk(), file)
                            .orElse(file.provisional().nodeId())),
                    conf);
        }
        Main.logFrom(file.provisional().logLevel());
        Joiner joiner = new Joiner(new FileDisk(), file, new Joiner.Options(addresses, replaces, isAuto));
        Settings settings = joiner.register();
        main.run(settings, conf, started -> {
            if (joiner.becomesVoter()) {
                inBackground("tenure-join", () -> joiner.promote(settings));
            }
            if (isAuto) {
                inBackground("tenure-address-watch", () -> new AddressWatch(settings).run(started));
            }
        });
        return CommandLine.ExitCode.OK;
    }

    @FunctionalInterface
    private interface Task {
        void run() throws InterruptedException;
    }

    private static void inBackground(String name, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }
}
