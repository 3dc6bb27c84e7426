package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.MemberLink;
import io.tenure.cli.common.Subcommand;
import io.tenure.client.ClientInternals;
import io.tenure.client.ClusterStatus;
import io.tenure.client.RoutedStatus;
import io.tenure.protocol.FixedReasons;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv init}. */
@Command(
        name = "init",
        description = {
            "Found a new cluster on nodes that have no data.",
            "Empty nodes wait for this command, because they cannot tell a new disk from one that is not mounted. Run it"
                    + " once, after you have started all members. It changes nothing if any member has data. Members that"
                    + " all have loopback addresses do not need it."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the cluster was founded, or a member already has data",
            "2:nothing was changed, because an address is silent or has another cluster's data, or --single-member is missing",
            "3:the members may found the cluster, but have not elected a leader yet; repeat the command",
            "5:denied; secured nodes need the root certificate"
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv init", "  kv init --single-member", "  kv init --cluster db0:7200 --timeout 5m"})
public final class InitCommand extends Subcommand {
    private static final int POLL_MILLIS = 100;

    @Option(
            names = "--single-member",
            description = "Allow a cluster that begins with one member, as with 'tenure join --auto'. No peer can tell"
                    + " whether that node has only lost its disk, so check that it has never belonged to a cluster.")
    private boolean allowsSingleMember;

    /** Whether a node may have received the permission to found the cluster. */
    private boolean hasAsked;

    private String obstacle = "";

    @Override
    public Integer call() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + kv.client().options().timeout().toNanos();
        Optional<Integer> exitCode = attempt();
        while (exitCode.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(POLL_MILLIS);
            exitCode = attempt();
        }
        if (exitCode.isPresent()) {
            return exitCode.get();
        }
        kv.printError((hasAsked ? "outcome unknown: " : "not done: ") + obstacle);
        return hasAsked ? ExitCode.UNKNOWN : ExitCode.NOT_DONE;
    }

    /** Returns the exit code, or nothing if there is an {@link #obstacle} that may pass. */
    private Optional<Integer> attempt() {
        RoutedStatus routed = ClientInternals.routedStatus(kv.client());
        ClusterStatus status = routed.status();
        ClusterCommands.requireOneCluster(status);
        GivenNodes given = hasAsked ? GivenNodes.NONE : GivenNodes.ask(kv.client(), status);
        Optional<String> foreignData = given.foreignData();
        if (foreignData.isPresent()) {
            return refuse(
                    foreignData.get() + ". Nothing was changed. If the empty node belongs to that cluster, mount its"
                            + " disk or replace the member (docs/members.md). Otherwise, remove that address from --cluster");
        }
        Optional<ClusterStatus.Node> withData = status.nodes().stream()
                .filter(node ->
                        node.report().filter(report -> report.lastIndex() > 0).isPresent())
                .findFirst();
        if (withData.isPresent()) {
            return confirm(routed, withData.get());
        }
        // With join --auto, only the first node is a member yet, and the others say that they have never joined.
        List<ClusterStatus.Node> silent = status.nodes().stream()
                .filter(node -> node.report().isEmpty() && !FixedReasons.isNeverJoined(node.error(), status.cluster()))
                .toList();
        if (!silent.isEmpty()) {
            obstacle = "all members must respond, because any of them may have data: "
                    + silent.stream()
                            .map(node -> node.address() + " (" + node.error() + ")")
                            .collect(Collectors.joining(", "))
                    + ". Start them, or see 'tenure begin --help'";
            return Optional.empty();
        }
        if (given.hasData() || !given.silent().isEmpty()) {
            obstacle = given.hasData()
                    ? "one of the given addresses already has data; 'kv status' shows which"
                    : "all given addresses must respond without data: " + String.join(", ", given.silent());
            return Optional.empty();
        }
        return status.voters().size() == 1 && !allowsSingleMember ? withoutPermission(status) : askAll(routed);
    }

    /** A member on loopback founds its cluster in a moment. One of version 0.11.0 does not report that it waits. */
    private Optional<Integer> withoutPermission(ClusterStatus status) {
        obstacle = "this would found a cluster with a single member. If that node has ever belonged to a cluster, mount"
                + " its disk or replace the member (docs/members.md), because a second cluster would accept writes that"
                + " the first never gets. If it is new, add --single-member";
        boolean waits = status.nodes().stream()
                .flatMap(node -> node.report().stream())
                .anyMatch(report -> NamedNumbers.awaitsInit(report.numbers()));
        return waits ? refuse(obstacle) : Optional.empty();
    }

    private Optional<Integer> refuse(String reason) {
        kv.printError("not done: " + reason);
        return Optional.of(ExitCode.NOT_DONE);
    }

    private Optional<Integer> askAll(RoutedStatus routed) {
        obstacle = "the members have elected no leader yet. Repeat this command, which is safe. If it keeps failing,"
                + " check that they reach each other's peer ports";
        for (ClusterStatus.Node node : routed.status().nodes()) {
            if (node.report().isEmpty()) {
                continue;
            }
            try (MemberLink member = new MemberLink(kv.client(), routed)) {
                member.connect(node);
                hasAsked = true;
                ClientReply reply = member.link().call(init());
                if (reply.getOutcome() == Outcome.DENIED) {
                    return denied(reply);
                }
                if (reply.getOutcome() != Outcome.DONE) {
                    obstacle = node.address() + " has refused: " + reply.getReason();
                }
            } catch (IOException e) {
                obstacle = node.address() + ": " + e.getMessage();
            }
        }
        return Optional.empty();
    }

    /** A node with data ignores the request, but refuses a caller that lacks the right to found a cluster. */
    private Optional<Integer> confirm(RoutedStatus routed, ClusterStatus.Node withData) {
        if (!hasAsked) {
            try (MemberLink member = new MemberLink(kv.client(), routed)) {
                member.connect(withData);
                ClientReply reply = member.link().call(init());
                if (reply.getOutcome() == Outcome.DENIED) {
                    return denied(reply);
                }
            } catch (IOException e) {
                obstacle = withData.address() + ": " + e.getMessage();
                return Optional.empty();
            }
        }
        print(routed.status().cluster(), withData);
        return Optional.of(ExitCode.DONE);
    }

    private static ClientRequest.Builder init() {
        return ClientRequest.newBuilder().setMembers(MembersRequest.newBuilder().setInit(true));
    }

    private Optional<Integer> denied(ClientReply reply) {
        kv.printError("denied: " + reply.getReason());
        return Optional.of(ExitCode.DENIED);
    }

    private void print(String cluster, ClusterStatus.Node withData) {
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> {
                json.writeStringProperty("cluster", cluster);
                json.writeBooleanProperty("founded", hasAsked);
            });
        } else if (hasAsked) {
            kv.out().println("Founded cluster " + cluster + ".");
        } else {
            kv.out()
                    .println("Cluster " + cluster + " already exists, because " + withData.address()
                            + " has data. Nothing was changed.");
        }
        kv.out().flush();
    }
}
