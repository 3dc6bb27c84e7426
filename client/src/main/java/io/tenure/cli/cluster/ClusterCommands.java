package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.common.NodeIdConverter;
import io.tenure.cli.common.Subcommand;
import io.tenure.client.ClientInternals;
import io.tenure.client.ClientOptions;
import io.tenure.client.ClusterStatus;
import io.tenure.client.DeniedException;
import io.tenure.client.NotDoneException;
import io.tenure.client.RoutedStatus;
import io.tenure.client.TenureClient;
import io.tenure.client.TransferResult;
import io.tenure.client.members.ConsistencyReport;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The subcommands that inspect or operate the cluster. */
public final class ClusterCommands {
    private ClusterCommands() {}

    static void requireOneCluster(ClusterStatus status) {
        Optional<String> conflict = Diagnosis.ofSeveralClusters(status);
        if (conflict.isPresent()) {
            throw new NotDoneException(conflict.get());
        }
    }

    /** Returns whether the caller lacks the monitor role, without which a secured node sends no metrics. */
    private static boolean lacksMonitorRole(Invocation kv, ClusterStatus status) {
        return kv.client().credentials().ca().isPresent()
                && status.nodes().stream()
                        .flatMap(node -> node.report().stream())
                        .anyMatch(report -> report.numbers().isEmpty());
    }

