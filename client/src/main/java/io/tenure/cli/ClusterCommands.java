package io.tenure.cli;

import io.tenure.cli.status.CheckStatus;
import io.tenure.cli.status.CheckTable;
import io.tenure.client.ClusterStatus;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.NotDoneException;
import io.tenure.client.TransferResult;
import io.tenure.client.members.ConsistencyReport;
import io.tenure.client.members.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The subcommands that inspect or operate the cluster. */
final class ClusterCommands {
    private ClusterCommands() {}

    /** A secured node sends its metrics only to a monitor. */
    private static boolean lacksMonitorRole(Kv kv, ClusterStatus status) {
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
                        + " The check writes nothing."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = {"  kv health", "  kv health --timeout 60s && ./start-app.sh"})
    static final class Health extends Subcommand {
        @Override
        public Integer call() {
            try {
                Answers.printHealthy(kv.out(), kv.format(), kv.client().confirmLeader());
                return Kv.DONE;
            } catch (DeniedException e) {
                if (kv.format() == Kv.Format.JSON) {
                    Answers.printUnhealthyAsJson(kv.out(), e.getMessage());
                }
                throw e;
            } catch (NotDoneException e) {
                if (kv.format() == Kv.Format.JSON) {
                    Answers.printUnhealthyAsJson(kv.out(), e.getMessage());
                }
                kv.printError("the cluster is unhealthy: " + e.getMessage());
                return Kv.NOT_DONE;
            }
        }
    }

    @Command(
            name = "status",
            description = {
                "Show the role, term and log position of each node.",
                "The exit code is 0 if at least one member responds. To test whether the cluster can serve requests, use"
                        + " 'kv health'."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = {"  kv status", "  kv status -o json"})
    static final class Status extends Subcommand {
        @Override
        public Integer call() {
            ClusterStatus status = kv.client().status();
            Answers.printStatus(kv.out(), kv.format(), status);
            if (kv.format() == Kv.Format.TEXT) {
                CheckStatus.lines(status).forEach(kv.out()::println);
            }
            if (kv.format() == Kv.Format.TEXT && lacksMonitorRole(kv, status)) {
                kv.out().println("memory, versions and certificate expiry are shown only to the monitor role");
            }
            List<ClusterStatus.Report> reports = status.nodes().stream()
                    .flatMap(node -> node.report().stream())
                    .toList();
            if (reports.stream().anyMatch(report -> !report.role().equals(ClusterStatus.Report.REMOVED))) {
                return Kv.DONE;
            }
            kv.printError(
                    reports.isEmpty()
                            ? "no node responded"
                            : "only nodes that were removed from the cluster responded");
            return Kv.NOT_DONE;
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
    static final class Check extends Subcommand {
        @Override
        public Integer call() {
            ConsistencyReport report = kv.client().checkConsistency();
            if (kv.format() == Kv.Format.JSON) {
                Answers.printJson(kv.out(), json -> CheckTable.write(json, report));
            } else {
                Answers.printRows(kv.out(), CheckTable.rows(report));
            }
            if (report.state() != ConsistencyReport.State.EQUAL) {
                kv.printError(CheckTable.summary(report));
                return report.state() == ConsistencyReport.State.DIFFERENT ? Kv.DIFFERENT : Kv.NOT_DONE;
            }
            if (kv.format() == Kv.Format.TEXT) {
                kv.out().println(CheckTable.summary(report));
            }
            return Kv.DONE;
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
    static final class Slow extends Subcommand {
        @Override
        public Integer call() {
            // Both requests run in parallel, because an unresponsive node costs each of them the whole timeout.
            CompletableFuture<List<String>> missing = kv.client().statusAsync().handle(SlowTable::missing);
            SlowTable.print(kv.out(), kv.format(), kv.client().slowWrites());
            missing.join().forEach(kv.err()::println);
            return Kv.DONE;
        }
    }

    @Command(
            name = "placement",
            description = {
                "Estimate the clients' latency with each node as leader.",
                "The estimates cover network latency only, from round-trip times that the leader has collected."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = "  kv placement")
    static final class Placement extends Subcommand {
        @Override
        public Integer call() {
            ClusterStatus status = kv.client().status();
            if (status.placement().isEmpty() && lacksMonitorRole(kv, status)) {
                kv.err().println("kv: denied: the estimates need the monitor role");
                return Kv.DENIED;
            }
            if (status.placement().isEmpty()) {
                kv.printError("not done: no leader responded with latency measurements");
                return Kv.NOT_DONE;
            }
            PlacementTable.print(kv.out(), kv.format(), status, members());
            return Kv.DONE;
        }

        /** A leader of version 0.1.0 cannot list members, and has no read leases to report. */
        private List<Member> members() {
            try {
                return kv.client().members();
            } catch (InvalidRequestException e) {
                return List.of();
            }
        }
    }

    @Command(
            name = "transfer",
            description = {
                "Transfer leadership to another node.",
                "Other clients wait for a few round trips and see no error."
            },
            footerHeading = Subcommand.EXAMPLES,
            footer = {"  kv transfer", "  kv transfer 2"})
    static final class Transfer extends Subcommand {
        @Parameters(
                paramLabel = "NODE",
                arity = "0..1",
                description = "ID of the new leader (default: the most up-to-date follower).")
        private Integer node;

        @Override
        public Integer call() {
            TransferResult result =
                    node == null ? kv.client().transfer() : kv.client().transfer(node);
            kv.recordWrite(true);
            Answers.printTransfer(kv.out(), kv.format(), result);
            return Kv.DONE;
        }
    }
}
