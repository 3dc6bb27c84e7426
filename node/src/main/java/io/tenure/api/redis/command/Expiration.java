package io.tenure.api.redis.command;

import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Request;

/** The four ways to give an expiry time. This node's wall clock converts absolute times to TTLs. */
enum Expiration {
    EX(1000, false),
    PX(1, false),
    EXAT(1000, true),
    PXAT(1, true);

    private final int unitMillis;
    private final boolean isDate;

    Expiration(int unitMillis, boolean isDate) {
        this.unitMillis = unitMillis;
        this.isDate = isDate;
    }

    /** Returns the option with this name, or null. */
    static Expiration named(String word) {
        return switch (word) {
            case "ex" -> EX;
            case "px" -> PX;
            case "exat" -> EXAT;
            case "pxat" -> PXAT;
            default -> null;
        };
    }

    /** Converts the argument at this position to a TTL, which is 0 for a time in the past. */
    long millisFromNow(Request request, int place) {
        long now = System.currentTimeMillis();
        try {
            long date = Math.addExact(Math.multiplyExact(request.integer(place), unitMillis), isDate ? 0 : now);
            return date <= now ? 0 : date - now;
        } catch (ArithmeticException e) {
            throw invalid(request);
        }
    }

    /** Like {@link #millisFromNow}, but the argument must be positive. */
    long positiveMillisFromNow(Request request, int place) {
        if (request.integer(place) <= 0) {
            throw invalid(request);
        }
        return millisFromNow(request, place);
    }

    /** Converts a remaining TTL to this form, rounded to the nearest unit. */
    long tell(long millisLeft) {
        long millis = millisLeft + (isDate ? System.currentTimeMillis() : 0);
        return millis < 0
                ? Long.MAX_VALUE / unitMillis
                : millis / unitMillis + (2 * (millis % unitMillis) >= unitMillis ? 1 : 0);
    }

    private static CommandException invalid(Request request) {
        return new CommandException("ERR invalid expire time in '" + request.word(0) + "' command");
    }
}
