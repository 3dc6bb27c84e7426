package io.tenure.client.recipes;

import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;

/** A number of 64 bits that many processes add to. Each addition counts once, through failovers and pauses, and is told its own sum. */
public final class Counter {
    private final TenureClient client;
    private final String key;

    /** The counter under that key; 0 while it is absent. */
    public Counter(TenureClient client, String key) {
        this.client = client;
        this.key = key;
    }

    /**
     * Adds, and returns the sum. An unknown outcome is asked for once more, as a pause of this process may have used up the time-out.
     *
     * @throws IllegalStateException if the key holds no number, or the sum is out of range
     * @throws OutcomeUnknownException if it is still unknown; {@link TenureClient#ask} settles it later
     */
    public long add(long amount) {
        WriteResult result;
        try {
            result = client.add(key, amount);
        } catch (OutcomeUnknownException e) {
            result = client.ask(e.requestId().orElseThrow(() -> e));
        }
        if (!result.held()) {
            throw new IllegalStateException(
                    "counter '" + key + "' holds no whole number, or its sum with " + amount + " is beyond 64 bits");
        }
        return result.sum();
    }

    /**
     * What it stands at.
     *
     * @throws NumberFormatException if the key holds no number
     */
    public long get() {
        String value = client.get(key).orElse("0");
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            NumberFormatException named = new NumberFormatException("counter '" + key + "' holds no whole number");
            named.initCause(e);
            throw named;
        }
    }
}
