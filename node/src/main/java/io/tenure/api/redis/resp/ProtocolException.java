package io.tenure.api.redis.resp;

/** The input is not valid RESP, so the next command cannot be found. The client gets an error and is closed. */
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1;

    ProtocolException(String what) {
        super("ERR Protocol error: " + what, null, false, false);
    }
}
