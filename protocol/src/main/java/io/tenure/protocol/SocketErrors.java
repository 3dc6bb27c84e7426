package io.tenure.protocol;

import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.unix.Errors;
import java.net.ConnectException;

/**
 * Turns socket errors into readable text, without the system call names that native transports add. The text is
 * localized, so no decision depends on it.
 */
public final class SocketErrors {
    /** The advice for a connection that opens, but then carries only small messages. */
    public static final String CHECK_MTU = "check whether the network drops large packets (MTU)";

    /** In a native transport's message, this precedes the errno and its description. */
    private static final String NUMBER = "error(";

    /** The errno on Linux, for which Netty has no constant. */
    private static final int ETIMEDOUT = 110;

    private SocketErrors() {}

    /**
     * Returns whether the connection was refused. The exception type alone cannot tell, because Netty's connect timeout
     * and other errors of native transports are also a {@code ConnectException}.
     */
    public static boolean isRefusal(Throwable error) {
        if (!(error instanceof ConnectException) || error instanceof ConnectTimeoutException) {
            return false;
        }
        String message = String.valueOf(error.getMessage());
        return !message.contains(NUMBER) || message.contains(NUMBER + Errors.ERROR_ECONNREFUSED_NEGATIVE + ")");
    }

    /** Returns whether the kernel has closed a connection of a native transport, because data was not acknowledged. */
    public static boolean isTimeout(Throwable error) {
        return error instanceof Errors.NativeIoException failure && failure.expectedErr() == -ETIMEDOUT;
    }

    /** Returns a readable description of the error. */
    public static String inWords(Throwable error) {
        String message = error.getMessage();
        if (isRefusal(error)) {
            return "connection refused";
        }
        if (message == null) {
            return error.getClass().getSimpleName();
        }
        if (message.contains("Address already in use")) {
            return "the address is already in use";
        }
        if (message.contains("Connection reset")) {
            return "connection reset by the other side";
        }
        return message;
    }
}
