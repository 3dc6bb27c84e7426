package io.tenure.api.etcd.json;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.tenure.api.etcd.connection.EtcdConnection;

/** The paths that are not calls. They need no login and no place among the connections, so a full port serves them. */
final class Probes {
    record Page(int status, String json) {}

    private Probes() {}

    /** Returns null if the request is not for such a path. */
    static Page answer(EtcdConnection.Port port, HttpRequest head) {
        String path = JsonHeaders.pathOf(head);
        if (path.equals("/version")) {
            return new Page(200, "{\"etcdserver\":\"" + port.version() + "\",\"etcdcluster\":\"3.5.0\"}");
        } else if (path.equals("/health") || (path.equals("/") && head.method().equals(HttpMethod.OPTIONS))) {
            String reason = port.service().whyUnhealthy(!head.uri().contains("serializable=true"));
            return new Page(
                    reason.isEmpty() ? 200 : 503,
                    "{\"health\":\"" + reason.isEmpty() + "\",\"reason\":" + JsonPrinter.quoted(reason) + "}");
        }
        return null;
    }
}
