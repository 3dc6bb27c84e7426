package io.tenure.stage;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;

/** Records whether a consumer was notified since its last turn began, so that it is woken once, not per item. */
public final class WakeupFlag {
    private final AtomicBoolean called = new AtomicBoolean();

    /** Sets the flag after work was queued, and returns whether the consumer must be woken. Any thread. */
    public boolean set() {
        // Queues publish items with a release store only. Without the fence, this could still see the flag set, while
        // the consumer, which has just cleared it, does not see the item yet.
        VarHandle.fullFence();
        // A plain read first: under load the flag is mostly set already.
        return !called.get() && called.compareAndSet(false, true);
    }

    /** Clears the flag before the consumer looks for work, so that later items wake it again. */
    public void clear() {
        called.set(false);
    }
}
