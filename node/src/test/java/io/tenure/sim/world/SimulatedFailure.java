package io.tenure.sim.world;

import java.io.IOException;

/** Distinguishes injected disk errors from real failures. */
public final class SimulatedFailure {
    private SimulatedFailure() {}

    public static boolean isCauseOf(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof IOException && each.getMessage().contains(SimDisk.SIMULATED)) {
                return true;
            }
        }
        return false;
    }
}
