package io.tenure.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.client.logic.Result;
import io.tenure.protocol.proto.Outcome;

/** A request is answered with an error. */
final class HttpException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Response response;

    HttpException(Response response) {
        super(response.status().toString(), null, false, false);
        this.response = response;
    }

    static HttpException badRequest(String why) {
        return new HttpException(Response.error(HttpResponseStatus.BAD_REQUEST, why));
    }

    /** The result if it is a success. Every status but 504 means that the request is certainly not done. */
    static <R extends Result> R expect(Class<R> kind, Result result) {
        if (!(result instanceof Result.Failed failed)) {
            return kind.cast(result);
        }
        HttpResponseStatus status = switch (failed.failure()) {
            case INVALID -> HttpResponseStatus.BAD_REQUEST;
            case UNKNOWN -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case NOT_DONE ->
                failed.refusal() == Outcome.DISK_FULL
                        ? HttpResponseStatus.INSUFFICIENT_STORAGE
                        : HttpResponseStatus.SERVICE_UNAVAILABLE;
        };
        throw new HttpException(Response.error(status, failed.reason()));
    }

    Response response() {
        return response;
    }
}
