package io.tenure.client.recipes;

import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;

/**
 * A signed 64-bit counter that many processes can add to. Each addition counts once, even across failovers and pauses.
 * It is thread-safe.
 */
public final class Counter {
    private final TenureClient client;
    private final String key;

    /** Creates a counter that is stored under the given key. An absent key counts as 0. */
    public Counter(TenureClient client, String key) {
        this.client = client;
        this.key = key;
    }

    /**
     * Adds the amount and returns the new value. If the outcome is unknown, this method retries once, because a pause
     * of this process may have used up the timeout.
     *
     * @throws IllegalStateException if the key's value is not an integer, or the sum overflows
     * @throws OutcomeUnknownException if the outcome is still unknown, or an interrupt has ended the wait for it; retry
     *     later with {@link TenureClient#ask}
     */
    public long add(long amount) {
        WriteResult result;
        try {
            result = client.add(key, amount);
        } catch (OutcomeUnknownException e) {
            if (e.isInterrupted()) {
                throw e;
            }
            result = client.ask(e.requestId().orElseThrow(() -> e));
        }
        if (!result.held()) {
            throw new IllegalStateException(
                    "counter '" + key + "' is not an integer, or adding " + amount + " overflows 64 bits");
        }
        return result.sum();
    }

    /**
     * Returns the current value.
     *
     * @throws NumberFormatException if the key's value is not an integer
     */
    public long get() {
        String value = client.get(key).orElse("0");
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            NumberFormatException named = new NumberFormatException("counter '" + key + "' is not an integer");
            named.initCause(e);
            throw named;
        }
    }
}
