package io.tenure.api.etcd.connection;

import io.tenure.api.etcd.call.EtcdMethod;
import java.util.concurrent.TimeUnit;

/**
 * What the headers of a call say, whatever its protocol is.
 *
 * @param timeoutNanos {@link #NO_TIMEOUT} if the client has set no deadline
 * @param token null if the client has sent none
 */
public record CallHeaders(EtcdMethod method, long timeoutNanos, boolean needsLeader, String token) {
    public static final long NO_TIMEOUT = Long.MAX_VALUE;

    /** A call whose headers are larger is refused. */
    public static final int BYTES_MAX = 16 << 10;

    private static final int TIMEOUT_DIGITS_MAX = 8;

    /** Reads the value of {@code grpc-timeout}, which may be null. */
    public static long nanosOf(CharSequence timeout) throws BadCallException {
        if (timeout == null) {
            return NO_TIMEOUT;
        }
        int digits = timeout.length() - 1;
        boolean isNumber = digits > 0 && digits <= TIMEOUT_DIGITS_MAX;
        for (int i = 0; isNumber && i < digits; i++) {
            isNumber = timeout.charAt(i) >= '0' && timeout.charAt(i) <= '9';
        }
        TimeUnit unit = switch (isNumber ? timeout.charAt(digits) : '?') {
            case 'H' -> TimeUnit.HOURS;
            case 'M' -> TimeUnit.MINUTES;
            case 'S' -> TimeUnit.SECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            case 'n' -> TimeUnit.NANOSECONDS;
            default ->
                throw BadCallException.malformed(
                        "grpc-timeout is \"" + timeout + "\", but must be up to 8 digits and a unit, such as 500m");
        };
        return unit.toNanos(Long.parseLong(timeout, 0, digits, 10));
    }

    /** Leaves out the token. */
    @Override
    public String toString() {
        return method.name();
    }
}
