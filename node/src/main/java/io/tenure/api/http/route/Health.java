package io.tenure.api.http.route;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.ScheduledFuture;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.transport.Network;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves {@code /livez}, {@code /readyz} and {@code /leader}. Liveness needs no majority, finished startup or intact
 * files: a restart would fix none of these, and an orchestrator would restart the surviving nodes.
 */
final class Health {
    /** The timeout of a health check. It is below the default probe timeout of one second. */
    private static final int CHECK_MILLIS_MAX = 900;

    private static final String PASSED = "";

    private final NodeView observed;
    private final EventLoop loop;
    private final Network network;

    Health(NodeView observed, Network network) {
        this.observed = observed;
        this.network = network;
        loop = network.loop();
    }

    CompletableFuture<Response> live(Request request) {
        Optional<ReplicaBridge> node = observed.serving();
        return run(
                request,
                Map.of(
                        "local_read",
                        () -> node.isEmpty()
                                ? CompletableFuture.completedFuture(PASSED)
                                : node.get().readLocally().thenApply(isWhole -> PASSED)));
    }

    CompletableFuture<Response> ready(Request request) {
        Map<String, Supplier<CompletableFuture<String>>> checks = new LinkedHashMap<>();
        checks.put(
                "no_damage", () -> CompletableFuture.completedFuture(observed.isRepairing() ? notServing() : PASSED));
        checks.put(
                "local_read",
                () -> ofServing(node ->
                        node.readLocally().thenApply(isWhole -> isWhole ? PASSED : "a snapshot is being loaded")));
        checks.put(
                "linearizable_read",
                () -> ofServing(node -> node.readLinearizably()
                        .thenApply(reply ->
                                reply.getOutcome() == Outcome.DONE ? PASSED : "refused: " + reply.getReason())));
        checks.put(
                "voter",
                () -> ofServing(node -> CompletableFuture.completedFuture(
                        node.isRejoining() ? "the node is rejoining and can't vote yet" : PASSED)));
        // Open connections outlive a certificate, so the other checks would not notice that no client can connect.
        if (network.tls().isPresent()) {
            checks.put(
                    "certificate",
                    () -> CompletableFuture.completedFuture(
                            network.whyCertificateIsInvalid().orElse(PASSED)));
        }
        return run(request, checks);
    }

    /**
     * Serves {@code /leader}. It requires a valid lease and a linearizable read, so a leader that was deposed during a
     * pause fails.
     */
    CompletableFuture<Response> leader(Request request) {
        if (request.parameters().containsKey("exclude")) {
            throw HttpException.badRequest("/leader has only one check, so the parameter exclude is not allowed");
        }
        CompletableFuture<String> check =
                ofServing(node -> node.status().thenComposeAsync(status -> whyNotLeader(node, status), loop));
        return inTime(check)
                .thenApply(why -> why.equals(PASSED)
                        ? Response.text(HttpResponseStatus.OK, "this node leads\n")
                        : Response.text(HttpResponseStatus.SERVICE_UNAVAILABLE, why + "\n"));
    }

    private static CompletableFuture<String> whyNotLeader(ReplicaBridge node, NodeStatus status) {
        if (!status.getRole().equals("LEADER")) {
            return CompletableFuture.completedFuture(
                    status.getLeaderId() < 0 ? "no leader is known" : "node " + status.getLeaderId() + " leads");
        }
        if (status.getLeaseLeftMillis() <= 0) {
            return CompletableFuture.completedFuture("this node is the leader, but has no valid lease");
        }
        return node.readLinearizably()
                .thenApply(reply -> reply.getOutcome() == Outcome.DONE && reply.getLeaderId() == status.getNodeId()
                        ? PASSED
                        : "no majority confirms this node as the leader");
    }

    String notServing() {
        return observed.isRepairing()
                ? "the node is repairing its files"
                : "the node is starting or stopping; see its log";
    }

    private CompletableFuture<String> ofServing(Function<ReplicaBridge, CompletableFuture<String>> check) {
        return observed.serving().map(check).orElseGet(() -> CompletableFuture.completedFuture(notServing()));
    }

    private CompletableFuture<String> inTime(CompletableFuture<String> check) {
        ScheduledFuture<?> limit = loop.schedule(
                () -> check.complete("no response within " + CHECK_MILLIS_MAX + " ms"),
                CHECK_MILLIS_MAX,
                TimeUnit.MILLISECONDS);
        return check.whenCompleteAsync((why, thrown) -> limit.cancel(false), loop);
    }

    private CompletableFuture<Response> run(Request request, Map<String, Supplier<CompletableFuture<String>>> checks) {
        boolean isVerbose = request.flag("verbose");
        List<String> excluded = request.parameters().getOrDefault("exclude", List.of());
        for (String name : excluded) {
            if (!checks.containsKey(name)) {
                throw HttpException.badRequest("unknown check '" + Request.shown(name) + "'; the checks are: "
                        + String.join(", ", checks.keySet()));
            }
        }
        Map<String, CompletableFuture<String>> begun = new LinkedHashMap<>();
        checks.forEach((name, check) -> {
            if (!excluded.contains(name)) {
                begun.put(name, inTime(check.get()));
            }
        });
        return CompletableFuture.allOf(begun.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> report(begun, isVerbose));
    }

    private static Response report(Map<String, CompletableFuture<String>> checks, boolean isVerbose) {
        StringBuilder lines = new StringBuilder();
        checks.forEach((name, check) -> lines.append(
                check.join().equals(PASSED)
                        ? "[+]" + name + " ok\n"
                        : "[-]" + name + " failed: " + check.join() + "\n"));
        return checks.values().stream().allMatch(check -> check.join().equals(PASSED))
                ? Response.text(HttpResponseStatus.OK, (isVerbose ? lines : "") + "ok\n")
                : Response.text(HttpResponseStatus.SERVICE_UNAVAILABLE, lines.toString());
    }
}
