package io.tenure.client;

import io.tenure.client.logic.Result;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Placement;
import io.tenure.protocol.proto.Timing;
import io.tenure.protocol.proto.Waits;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks the addresses that the user named, then those members that the answers name and that have not answered yet. */
final class StatusRound {
    private final ClientLoop loop;
    private final List<String> addresses;
    private final boolean wantsSlowWrites;
    private final long deadlineNanos;
    /** By address, in the order in which they were asked. */
    private final Map<String, Call.Status> calls = new LinkedHashMap<>();

    private StatusRound(ClientLoop loop, List<String> addresses, boolean wantsSlowWrites) {
        this.loop = loop;
        this.addresses = addresses;
        this.wantsSlowWrites = wantsSlowWrites;
        deadlineNanos = loop.deadlineNanos();
    }

    static CompletableFuture<ClusterStatus> status(ClientLoop loop, List<String> addresses) {
        return loop.handOut(new StatusRound(loop, addresses, false).start()).thenApply(StatusRound::summary);
    }

    static CompletableFuture<List<SlowWrite>> slowWrites(ClientLoop loop, List<String> addresses) {
        return new StatusRound(loop, addresses, true).start().thenApply(StatusRound::slowest);
    }

    private CompletableFuture<Map<String, Result>> start() {
        CompletableFuture<Void> first = ask(addresses);
        // A node that is gone takes all the time there is: the others don't wait for it.
        return loop.orAttempt(first)
                .thenCompose(nothing -> CompletableFuture.anyOf(first, firstAnswer()))
                .thenCompose(nothing -> ask(unheard(results())))
                .thenCompose(nothing -> first)
                .thenApply(nothing -> results());
    }

    /** Until then nobody has named the others; it may never come. */
    private CompletableFuture<Void> firstAnswer() {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        for (Call.Status call : calls.values()) {
            var unused = call.future.thenApply(result -> result instanceof Result.Status && answered.complete(null));
        }
        return answered;
    }

    private CompletableFuture<Void> ask(List<String> asked) {
        for (String address : asked) {
            Call.Status call = new Call.Status(address, wantsSlowWrites, deadlineNanos);
            calls.put(address, call);
            loop.submit(call);
        }
        return CompletableFuture.allOf(
                asked.stream().map(address -> calls.get(address).future).toArray(CompletableFuture[]::new));
    }

    /** As far as there are some. */
    private Map<String, Result> results() {
        Map<String, Result> results = new LinkedHashMap<>();
        calls.forEach((address, call) -> {
            if (call.future.isDone()) {
                results.put(address, call.future.join());
            }
        });
        return results;
    }

    /** Addresses of members that have not answered under any address and were not asked at this one. */
    private List<String> unheard(Map<String, Result> results) {
        List<String> addresses = new ArrayList<>();
        members(results).forEach((id, address) -> {
            boolean answered = results.values().stream()
                    .anyMatch(result -> result instanceof Result.Status status
                            && status.status().getNodeId() == id);
            if (!answered && !calls.containsKey(address)) {
                addresses.add(address);
            }
        });
        return addresses;
    }

    private static Map<Integer, String> members(Map<String, Result> results) {
        Map<Integer, String> members = new LinkedHashMap<>();
        for (Result result : results.values()) {
            if (result instanceof Result.Status status) {
                for (Member member : status.status().getMembersList()) {
                    members.putIfAbsent(member.getNodeId(), member.getClientAddress());
                }
            }
        }
        return members;
    }

