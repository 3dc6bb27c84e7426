package io.tenure.server.cli;

import io.tenure.config.Settings;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.MembersFile;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tenure begin}: lets a new cluster elect its first leader although a member has never started. */
@Command(
        name = "begin",
        description = {
            "Lets a new cluster elect its first leader without a member that has never run.",
            "A new cluster waits for every member before its first election, because a member"
                    + " that is down might have data that the others lack. Use this command only if you"
                    + " know that the missing member has no data. Run it on a stopped node, in place of \"kv init\"."
        },
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false)
final class BeginCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--conf", paramLabel = "FILE", required = true, description = "The node's settings file (YAML).")
    private String conf;

    @Option(
            names = "--without",
            paramLabel = "ID",
            required = true,
            split = ",",
            description = "The IDs of the members that have never stored data, separated by commas.")
    private List<Integer> without = new ArrayList<>();

    @Override
    public Integer call() {
        Settings settings = Settings.load(conf);
        List<Integer> members = settings.memberIds();
        for (int id : without) {
            if (id == settings.nodeId() || !members.contains(id)) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(),
                        "--without " + id + ": this is not the ID of another member; the other members are "
                                + settings.peerIds());
            }
        }
        new MembersFile(new FileDisk(), settings.nodeFolder(), settings.nodeId())
                .recordEmpty(members, settings.source().fileName(), without);
        PrintWriter out = spec.commandLine().getOut();
        out.println("Node " + settings.nodeId() + " will no longer wait for members " + without
                + " before it starts an election. Start the node now.");
        out.flush();
        return CommandLine.ExitCode.OK;
    }
}
