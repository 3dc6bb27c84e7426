package io.tenure.transport.http;

import io.netty.handler.codec.http.HttpResponseStatus;

/** A request breaks a rule of HTTP/1. The message is the whole text for the client. */
public final class BadHttpException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient HttpResponseStatus status;

    BadHttpException(HttpResponseStatus status, String why) {
        super(why, null, false, false);
        this.status = status;
    }

    public HttpResponseStatus status() {
        return status;
    }
}
