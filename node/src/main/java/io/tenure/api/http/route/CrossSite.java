package io.tenure.api.http.route;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.cluster.ClusterView;
import io.tenure.security.Caller;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Refuses writes that a page of another site makes a browser send. A browser attaches its client certificate to such a
 * request, and a cluster without security needs none. Browsers send {@code Origin} with every write, and other clients
 * are not affected. It also refuses the reads of a page that has made its own host name resolve to this node.
 */
final class CrossSite {
    /** Nobody can register a name in these domains, which Kubernetes and Docker use for their services and hosts. */
    private static final List<String> PRIVATE_DOMAINS = List.of(".svc", ".cluster.local", ".internal");

    private static final String TRUSTED_HOSTS = "localhost, an IP address, a host name without dots, the host name of a"
            + " member, or a name that ends in one of " + String.join(", ", PRIVATE_DOMAINS);

    private CrossSite() {}

    /**
     * Throws an {@link HttpException} with status 403 unless the write comes from a program, or from a page of this
     * port.
     */
    static void checkWrite(Request request, Caller caller, ClusterView cluster) {
        Optional<String> site = request.header("Sec-Fetch-Site");
        Optional<String> origin = request.header("Origin");
        if (site.isEmpty() && origin.isEmpty()) {
            return;
        }
        // Sec-Fetch-Site takes precedence over Origin, because a proxy may have changed Host.
        boolean isSameOrigin = site.map(value -> value.equals("same-origin") || value.equals("none"))
                .orElseGet(() -> isOwn(origin.orElseThrow(), request, caller));
        if (!isSameOrigin) {
            throw HttpException.of(
                    HttpResponseStatus.FORBIDDEN, "not done: a page of another site may not write through a browser");
        }
        if (mayBeRebound(request, caller, cluster)) {
            throw HttpException.of(
                    HttpResponseStatus.FORBIDDEN,
                    "not done: without HTTPS, a browser may write only through " + TRUSTED_HOSTS
                            + ". Use one of these or an HTTPS proxy, or turn on security");
        }
    }

    /**
     * Throws an {@link HttpException} with status 403 if the read may come from a page of another site. Such a read has
     * no {@code Origin}, so programs must follow the rule too.
     */
    static void checkRead(Request request, Caller caller, ClusterView cluster) {
        if (mayBeRebound(request, caller, cluster)) {
            throw HttpException.of(
                    HttpResponseStatus.FORBIDDEN,
                    "not done: without HTTPS, keys and the cluster are served only if the header Host is "
                            + TRUSTED_HOSTS + ". Use one of these, have your proxy send one, or turn on security");
        }
    }

    private static boolean mayBeRebound(Request request, Caller caller, ClusterView cluster) {
        return needsMemberName(request, caller)
                && cluster.clientAddresses().values().stream()
                        .noneMatch(address -> address.host().equalsIgnoreCase(request.host()));
    }

    /** Whether the request is safe only if it names the host of a member. */
    static boolean needsMemberName(Request request, Caller caller) {
        // Browsers send Sec-Fetch-Site only to https URLs and to localhost, so it rules out DNS rebinding.
        return request.header("Sec-Fetch-Site").isEmpty() && !caller.identity().usesTls() && !isTrusted(request.host());
    }

    private static boolean isOwn(String origin, Request request, Caller caller) {
        String scheme = caller.identity().usesTls() ? "https://" : "http://";
        return request.header("Host")
                .filter(host -> origin.equalsIgnoreCase(scheme + host))
                .isPresent();
    }

    /**
     * Returns whether the host name is safe from DNS rebinding, in which another site makes its own name resolve to
     * this node.
     */
    private static boolean isTrusted(String host) {
        return isLocalhostOrAddress(host)
                || !host.contains(".")
                || PRIVATE_DOMAINS.stream().anyMatch(host.toLowerCase(Locale.ROOT)::endsWith);
    }

    static boolean isLocalhostOrAddress(String host) {
        return host.equalsIgnoreCase("localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }
}
