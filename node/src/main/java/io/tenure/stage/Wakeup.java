package io.tenure.stage;

/** A doorbell that can be handed out before it is known who will answer it. Rings before that are remembered. */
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

    /** From now on {@code consumer} answers; it is rung at once if somebody has rung already. */
    public void connect(Wakeable consumer) {
        target = consumer;
        if (rung) {
            consumer.wake();
        }
    }
}
