package io.tenure.api.etcd.json;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.EtcdConnection;
import io.tenure.api.etcd.connection.Service;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The paths that are not calls. They need no login and no place among the connections, so a full port serves them. */
public final class Probes {
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final Pattern CHECKS = Pattern.compile("/(livez|readyz)(?:/(.+))?");

    private record Page(int status, String type, String body) {}

    private Probes() {}

    /** Writes the whole response, or returns false if the request is not for such a path. */
    public static boolean serve(EtcdConnection.Port port, HttpRequest head, HttpResponder responder)
            throws BadCallException {
        Page page = pageFor(port, head);
        if (page != null) {
            responder.writeWhole(page.status(), page.type(), page.body());
            responder.finish();
        }
        return page != null;
    }

    private static Page pageFor(EtcdConnection.Port port, HttpRequest head) throws BadCallException {
        String path = JsonHeaders.pathOf(head);
        Service service = port.service();
        if (path.equals("/version")) {
            String versions =
                    "{\"etcdserver\":\"%1$s\",\"etcdcluster\":\"%1$s\",\"storage\":\"%1$s\"}".formatted(port.version());
            return new Page(200, HttpResponder.JSON, versions);
        } else if (path.equals("/health")) {
            Map<String, List<String>> query = queryOf(head);
            return health(
                    service.isFull()
                                    && !query.getOrDefault("exclude", List.of()).contains("NOSPACE")
                            ? "ALARM NOSPACE"
                            : service.whyUnhealthy(!query.getOrDefault("serializable", List.of())
                                    .contains("true")));
        } else if (path.equals("/") && head.method().equals(HttpMethod.OPTIONS)) {
            // This is HAProxy's default check. A full store must stay reachable, so that clients can delete keys.
            return health(service.whyUnhealthy(true));
        }
        Matcher checks = CHECKS.matcher(path);
        return checks.matches()
                ? report(problemsOf(service, checks.group(1).equals("readyz")), checks.group(2), queryOf(head))
                : null;
    }

    private static Map<String, List<String>> queryOf(HttpRequest head) throws BadCallException {
        try {
            return new QueryStringDecoder(head.uri()).parameters();
        } catch (IllegalArgumentException e) {
            throw BadCallException.invalid("the query has a % without two hex digits; write it as %25");
        }
    }

    private static Page health(String reason) {
        return new Page(
                reason.isEmpty() ? 200 : 503,
                HttpResponder.JSON,
                "{\"health\":\"" + reason.isEmpty() + "\",\"reason\":" + JsonPrinter.quoted(reason) + "}");
    }

    /**
     * Returns the problem of each of etcd's checks, or an empty text. A restart does not help a node that lags, so it
     * is alive. One that has found its files corrupt closes this port.
     */
    private static Map<String, String> problemsOf(Service service, boolean isReadiness) {
        Map<String, String> problems = new LinkedHashMap<>();
        problems.put("serializable_read", isReadiness ? service.whyUnhealthy(false) : "");
        if (isReadiness) {
            problems.put("linearizable_read", service.whyUnhealthy(true));
            problems.put("data_corruption", "");
            problems.put("non_learner", service.isLearner() ? "this node is a learner" : "");
        }
        return problems;
    }

    /** {@code only} is the check that the path names, or null. */
    private static Page report(Map<String, String> problems, String only, Map<String, List<String>> query) {
        if (only != null && !problems.containsKey(only)) {
            return new Page(404, TEXT, "there is no such check; the checks are " + problems.keySet() + "\n");
        }
        List<String> excluded = query.getOrDefault("exclude", List.of());
        problems.keySet().removeIf(name -> excluded.contains(name) || (only != null && !only.equals(name)));
        StringBuilder lines = new StringBuilder();
        problems.forEach((name, problem) ->
                lines.append(problem.isEmpty() ? "[+]" + name + " ok\n" : "[-]" + name + " failed: " + problem + "\n"));
        return problems.values().stream().allMatch(String::isEmpty)
                ? new Page(200, TEXT, query.containsKey("verbose") ? lines + "ok\n" : "ok\n")
                : new Page(503, TEXT, lines.toString());
    }
}
