package io.tenure.api.http.route;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.ScheduledFuture;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Quota;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.TenureVersion;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.transport.Network;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Maps each request path to its handler. */
public final class Routes {
    /** How long a request waits for the cluster. */
    public static final int TIMEOUT_MILLIS = Keys.TIMEOUT_MILLIS;

    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final Set<String> KNOWN_METHODS =
            Set.of("GET", "HEAD", "POST", "PUT", "DELETE", "PATCH", "TRACE", "CONNECT");

    private final NodeView observed;
    private final Network network;
    private final boolean isOnLoopback;
    private final Health health;
    private final Response openApi = loadOpenApi();

    /** Lets one search of the log run at a time. */
    private final Quota searches;

    public Routes(NodeView observed, Network network, boolean isOnLoopback) {
        this.observed = observed;
        this.network = network;
        this.isOnLoopback = isOnLoopback;
        health = new Health(observed, network);
        searches = new Quota(network, 1);
    }

    /** The response to a request on a connection beyond the limit. */
    public static Response portIsFull(Request request, int connectionsMax) {
        return unavailable(
                request,
                "not done: the HTTP port has reached its limit of " + connectionsMax
                        + " connections (limits.connectionsMax)");
    }

    /** The response to a request that the client should send again later. */
    public static Response unavailable(Request request, String why) {
        return Route.of(request) == Route.WATCH && request.method().equals(HttpMethod.GET)
                ? EventStream.retryLater(why)
                : Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, why);
    }

    /**
     * Completes on the HTTP thread, with null if the response is a stream. May throw or fail with an
     * {@link HttpException}.
     */
    public CompletableFuture<Response> answer(Request request, Client client) {
        Route route = Route.of(request);
        boolean isOptions = request.method().equals(HttpMethod.OPTIONS);
        if (isOptions && request.path().equals("*")) {
            return options(Route.KEY.methods());
        }
        if (route == Route.UNKNOWN) {
            return serve(route, request, client);
        }
        allow(request, route.methods());
        if (isOptions) {
            // HAProxy checks by OPTIONS unless it is configured otherwise, so for these paths the status is that of a
            // GET.
            return route.isMonitoring() || route == Route.INDEX || route == Route.LIST
                    ? serve(route, request, client).thenApply(response -> withAllow(response, route.methods()))
                    : options(route.methods());
        }
        if (request.isWrite()) {
            CrossSite.checkWrite(
                    request,
                    client.calls().caller(),
                    servingKeys(request, client.calls()).cluster());
        }
        if (request.isWrite() || route == Route.KEY || route == Route.CONSOLE) {
            return serve(route, request, client);
        }
        Response instead = new Preconditions(request).insteadOfUntagged();
        if (instead != null && route == Route.WATCH) {
            return CompletableFuture.completedFuture(instead);
        }
        return serve(route, request, client)
                .thenApply(response ->
                        instead != null && response.status().equals(HttpResponseStatus.OK) ? instead : response);
    }

    private CompletableFuture<Response> serve(Route route, Request request, Client client) {
        NodeCalls calls = client.calls();
        return switch (route) {
            case METRICS -> CompletableFuture.completedFuture(metrics());
            case LIVE -> health.live(request);
            case READY -> health.ready(request);
            case LEADER -> health.leader(request);
            case STATUS -> status();
            case LIST -> range(request, calls);
            case KEY -> key(request, Route.keyOf(request), calls);
            case WATCH -> watch(request, client);
            case TTL -> Ttls.serve(servingKeys(request, calls), request, calls);
            case HISTORY -> ChangeListing.run(servingKeys(request, calls), request, client, searches, network.clock());
            case TRANSACTION -> Transactions.run(servingKeys(request, calls), request, calls);
            case SESSIONS -> Sessions.open(servingKeys(request, calls), request, calls);
            case CLUSTER -> cluster(request, calls).members();
            case TRAFFIC -> cluster(request, calls).traffic();
            case TIMELINE -> cluster(request, calls).timeline();
            case REGIONS -> cluster(request, calls).regions();
            case SLOW_WRITES -> cluster(request, calls).slowWrites();
            case CLIENTS -> ClientListing.serve(servingKeys(request, calls), network, request, calls.caller());
            case TRANSFER -> cluster(request, calls).transfer(calls);
            case WHO_AM_I ->
                CompletableFuture.completedFuture(
                        UserRoutes.whoAmI(servingKeys(request, calls), request, calls.caller()));
            case USERS ->
                CompletableFuture.completedFuture(
                        UserRoutes.list(servingKeys(request, calls), request, calls.caller()));
            case OPEN_API -> CompletableFuture.completedFuture(openApi);
            case CONSOLE -> CompletableFuture.completedFuture(ConsoleRoute.serve(request));
            case INDEX ->
                CompletableFuture.completedFuture(
                        Response.text(HttpResponseStatus.OK, "Tenure: " + Route.PATHS + "\n"));
            case UNKNOWN ->
                throw HttpException.of(HttpResponseStatus.NOT_FOUND, "no such path; the paths are: " + Route.PATHS);
        };
    }

    private CompletableFuture<Response> watch(Request request, Client client) {
        checkHost(request, client.calls());
        Optional<ReplicaBridge> node = observed.serving();
        if (node.isPresent()) {
            CrossSite.checkRead(request, client.calls().caller(), node.get().cluster());
        } else if (CrossSite.needsMemberName(request, client.calls().caller())) {
            // The members are not known yet, and the stream would outlast the start of the node.
            return CompletableFuture.completedFuture(unavailable(request, health.notServing()));
        }
        return EventStream.open(observed, health, request, client);
    }

    private CompletableFuture<Response> range(Request request, NodeCalls calls) {
        if (request.isWrite()) {
            return KeysDeletion.serve(servingKeys(request, calls), request, calls);
        }
        return PastKeys.isRequested(request)
                ? past(request, calls).list()
                : KeyListing.serve(servingKeys(request, calls), request, calls);
    }

    private CompletableFuture<Response> key(Request request, ByteString key, NodeCalls calls) {
        ReplicaBridge node = servingKeys(request, calls);
        Request.checkedKey(key);
        if (request.method().equals(HttpMethod.PUT)) {
            return Keys.put(node, request, key, calls);
        }
        if (request.method().equals(HttpMethod.DELETE)) {
            return Keys.delete(node, request, key, calls);
        }
        return PastKeys.isRequested(request) ? past(request, calls).get(key) : Keys.get(node, request, key, calls);
    }

    private PastKeys past(Request request, NodeCalls calls) {
        return new PastKeys(request, new HistoryCalls(servingKeys(request, calls), calls, network.clock()));
    }

    private ClusterRoutes cluster(Request request, NodeCalls calls) {
        return new ClusterRoutes(servingKeys(request, calls), network, request);
    }

    private static Response loadOpenApi() {
        try (InputStream in = Routes.class.getResourceAsStream("/io/tenure/api/http/openapi.json")) {
            return new Response(HttpResponseStatus.OK, "application/json", ByteString.readFrom(in), Map.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CompletableFuture<Response> options(List<String> methods) {
        return CompletableFuture.completedFuture(withAllow(Response.text(HttpResponseStatus.OK, ""), methods));
    }

    private static Response withAllow(Response response, List<String> methods) {
        return response.with("allow", String.join(", ", methods));
    }

    private static void allow(Request request, List<String> methods) {
        String method = request.method().name();
        if (!methods.contains(method)) {
            HttpResponseStatus status = KNOWN_METHODS.contains(method)
                    ? HttpResponseStatus.METHOD_NOT_ALLOWED
                    : HttpResponseStatus.NOT_IMPLEMENTED;
            throw new HttpException(withAllow(
                    Response.error(status, "method not allowed; use one of: " + String.join(", ", methods)), methods));
        }
    }

    private ReplicaBridge serving() {
        return observed.serving()
                .orElseThrow(() ->
                        HttpException.of(HttpResponseStatus.SERVICE_UNAVAILABLE, "not done: " + health.notServing()));
    }

    private ReplicaBridge servingKeys(Request request, NodeCalls calls) {
        checkHost(request, calls);
        ReplicaBridge node = serving();
        if (!request.isWrite()) {
            CrossSite.checkRead(request, calls.caller(), node.cluster());
        }
        return node;
    }

    /**
     * Checks the Host header against DNS rebinding. A web page whose own name is made to resolve to 127.0.0.1 could
     * otherwise read and write through its reader's browser. Over TLS, the browser refuses the node's certificate for
     * that name.
     */
    private void checkHost(Request request, NodeCalls calls) {
        if (isOnLoopback
                && !CrossSite.isLocalhostOrAddress(request.host())
                && !calls.caller().identity().usesTls()) {
            throw HttpException.of(
                    HttpResponseStatus.FORBIDDEN,
                    "on loopback, keys and the cluster are served only if the header Host is localhost or an IP address");
        }
    }

    private Response metrics() {
        return new Response(HttpResponseStatus.OK, METRICS_TYPE, ByteString.copyFromUtf8(observed.metrics()), Map.of());
    }

    private CompletableFuture<Response> status() {
        CompletableFuture<NodeStatus> status = serving().status();
        ScheduledFuture<?> limit = NodeCalls.failIfHanging(network, status);
        return status.whenCompleteAsync((found, thrown) -> limit.cancel(false), network.loop())
                .thenApplyAsync(Routes::status, network.turns()::run);
    }

    private static Response status(NodeStatus status) {
        Map<String, Long> numbers = NamedNumbers.of(status);
        return Response.json(HttpResponseStatus.OK, json -> {
            json.writeStringProperty("cluster", status.getClusterId());
            json.writeNumberProperty("node", status.getNodeId());
            json.writeStringProperty("role", status.getRole());
            json.writeNumberProperty("term", status.getTerm());
            json.writeNumberProperty("leader", status.getLeaderId());
            json.writeNumberProperty("leaseLeftMillis", status.getLeaseLeftMillis());
            json.writeNumberProperty("lastIndex", status.getLastIndex());
            json.writeNumberProperty("commitIndex", status.getCommitIndex());
            json.writeNumberProperty("appliedIndex", status.getAppliedIndex());
            json.writeStringProperty("trouble", status.getTrouble());
            json.writeStringProperty(
                    "version", TenureVersion.reportedIn(numbers).orElse(null));
            json.writeObjectPropertyStart("numbers");
            for (Map.Entry<String, Long> number : numbers.entrySet()) {
                json.writeNumberProperty(number.getKey(), number.getValue());
            }
            json.writeEndObject();
            json.writeArrayPropertyStart("members");
            for (Member member : status.getMembersList()) {
                json.writeStartObject();
                json.writeNumberProperty("node", member.getNodeId());
                json.writeStringProperty("address", member.getClientAddress());
                json.writeStringProperty("role", member.getRole().name());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }
}
