package io.tenure.bench.harness.relay;

import java.util.function.Consumer;

/** Tracks whether the target of a relay is listening. */
interface TargetWatch {
    /** Assumes that the target is always listening. */
    TargetWatch NONE = new TargetWatch() {
        @Override
        public void onTargetDown() {}

        @Override
        public void probeTarget(Consumer<Boolean> reply) {
            reply.accept(true);
        }
    };

    /** A connection to the target was refused. */
    void onTargetDown();

    /** Probes a target that has just closed a connection, and passes on whether it still listens. */
    void probeTarget(Consumer<Boolean> reply);
}
