package io.tenure.api.http.route;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpMethod;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.transport.ConnectionMeter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The paths of the HTTP port, and the rights that each needs. */
public enum Route {
    INDEX("/"),
    METRICS("/metrics"),
    LIVE("/livez"),
    READY("/readyz"),
    LEADER("/leader"),
    STATUS("/status"),
    LIST("/keys"),
    KEY("/keys/KEY"),
    WATCH("/watch"),
    TTL("/ttl"),
    HISTORY("/history"),
    TRANSACTION("/txn"),
    SESSIONS("/sessions"),
    CLUSTER("/cluster"),
    TRAFFIC("/cluster/traffic"),
    TIMELINE("/cluster/timeline"),
    REGIONS("/cluster/regions"),
    SLOW_WRITES("/cluster/slow-writes"),
    CLIENTS("/cluster/clients"),
    TRANSFER("/cluster/transfer"),
    WHO_AM_I("/whoami"),
    USERS("/users"),
    OPEN_API("/openapi.json"),
    CONSOLE("/ui/"),
    /** Any other path. */
    UNKNOWN("(unknown path)");

    private static final String KEY_PREFIX = "/keys/";
    private static final List<Route> ALL = List.of(values());

    /** The paths to show to a user. */
    static final String PATHS = Stream.of(values())
            .filter(route -> route != INDEX && route != UNKNOWN)
            .map(Route::path)
            .collect(Collectors.joining(" "));

    private final String path;

    Route(String path) {
        this.path = path;
    }

    public static Route of(Request request) {
        if (request.path().startsWith(KEY_PREFIX)) {
            return KEY;
        }
        if (ConsoleRoute.matches(request)) {
            return CONSOLE;
        }
        for (Route route : ALL) {
            if (route.path.equals(request.path())) {
                return route;
            }
        }
        return UNKNOWN;
    }

    /** The key of a request for {@link #KEY}. */
    static ByteString keyOf(Request request) {
        return Request.bytes(request.path().substring(KEY_PREFIX.length()));
    }

    /** Shows a request's method, path and key in {@code kv clients}. */
    public void sample(Request request, ConnectionMeter meter) {
        String method =
                methods().contains(request.method().name()) ? request.method().name() : "(unknown method)";
        ByteString key = this == KEY
                ? keyOf(request)
                : Stream.of("key", "prefix", "start")
                        .flatMap(name -> request.parameters().getOrDefault(name, List.of()).stream())
                        .map(Request::bytes)
                        .findFirst()
                        .orElse(this == LIST ? ByteString.EMPTY : null);
        meter.sample(method + " " + (this == KEY ? KEY_PREFIX : path), key);
    }

    public String path() {
        return path;
    }

    public List<String> methods() {
        return switch (this) {
            case KEY, TTL -> List.of("GET", "HEAD", "PUT", "DELETE", "OPTIONS");
            case LIST -> List.of("GET", "HEAD", "DELETE", "OPTIONS");
            case TRANSACTION, SESSIONS, TRANSFER -> List.of("POST", "OPTIONS");
            default -> List.of("GET", "HEAD", "OPTIONS");
        };
    }

    /** Health checks need no identity, and never wait behind other requests. */
    public boolean isHealthCheck() {
        return this == LIVE || this == READY || this == LEADER;
    }

    /** These requests are served even when the port is full. */
    public boolean isForOperators() {
        return isMonitoring() || path.startsWith(CLUSTER.path) || this == CONSOLE || this == WHO_AM_I;
    }

    boolean isMonitoring() {
        return isHealthCheck() || this == STATUS || this == METRICS;
    }

    /**
     * Returns the rights that a request needs. The switch has no default, so a new route does not compile until it
     * declares its needs. Listing them throws an {@link HttpException} if the key range is invalid.
     */
    Needs needs(Request request) {
        return switch (this) {
            case INDEX, UNKNOWN, LIVE, READY, LEADER, CONSOLE -> Needs.of(Privilege.IDENTITY);
            case METRICS, STATUS -> Needs.of(Privilege.MONITOR);
            case WHO_AM_I, OPEN_API, SESSIONS -> Needs.of(Privilege.IDENTITY);
            // A transaction's keys are in the body, so the forwarder checks the rights to them.
            case TRANSACTION -> Needs.of(Privilege.IDENTITY);
            case CLUSTER, TRAFFIC, TIMELINE, REGIONS, SLOW_WRITES -> Needs.of(Privilege.MONITOR);
            case CLIENTS, TRANSFER -> Needs.of(Privilege.ADMIN);
            case USERS -> Needs.of(Privilege.USERS);
            case HISTORY -> visitor -> visitor.reads(request.key());
            case TTL ->
                request.isWrite() ? visitor -> visitor.writes(request.key()) : visitor -> visitor.reads(request.key());
            case WATCH -> visitor -> visitor.readsRange(request.span());
            case LIST ->
                request.isWrite()
                        ? visitor -> visitor.writesRange(request.span())
                        : visitor -> visitor.readsRange(request.span());
            case KEY ->
                request.method().equals(HttpMethod.PUT) || request.method().equals(HttpMethod.DELETE)
                        ? visitor -> visitor.writes(keyOf(request))
                        : visitor -> visitor.reads(keyOf(request));
        };
    }
}
