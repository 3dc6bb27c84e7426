package io.tenure.api.redis.script;

import java.util.function.IntSupplier;

/**
 * The limits of a node that apply to the transactions of scripts.
 *
 * @param timeoutMillis after this time, a script is neither started nor retried
 */
public record ScriptLimits(int keyBytesMax, int valueBytesMax, IntSupplier timeoutMillis) {
    /**
     * A commit gets at least this much time, even after the deadline, because it would otherwise often end as unknown.
     */
    int commitMillisMin() {
        return timeoutMillis.getAsInt() / 3;
    }
}
