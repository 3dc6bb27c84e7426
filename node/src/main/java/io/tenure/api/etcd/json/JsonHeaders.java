package io.tenure.api.etcd.json;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.CallHeaders;

/** Reads the head of a JSON call. As in etcd's gateway, gRPC's metadata may have the prefix {@code Grpc-Metadata-}. */
final class JsonHeaders {
    private JsonHeaders() {}

    static String pathOf(HttpRequest head) {
        int query = head.uri().indexOf('?');
        return query < 0 ? head.uri() : head.uri().substring(0, query);
    }

    static CallHeaders parse(HttpRequest head, int messageBytesMax) throws BadCallException {
        HttpHeaders headers = head.headers();
        if (pathOf(head).equals("/metrics")) {
            return new CallHeaders(
                    EtcdMethod.METRICS, CallHeaders.NO_TIMEOUT, false, headers.get(HttpHeaderNames.AUTHORIZATION));
        }
        EtcdMethod method = methodOf(pathOf(head));
        if (!head.method().equals(HttpMethod.POST)) {
            throw new BadCallException(
                    StatusCode.UNIMPLEMENTED,
                    "Method Not Allowed: send a POST with a JSON body; this port has no WebSockets");
        }
        if (headers.contains(HttpHeaderNames.ORIGIN)) {
            throw new BadCallException(
                    StatusCode.PERMISSION_DENIED,
                    "the etcd port refuses requests with the header Origin, because any web page could send them");
        }
        if (!headers.get(HttpHeaderNames.CONTENT_ENCODING, "identity").equalsIgnoreCase("identity")) {
            throw BadCallException.invalid("a JSON body must not be compressed; remove Content-Encoding");
        }
        if (!method.streamsRequests()
                && HttpUtil.getContentLength(head, 0L) > JsonSplitter.jsonBytesMax(messageBytesMax)) {
            throw JsonSplitter.tooLarge(messageBytesMax);
        }
        return new CallHeaders(
                method,
                timeoutOf(headers.get("grpc-timeout")),
                "true".equals(headers.get("grpc-metadata-hasleader")),
                headers.get(HttpHeaderNames.AUTHORIZATION, headers.get("grpc-metadata-token")));
    }

    private static EtcdMethod methodOf(String path) throws BadCallException {
        EtcdMethod method = EtcdMethod.ofJsonPath(path);
        if (method != null) {
            return method;
        }
        String advice = "this is the etcd port of Tenure, whose JSON paths are like /v3/kv/range";
        if (path.equals("/v2") || path.startsWith("/v2/")) {
            advice = "Tenure does not serve version 2 of etcd's API; switch the client to version 3, such as with"
                    + " ETCDCTL_API=3, or etcd3 instead of etcd in Patroni's settings";
        } else if (EtcdMethod.ofGrpcPath(path) != null) {
            advice = "gRPC needs HTTP/2, but this request came as HTTP/1; a proxy must pass TCP or HTTP/2 through";
        }
        throw new BadCallException(StatusCode.NOT_FOUND, "Not Found: " + BadCallException.shown(path) + ": " + advice);
    }

    private static long timeoutOf(String timeout) throws BadCallException {
        try {
            return CallHeaders.nanosOf(timeout);
        } catch (BadCallException e) {
            throw BadCallException.invalid(e.getMessage());
        }
    }
}
