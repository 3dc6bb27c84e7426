package io.tenure.stage;

/** A {@link Wakeable} that can be handed out before its consumer exists. Earlier wake-ups are remembered. */
public final class Wakeup implements Wakeable {
    private volatile Wakeable target;
    private volatile boolean rung;

    @Override
    public void wake() {
        Wakeable known = target;
        if (known != null) {
            known.wake();
            return;
        }
        rung = true;
        known = target;
        if (known != null) {
            known.wake();
        }
    }

    /** Forwards wake-ups to {@code consumer} from now on, and wakes it at once if one is pending. */
    public void connect(Wakeable consumer) {
        target = consumer;
        if (rung) {
            consumer.wake();
        }
    }
}
