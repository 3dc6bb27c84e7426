package io.tenure.cli.members;

import io.tenure.cli.cluster.HistoryStatus;
import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.common.NodeIdConverter;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.TimeConverter;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.members.ChangeOptions;
import io.tenure.client.members.Member;
import io.tenure.client.members.MemberChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code kv members} and its subcommands. */
@Command(
        name = "members",
        description = {
            "List, add, remove, replace or update the cluster's members.",
            "Without a command, it lists the members as the leader sees them. LAG is the number of log entries that a member lacks."
                    + " A new node first becomes a learner, when you start it with 'tenure join'.",
            "The commands also accept the IDs that etcdctl shows, such as e7cd0003 for node 3."
        },
        subcommands = {
            MembersCommand.Add.class,
            MembersCommand.Remove.class,
            MembersCommand.Replace.class,
            MembersCommand.Update.class
        },
        commandListHeading = "%nCommands:%n",
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv members", "  kv members add 3 4", "  kv members replace 1 3", "  kv help members remove"})
public final class MembersCommand extends Subcommand {
    private static final Duration STATUS_TIMEOUT_MAX = Duration.ofSeconds(5);
    private static final String YES = "Allow the change to leave only one or two voters, which tolerate no failure.";

    @Override
    public Integer call() {
        print(kv.client().members());
        return ExitCode.DONE;
    }

    private void print(List<Member> members) {
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> MemberTable.write(json, members));
        } else {
            Answers.printRows(kv.out(), MemberTable.rows(members));
        }
    }

    /** Runs a change, reports what it waits for, and prints the resulting members. */
    @Command(
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:the change is complete, or had already been made",
                "1:invalid usage, or the leader refused the change",
                "2:no leader responded, so nothing was changed",
                "3:the wait ended first; the change may still be in progress, and it is safe to repeat the command",
                "5:denied; a change needs the admin role or the root certificate"
            },
            footerHeading = Subcommand.EXAMPLES)
    public abstract static class Change implements Callable<Integer> {
        @ParentCommand
        private MembersCommand parent;

        @Spec
        private CommandSpec spec;

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = TimeConverter.class,
                description =
                        "Time limit for the whole change, such as 10m. By default, kv waits while the change makes"
                                + " progress, and gives up after one minute without progress.")
        private Duration wait;

        /** Returns the change, or throws {@link IllegalArgumentException} if the arguments are invalid. */
        abstract MemberChange change();

        boolean allowsFewVoters() {
            return false;
        }

        /** Returns a warning for each argument that is valid, but probably a mistake. */
        List<String> warnings() {
            return List.of();
        }

        @Override
        public Integer call() {
            Invocation kv = parent.kv;
            MemberChange change;
            ChangeOptions options;
            try {
                change = change();
                options = new ChangeOptions(
                        Optional.ofNullable(wait),
                        allowsFewVoters(),
                        waitingFor -> kv.err().println("kv: waiting: " + waitingFor));
            } catch (IllegalArgumentException e) {
                throw new ParameterException(spec.commandLine(), e.getMessage(), e);
            }
            warnings().forEach(warning -> kv.err().println("kv: warning: " + warning));
            if (change instanceof MemberChange.AddAndRemove voters
                    && !voters.remove().isEmpty()) {
                warnOfLostHistory(kv, voters.remove());
            }
            List<Member> members = kv.client().changeMembers(change, options);
            kv.recordWrite(true);
            parent.print(members);
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "add",
            description = {
                "Make learners voters, once they have caught up.",
                "Start each new node with 'tenure join' first. 'kv members' then shows its ID."
            },
            footer = "  kv members add 3 4")
    static final class Add extends Change {
        @Parameters(paramLabel = "NODE", arity = "1..*", description = "ID of a learner.")
        private List<String> learners;

        @Override
        MemberChange change() {
            return new MemberChange.AddAndRemove(nodeIds(learners), List.of());
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove voters or learners permanently.",
                "The nodes need not be running. A leader transfers leadership before it is removed. Stop the nodes afterwards."
            },
            footer = {"  kv members remove 3 4", "  kv members remove 2 --yes"})
    static final class Remove extends Change {
        @Parameters(paramLabel = "NODE", arity = "1..*", description = "ID of a member.")
        private List<String> members;

        @Option(names = "--yes", description = YES)
        private boolean isConfirmed;

        @Override
        MemberChange change() {
            return new MemberChange.AddAndRemove(List.of(), nodeIds(members));
        }

        @Override
        boolean allowsFewVoters() {
            return isConfirmed;
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replace a member with a learner in one step.",
                "Start the new node with 'tenure join' first. The old node need not be running."
            },
            footer = "  kv members replace 1 3")
    static final class Replace extends Change {
        @Parameters(index = "0", paramLabel = "OLD", description = "ID of the member to remove.")
        private String member;

        @Parameters(index = "1", paramLabel = "NEW", description = "ID of the learner that becomes a voter.")
        private String learner;

        @Option(names = "--yes", description = YES)
        private boolean isConfirmed;

        @Override
        MemberChange change() {
            return MemberChange.replace(NodeIdConverter.parse(member), NodeIdConverter.parse(learner));
        }

        @Override
        boolean allowsFewVoters() {
            return isConfirmed;
        }
    }

    @Command(
            name = "update",
            description = {
                "Change a member's addresses, region, priority or read lease.",
                "What you do not give stays as it is."
            },
            footer = {
                "  kv members update 3 --peer db5:7100 --client db5:7200",
                "  kv members update 3 --priority 10",
                "  kv members update 3 --read-lease on",
                "  kv members update 3 --read-lease-prefix config/"
            })
    static final class Update extends Change {
        @Parameters(paramLabel = "NODE", description = "ID of the member.")
        private String member;

        @Option(names = "--peer", paramLabel = "HOST:PORT", description = "The address at which other nodes reach it.")
        private String peer;

        @Option(names = "--client", paramLabel = "HOST:PORT", description = "The address at which clients reach it.")
        private String client;

        @Option(names = "--region", paramLabel = "NAME", description = "Its region. An empty name removes the region.")
        private String region;

        @Option(
                names = "--priority",
                paramLabel = "N",
                description = "From 0 to 100. A member with a higher priority is preferred as the leader.")
        private Integer priority;

        @Option(
                names = "--read-lease",
                paramLabel = "on|off",
                description =
                        "Whether it serves linearizable reads of all keys by itself. Every write then waits for it; see 'kv placement'.")
        private String readLease;

        @Option(
                names = "--read-lease-prefix",
                paramLabel = "PREFIX",
                description =
                        "Give it a read lease only for keys with this prefix, so that other writes do not wait for it. Repeat the option for up to 8 prefixes, which replace the earlier ones.")
        private List<String> prefixes;

        @Override
        List<String> warnings() {
            List<String> warnings = new ArrayList<>();
            if (prefixes != null && prefixes.stream().anyMatch(prefix -> prefix.contains(","))) {
                warnings.add("the comma is part of the prefix; for several prefixes, repeat --read-lease-prefix");
            }
            if (prefixes != null && prefixes.stream().anyMatch(prefix -> prefix.endsWith("*"))) {
                warnings.add("the * is part of the prefix, not a wildcard; leave it out unless your keys contain it");
            }
            return warnings;
        }

        @Override
        MemberChange change() {
            if (peer == null
                    && client == null
                    && region == null
                    && priority == null
                    && readLease == null
                    && prefixes == null) {
                throw new IllegalArgumentException(
                        "give at least one of --peer, --client, --region, --priority, --read-lease and --read-lease-prefix");
            }
            if (readLease != null && !List.of("on", "off").contains(readLease)) {
                throw new IllegalArgumentException(
                        "--read-lease must be on or off; for a prefix, use --read-lease-prefix");
            }
            if (prefixes != null && "off".equals(readLease)) {
                throw new IllegalArgumentException("--read-lease-prefix cannot be combined with --read-lease off");
            }
            MemberChange.Update update = new MemberChange.Update(
                    NodeIdConverter.parse(member),
                    Optional.ofNullable(peer),
                    Optional.ofNullable(client),
                    Optional.ofNullable(region),
                    priority == null ? OptionalInt.empty() : OptionalInt.of(priority),
                    Optional.ofNullable(readLease).map("on"::equals));
            return prefixes == null ? update : update.withReadLeasePrefixes(prefixes);
        }
    }

    /**
     * Warns if removing these members loses history. They are often dead, so this does not wait a long
     * {@code --timeout} for their status.
     */
    private static void warnOfLostHistory(Invocation kv, List<Integer> removed) {
        ClientOptions options = kv.client().options();
        Duration timeout = Collections.min(List.of(options.timeout(), STATUS_TIMEOUT_MAX));
        try (TenureClient client = kv.client().connectAnother(options.withTimeout(timeout))) {
            HistoryStatus.lossByRemoving(client.status(), removed)
                    .ifPresent(warning -> kv.err().println("kv: warning: " + warning));
        }
    }

    /** With a converter, the parser would only call a wrong argument in a list unexpected. */
    private static List<Integer> nodeIds(List<String> arguments) {
        return arguments.stream().map(NodeIdConverter::parse).toList();
    }
}