    private static ClusterStatus summary(Map<String, Result> results) {
        Map<Integer, String> members = members(results);
        Map<Integer, ClusterStatus.Node> known = new LinkedHashMap<>();
        List<ClusterStatus.Node> unknown = new ArrayList<>();
        String cluster = "";
        NodeStatus leader = null;
        for (Map.Entry<String, Result> each : results.entrySet()) {
            if (each.getValue() instanceof Result.Status answer) {
                NodeStatus status = answer.status();
                cluster = cluster.isEmpty() ? status.getClusterId() : cluster;
                known.put(status.getNodeId(), reachable(each.getKey(), status));
                if (status.getRole().equals("LEADER") && (leader == null || leader.getTerm() < status.getTerm())) {
                    leader = status;
                }
            }
        }
        for (Map.Entry<String, Result> each : results.entrySet()) {
            if (each.getValue() instanceof Result.Failed failed) {
                OptionalInt id = idOf(each.getKey(), members);
                ClusterStatus.Node node = new ClusterStatus.Node(id, each.getKey(), Optional.empty(), failed.reason());
                if (id.isEmpty()) {
                    unknown.add(node);
                } else {
                    known.putIfAbsent(id.getAsInt(), node);
                }
            }
        }
        List<ClusterStatus.Node> nodes = new ArrayList<>(known.values());
        nodes.sort(Comparator.comparingInt(node -> node.id().getAsInt()));
        nodes.addAll(unknown);
        OptionalInt leaderId = leader == null ? OptionalInt.empty() : OptionalInt.of(leader.getNodeId());
        Optional<ClusterStatus.Placement> placement = leader == null || !leader.hasPlacement()
                ? Optional.empty()
                : Optional.of(placement(leader.getPlacement()));
        return new ClusterStatus(cluster, leaderId, nodes, placement);
    }

    private static List<SlowWrite> slowest(Map<String, Result> results) {
        // A node may have answered under two addresses.
        Map<Integer, NodeStatus> nodes = new HashMap<>();
        Set<String> reasons = new LinkedHashSet<>();
        for (Result result : results.values()) {
            if (result instanceof Result.Status answer) {
                nodes.put(answer.status().getNodeId(), answer.status());
            } else if (result instanceof Result.Failed failed) {
                reasons.add(failed.reason());
            }
        }
        if (nodes.isEmpty()) {
            throw new NotDoneException("not done: no node responded: " + String.join("; ", reasons), -1, -1, null);
        }
        return nodes.values().stream()
                .flatMap(node -> node.getSlowWritesList().stream().map(told -> slowWrite(node.getNodeId(), told)))
                .sorted(Comparator.comparing(SlowWrite::total).reversed())
                .toList();
    }

    private static SlowWrite slowWrite(int node, io.tenure.protocol.proto.SlowWrite told) {
        return new SlowWrite(
                node,
                Duration.ofMillis(told.getAgeMillis()),
                told.getIndex(),
                micros(told.getQueueMicros()),
                micros(told.getCommitMicros()),
                micros(told.getApplyMicros()),
                told.hasOwnForceMicros() ? Optional.of(micros(told.getOwnForceMicros())) : Optional.empty(),
                told.getClosedBy());
    }

    private static Duration micros(long micros) {
        return Duration.of(micros, ChronoUnit.MICROS);
    }

    private static OptionalInt idOf(String address, Map<Integer, String> members) {
        return members.entrySet().stream()
                .filter(member -> member.getValue().equals(address))
                .mapToInt(Map.Entry::getKey)
                .findFirst();
    }

    private static ClusterStatus.Node reachable(String address, NodeStatus status) {
        ClusterStatus.Report report = new ClusterStatus.Report(
                status.getRole(),
                status.getTerm(),
                status.getLeaderId(),
                status.getLeaseLeftMillis(),
                status.getLastIndex(),
                status.getCommitIndex(),
                status.getAppliedIndex(),
                status.hasTiming() ? Optional.of(timing(status.getTiming())) : Optional.empty(),
                status.getTrouble(),
                NamedNumbers.of(status));
        return new ClusterStatus.Node(OptionalInt.of(status.getNodeId()), address, Optional.of(report), "");
    }

    private static ClusterStatus.Placement placement(Placement placement) {
        List<ClusterStatus.Outlook> outlooks = placement.getOutlooksList().stream()
                .map(each -> new ClusterStatus.Outlook(
                        each.getNodeId(),
                        each.getRegion(),
                        each.getRank(),
                        each.getFit(),
                        each.hasWaits() ? Optional.of(waits(each.getWaits())) : Optional.empty()))
                .toList();
        return new ClusterStatus.Placement(outlooks, placement.getReads(), placement.getWrites());
    }

    private static ClusterStatus.Waits waits(Waits waits) {
        return new ClusterStatus.Waits(
                waits.getReadMeanMicros(),
                waits.getReadP99Micros(),
                waits.getWriteMeanMicros(),
                waits.getWriteP99Micros());
    }

    private static ClusterStatus.Timing timing(Timing timing) {
        return new ClusterStatus.Timing(
                timing.getHeartbeatMillis(),
                timing.getLeaseMillis(),
                timing.getElectionTimeoutMinMillis(),
                timing.getElectionTimeoutMaxMillis());
    }
}
