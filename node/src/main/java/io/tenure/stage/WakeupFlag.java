package io.tenure.stage;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;

/** Whether a consumer has been called since it began its last turn, so that it is woken once and not for each thing put in. */
public final class WakeupFlag {
    private final AtomicBoolean called = new AtomicBoolean();

    /** Calls, once something is there for the consumer; whether nobody had, so that it must be woken. Any thread. */
    public boolean call() {
        // Rings publish what is put in by a release only. Without the fence this could still see the call before,
        // while the consumer, which has just answered that one, does not see what was put in yet.
        VarHandle.fullFence();
        // The plain look first: under load it has mostly been called already.
        return !called.get() && called.compareAndSet(false, true);
    }

    /** The consumer looks from now on; what is put in later calls again. */
    public void answer() {
        called.set(false);
    }
}
