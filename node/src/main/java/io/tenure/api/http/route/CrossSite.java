package io.tenure.api.http.route;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.cluster.ClusterView;
import io.tenure.security.Caller;
import java.util.Optional;

/**
 * Refuses writes that a page of another site makes a browser send. A browser attaches its client certificate to such a
 * request, and a cluster without security needs none. Browsers send {@code Origin} with every write, and other clients
 * are not affected.
 */
final class CrossSite {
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
        // Browsers send Sec-Fetch-Site only to https URLs and to localhost, so it also rules out DNS rebinding.
        if (site.isEmpty() && !caller.identity().usesTls() && !isTrusted(request.host(), cluster)) {
            throw HttpException.of(
                    HttpResponseStatus.FORBIDDEN,
                    "not done: without HTTPS, a browser may write only through localhost, an IP address, a host name without dots or the host name of a member."
                            + " Use one of these or an HTTPS proxy, or turn on security");
        }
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
    private static boolean isTrusted(String host, ClusterView cluster) {
        return isLocalhostOrAddress(host)
                || !host.contains(".")
                || cluster.clientAddresses().values().stream()
                        .anyMatch(address -> address.host().equalsIgnoreCase(host));
    }

    static boolean isLocalhostOrAddress(String host) {
        return host.equalsIgnoreCase("localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }
}