    @Command(
            name = "health",
            description = {
                "Check that the cluster can serve a linearizable read.",
                "The exit code is 0 if a leader confirms the read with a majority within the timeout, and 2 otherwise."
                        + " It is also 2 if the addresses lead to different clusters. The check writes nothing.",
                "It warns of members that do not respond, of cut, bad or saturated links and of slow disks,"
                        + " without changing the exit code."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = {"  kv health", "  kv health --timeout 60s && ./start-app.sh", "  kv health --all --timeout 5m"})
    public static final class Health extends Subcommand {
        /**
         * The timeout of the status check. It is enough for a TLS handshake with a distant region. A dead host delays
         * the result by no more than this.
         */
        private static final Duration LOOK_MAX = Duration.ofMillis(1500);

        @Option(
                names = "--all",
                description = "Also wait, within the timeout, until all members follow the leader and have caught up,"
                        + " and all voters may vote. Use it before each step of a rolling restart.")
        private boolean awaitsAll;

        @Option(
                names = "--except",
                paramLabel = "ID",
                split = ",",
                description = "With --all: do not wait for these members.")
        private Set<Integer> skipped = new HashSet<>();

        @Spec
        private CommandSpec command;

        @Override
        public Integer call() {
            if (!awaitsAll && !skipped.isEmpty()) {
                throw new ParameterException(command.commandLine(), "--except needs --all");
            }
            long deadlineNanos =
                    System.nanoTime() + kv.client().options().timeout().toNanos();
            int leader;
            try {
                leader = kv.client().confirmLeader();
            } catch (DeniedException e) {
                if (kv.format() == Format.JSON) {
                    ClusterAnswers.printUnhealthyAsJson(kv.out(), e.getMessage());
                }
                throw e;
            } catch (NotDoneException e) {
                Optional<ClusterStatus> seen = look();
                seen.map(Diagnosis::ofHealthFindings).ifPresent(this::warn);
                seen.map(Diagnosis::ofWaitingDeletion).ifPresent(this::warn);
                Optional<String> several = seen.flatMap(Diagnosis::ofSeveralClusters);
                Optional<String> unreached = seen.flatMap(Diagnosis::ofUnreachedLeader);
                if (several.isEmpty() && unreached.isPresent()) {
                    return fail("the cluster's health is unknown", unreached.get());
                }
                Optional<String> cause = several.or(() -> seen.flatMap(Diagnosis::ofMissingLeader));
                return unhealthy(cause.orElse(e.getMessage().replaceFirst("^not done: ", "")));
            }
            if (awaitsAll) {
                return awaitAll(deadlineNanos);
            }
            Optional<ClusterStatus> status = look();
            Optional<String> conflict = status.flatMap(Diagnosis::ofSeveralClusters);
            if (conflict.isPresent()) {
                return unhealthy(conflict.get());
            }
            ClusterAnswers.printHealthy(kv.out(), kv.format(), leader, "a majority responds");
            status.ifPresent(this::warnOf);
            return ExitCode.DONE;
        }

        private int awaitAll(long deadlineNanos) {
            MemberReadiness readiness = new MemberReadiness(skipped);
            ClusterStatus status = readiness.await(kv.client(), deadlineNanos);
            List<String> problems = readiness.problemsIn(status);
            if (!problems.isEmpty()) {
                warn(Diagnosis.ofWaitingDeletion(status));
                return unhealthy(String.join("; ", problems));
            }
            String members = skipped.isEmpty() ? "all members" : "all members except " + skipped;
            ClusterAnswers.printHealthy(kv.out(), kv.format(), status.leader().getAsInt(), members + " have caught up");
            warn(readiness.warnings(status));
            warnOf(status);
            return ExitCode.DONE;
        }

        private void warnOf(ClusterStatus status) {
            warn(CheckStatus.warnings(status));
            warn(Diagnosis.ofSilentMembers(status));
            warn(Diagnosis.ofVotersWithoutVote(status));
            warn(Diagnosis.ofHealthFindings(status));
            warn(Diagnosis.ofWaitingDeletion(status));
        }

        private void warn(List<String> lines) {
            lines.forEach(line -> kv.err().println("kv: " + line));
        }

        /**
         * Fetches the status of all addresses with a new client, because a client that has used a cluster ignores nodes
         * of other clusters.
         */
        private Optional<ClusterStatus> look() {
            ClientOptions options = kv.client().options();
            try (TenureClient fresh = kv.client()
                    .connectAnother(options.withTimeout(Collections.min(List.of(options.timeout(), LOOK_MAX))))) {
                ClusterStatus status = fresh.status();
                kv.printWarningsOf(fresh);
                return Optional.of(status);
            } catch (NotDoneException | DeniedException e) {
                kv.printError("warning: the status of the nodes is unknown: " + e.getMessage());
                return Optional.empty();
            }
        }

        private int unhealthy(String cause) {
            return fail("the cluster is unhealthy", cause);
        }

        private int fail(String verdict, String cause) {
            if (kv.format() == Format.JSON) {
                ClusterAnswers.printUnhealthyAsJson(kv.out(), "not done: " + cause);
            }
            kv.printError(verdict + ": " + cause);
            return ExitCode.NOT_DONE;
        }
    }

    @Command(
            name = "status",
            description = {
                "Show the role, term and log position of each node.",
                "The exit code is 0 if at least one member responds, and all that respond belong to one cluster. To test"
                        + " whether the cluster can serve requests, use 'kv health'."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = {"  kv status", "  kv status -o json"})
    public static final class Status extends Subcommand {
        @Override
        public Integer call() {
            RoutedStatus routed = ClientInternals.routedStatus(kv.client());
            ClusterStatus status = routed.status();
            ClusterAnswers.printStatus(kv.out(), kv.format(), routed);
            requireOneCluster(status);
            if (kv.format() == Format.TEXT) {
                for (String identity : status.addressesByCluster().keySet()) {
                    if (!identity.equals(status.cluster())) {
                        kv.out().println("identity, for --cluster-id: " + identity);
                    }
                }
                HistoryStatus.line(status).ifPresent(kv.out()::println);
                CheckStatus.lines(status).forEach(kv.out()::println);
                Diagnosis.ofHealthFindings(status).forEach(kv.out()::println);
                Diagnosis.ofMissingLeader(status).ifPresent(kv.out()::println);
            }
            if (kv.format() == Format.TEXT && lacksMonitorRole(kv, status)) {
                kv.out().println("memory, versions and certificate expiry are shown only to the monitor role");
            }
            List<ClusterStatus.Report> reports = status.nodes().stream()
                    .flatMap(node -> node.report().stream())
                    .toList();
            if (reports.stream().anyMatch(report -> !report.role().equals(ClusterStatus.Report.REMOVED))) {
                return ExitCode.DONE;
            }
            kv.printError(
                    reports.isEmpty()
                            ? "no node responded"
                            : "only nodes that were removed from the cluster responded");
            return ExitCode.NOT_DONE;
        }
    }

    @Command(
            name = "check",
            description = {
                "Check that all members have the same data.",
                "Each member hashes its keys, values and users at the same log index, while reads and writes continue."
                        + " The exit code is 0 if all members are equal, 6 if any differs, and 2 if some could not be"
                        + " checked. It needs the admin role."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = {"  kv check", "  kv check -o json"})
    public static final class Check extends Subcommand {
        @Override
        public Integer call() {
            ConsistencyReport report = kv.client().checkConsistency();
            if (kv.format() == Format.JSON) {
                Answers.printJson(kv.out(), json -> CheckTable.write(json, report));
            } else {
                Answers.printRows(kv.out(), CheckTable.rows(report));
            }
            if (report.state() != ConsistencyReport.State.EQUAL) {
                kv.printError(CheckTable.summary(report));
                return report.state() == ConsistencyReport.State.DIFFERENT ? ExitCode.DIFFERENT : ExitCode.NOT_DONE;
            }
            if (kv.format() == Format.TEXT) {
                kv.out().println(CheckTable.summary(report));
            }
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "slow",
            description = {
                "Show the slowest recent writes and where they spent time.",
                "Times are in milliseconds, measured on the node that was the leader."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = "  kv slow")
    public static final class Slow extends Subcommand {
        @Override
        public Integer call() {
            // Both requests run in parallel, because an unresponsive node costs each of them the whole timeout.
            CompletableFuture<List<String>> missing = kv.client().statusAsync().handle(SlowTable::missing);
            SlowTable.print(kv.out(), kv.format(), kv.client().slowWrites());
            missing.join().forEach(kv.err()::println);
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "placement",
            description = {
                "Estimate the clients' latency with each node as leader.",
                "It also forecasts read leases and learners.",
                "The estimates cover network latency only, from round-trip times that the leader has collected."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = "  kv placement")
    public static final class Placement extends Subcommand {
        @Override
        public Integer call() {
            ClusterStatus status = kv.client().status();
            requireOneCluster(status);
            if (status.placement().isEmpty() && lacksMonitorRole(kv, status)) {
                kv.err().println("kv: denied: the estimates need the monitor role");
                return ExitCode.DENIED;
            }
            if (status.placement().isEmpty()) {
                kv.printError("not done: no leader responded with latency measurements"
                        + Diagnosis.ofMissingLeader(status)
                                .map(cause -> "; " + cause)
                                .orElse(""));
                return ExitCode.NOT_DONE;
            }
            PlacementTable.print(kv.out(), kv.format(), status, kv.client().members());
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "transfer",
            description = {
                "Transfer leadership to another node.",
                "Other clients wait for a few round trips and see no error.",
                "By default, the cluster then makes no move for lower latency for an hour."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = {"  kv transfer", "  kv transfer 2"})
    public static final class Transfer extends Subcommand {
        @Parameters(
                paramLabel = "NODE",
                arity = "0..1",
                converter = NodeIdConverter.class,
                description = "ID of the new leader (default: the most up-to-date follower).")
        private Integer node;

        @Override
        public Integer call() {
            TransferResult result =
                    node == null ? kv.client().transfer() : kv.client().transfer(node);
            kv.recordWrite(true);
            ClusterAnswers.printTransfer(kv.out(), kv.format(), result);
            return ExitCode.DONE;
        }
    }
}
