package io.tenure.gateway;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.protocol.SetFrame;
import io.tenure.security.Needs;
import io.tenure.storage.entry.Operation;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client's write, with its request ID, between the wire and the log. Each thread reuses one instance for all its
 * writes. Key and value are views, so they are valid only as long as the underlying buffer.
 */
public final class Write implements Needs {
    private final UnsafeBuffer key = new UnsafeBuffer();
    private final UnsafeBuffer value = new UnsafeBuffer();
    private Operation operation;
    private long session;
    private long birthIndex;
    private long number;
    private long revision;

    /** Resets this instance for the next write. The caller then wraps the key and the value. */
    public void begin(Operation newOperation, long newSession, long newBirthIndex, long newNumber) {
        operation = newOperation;
        session = newSession;
        birthIndex = newBirthIndex;
        number = newNumber;
        revision = SetFrame.ANY_REVISION;
    }

    /** Returns a write that stays valid when this one is reused. */
    Write copy() {
        Write copy = new Write();
        copy.begin(operation, session, birthIndex, number);
        copy.revision = revision;
        copy.key.wrap(new byte[key.capacity()]);
        key.getBytes(0, copy.key.byteArray());
        copy.value.wrap(new byte[value.capacity()]);
        value.getBytes(0, copy.value.byteArray());
        return copy;
    }

    /** Makes the write a compare-and-set, unless the argument is {@link SetFrame#ANY_REVISION}. */
    public void onlyAt(long newRevision) {
        revision = newRevision;
    }

    /** Whether the write applies only if the key has {@link #revision}. */
    public boolean isCompareAndSet() {
        return revision != SetFrame.ANY_REVISION;
    }

    public long revision() {
        return revision;
    }

    public Operation operation() {
        return operation;
    }

    /** The session ID, which a leader has issued. It is never 0. */
    public long session() {
        return session;
    }

    /** The leader's commit index when it opened the session. */
    public long birthIndex() {
        return birthIndex;
    }

    /** The request number within the session, starting at 1. */
    public long number() {
        return number;
    }

    public UnsafeBuffer key() {
        return key;
    }

    /** The value in UTF-8. It is empty if the operation has none. */
    public UnsafeBuffer value() {
        return value;
    }

    @Override
    public void declare(Visitor visitor) {
        // RequestValidator always wraps a byte array, so the key need not be copied.
        visitor.writes(UnsafeByteOperations.unsafeWrap(key.byteArray(), key.wrapAdjustment(), key.capacity()));
    }

    @Override
    public boolean isOnlyAboutKeys() {
        return true;
    }
}
