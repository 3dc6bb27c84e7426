package io.tenure.api.redis.resp;

/** What a client has sent is no command, so there is no telling where the next one begins: it is told, and the connection closed. */
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1;

    ProtocolException(String what) {
        super("ERR Protocol error: " + what, null, false, false);
    }
}
