package io.tenure.client;

import io.tenure.client.logic.WriteId;
import java.io.Serializable;
import java.util.Objects;

/**
 * Names one write for ever, with what it writes. Asked for again by {@link TenureClient#ask}, from this client or any
 * other, it takes effect once, however often it is sent.
 *
 * @param session issued by a leader
 * @param birthIndex issued with the session
 * @param number of the write within the session
 * @param key of a plain SET; else that of the first step, for people
 * @param value of a plain SET; else null
 * @param transaction every other write; null for a plain SET
 */
public record RequestId(long session, long birthIndex, long number, String key, String value, Transaction transaction)
        implements Serializable {
    /** Refuses what no write can have. */
    public RequestId {
        Objects.requireNonNull(key, "key is null");
        if (transaction == null) {
            Objects.requireNonNull(value, "value is null");
        }
        if (session == 0 || number < 1) {
            throw new IllegalArgumentException("a request id has a session and a number from 1");
        }
    }

    /** Of a plain SET. */
    public RequestId(long session, long birthIndex, long number, String key, String value) {
        this(session, birthIndex, number, key, value, null);
    }

    /** Of any other write. */
    public RequestId(long session, long birthIndex, long number, Transaction transaction) {
        this(session, birthIndex, number, transaction.firstKey(), null, transaction);
    }

    WriteId writeId() {
        return new WriteId(session, birthIndex, number);
    }

    /** Without the value, which may be long. */
    @Override
    public String toString() {
        return Long.toHexString(session) + "/" + number + " (" + (transaction == null ? "SET " + key : transaction)
                + ")";
    }
}
