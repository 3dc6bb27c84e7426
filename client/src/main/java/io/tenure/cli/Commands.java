package io.tenure.cli;

import io.tenure.cli.backup.BackupCommand;
import io.tenure.cli.cluster.ClientsCommand;
import io.tenure.cli.cluster.ClusterCommands;
import io.tenure.cli.cluster.InitCommand;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.history.HistoryCommand;
import io.tenure.cli.history.PurgeCommand;
import io.tenure.cli.history.RevertCommand;
import io.tenure.cli.keys.GetCommand;
import io.tenure.cli.keys.LockCommand;
import io.tenure.cli.keys.ReadCommands;
import io.tenure.cli.keys.ScanCommand;
import io.tenure.cli.keys.SetCommand;
import io.tenure.cli.keys.WatchCommand;
import io.tenure.cli.keys.WriteCommands;
import io.tenure.cli.members.MembersCommand;
import io.tenure.cli.migration.ExportCommand;
import io.tenure.cli.migration.ImportCommand;
import io.tenure.cli.security.UserCommand;
import io.tenure.cli.service.RegisterCommand;
import io.tenure.cli.shell.ShellCommand;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The subcommands of {@code kv}, grouped by purpose as {@code --help} lists them. */
final class Commands {
    private record Entry(String name, Class<? extends Subcommand> type) {}

    private record Group(String heading, List<Entry> entries) {}

    private static final String OPERATE = "Operate the cluster";

    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Read keys",
                    List.of(
                            new Entry("get", GetCommand.class),
                            new Entry("mget", ReadCommands.GetMany.class),
                            new Entry("scan", ScanCommand.class),
                            new Entry("watch", WatchCommand.class),
                            new Entry("ttl", ReadCommands.TimeToLive.class))),
            new Group(
                    "Write keys",
                    List.of(
                            new Entry("set", SetCommand.class),
                            new Entry("mset", WriteCommands.SetMany.class),
                            new Entry("add", WriteCommands.Add.class),
                            new Entry("expire", WriteCommands.Expire.class),
                            new Entry("delete", WriteCommands.Delete.class),
                            new Entry("delete-prefix", WriteCommands.DeletePrefix.class))),
            new Group(
                    "Coordinate processes",
                    List.of(
                            new Entry("txn", WriteCommands.Transact.class),
                            new Entry("lock", LockCommand.class),
                            new Entry("register", RegisterCommand.class))),
            new Group(
                    "Find and undo changes",
                    List.of(
                            new Entry("history", HistoryCommand.class),
                            new Entry("revert", RevertCommand.class),
                            new Entry("purge-history", PurgeCommand.class))),
            new Group(
                    "Move data in and out",
                    List.of(
                            new Entry("backup", BackupCommand.class),
                            new Entry("export", ExportCommand.class),
                            new Entry("import", ImportCommand.class))),
            new Group(
                    OPERATE,
                    List.of(
                            new Entry("health", ClusterCommands.Health.class),
                            new Entry("status", ClusterCommands.Status.class),
                            new Entry("check", ClusterCommands.Check.class),
                            new Entry("members", MembersCommand.class),
                            new Entry("user", UserCommand.class),
                            new Entry("clients", ClientsCommand.class),
                            new Entry("slow", ClusterCommands.Slow.class),
                            new Entry("placement", ClusterCommands.Placement.class),
                            new Entry("transfer", ClusterCommands.Transfer.class),
                            new Entry("init", InitCommand.class))),
            new Group(
                    "Other commands",
                    List.of(new Entry("shell", ShellCommand.class), new Entry("help", HelpCommand.class))));

    private static final Set<String> GLOBAL_OPTIONS_WITH_VALUE = Set.of(
            "--cluster", "--cluster-id", "--timeout", "-o", "--output", "--ca", "--cert", "--key", "--token-file");

    private Commands() {}

    /** Whether the command must work while applications hold all connections. */
    static boolean isForOperators(String name) {
        return name.equals("backup")
                || name.equals("purge-history")
                || GROUPS.stream()
                        .filter(group -> group.heading().equals(OPERATE))
                        .flatMap(group -> group.entries().stream())
                        .anyMatch(entry -> entry.name().equals(name));
    }

    static List<String> names() {
        return GROUPS.stream()
                .flatMap(group -> group.entries().stream())
                .map(Entry::name)
                .toList();
    }

    /**
     * Adds the subcommands that are needed to run {@code words}. Picocli builds each one by reflection, which is slow,
     * so only the named one is added if it is clear which that is. Help and usage errors get all of them.
     */
    static CommandLine addTo(CommandLine kv, String... words) {
        String name = firstAfterGlobalOptions(words);
        for (Group group : GROUPS) {
            for (Entry entry : group.entries()) {
                if (entry.name().equals(name) && !name.equals("help")) {
                    return kv.addSubcommand(entry.type());
                }
            }
        }
        GROUPS.forEach(group -> group.entries().forEach(entry -> kv.addSubcommand(entry.type())));
        kv.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Commands::list);
        return kv;
    }

    private static String firstAfterGlobalOptions(String... words) {
        int at = 0;
        while (at < words.length) {
            int equals = words[at].indexOf('=');
            if (!GLOBAL_OPTIONS_WITH_VALUE.contains(equals < 0 ? words[at] : words[at].substring(0, equals))) {
                return words[at];
            }
            at += equals < 0 ? 2 : 1;
        }
        return "";
    }

    private static String list(Help help) {
        StringBuilder list = new StringBuilder();
        for (Group group : GROUPS) {
            list.append(String.format("%n%s:%n", group.heading()));
            for (Entry entry : group.entries()) {
                CommandLine command = help.commandSpec().subcommands().get(entry.name());
                String summary = command.getCommandSpec().usageMessage().description()[0];
                list.append(String.format("  %-16s%s%n", entry.name(), summary));
            }
        }
        return list.toString();
    }
}
