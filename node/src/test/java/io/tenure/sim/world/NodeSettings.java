package io.tenure.sim.world;

import java.util.random.RandomGenerator;

/**
 * The settings that may differ between nodes, and between boots of one node.
 *
 * @param clockDriftMax the bound on the drift of the node's own clock
 * @param sharedThread whether network, core and applier share one thread
 * @param limits the {@code limits} section of the settings file
 */
record NodeSettings(
        int heartbeatMillis,
        int electionMillisMin,
        int electionMillisMax,
        int leaseMillis,
        double clockDriftMax,
        boolean strictLease,
        boolean sharedThread,
        String limits) {
    /** Returns a random variant with 0.66 to 1.5 times the timeouts, and with the given drift and limits. */
    NodeSettings changed(RandomGenerator random, double otherDrift, String otherLimits) {
        double pace = 0.66 + 0.84 * random.nextDouble();
        int electionMin = Math.max(40, (int) (pace * electionMillisMin));
        int electionMax = electionMin + 20 + random.nextInt(electionMin);
        int heartbeat = Math.max(5, electionMin / (4 + random.nextInt(6)));
        return new NodeSettings(
                heartbeat,
                electionMin,
                electionMax,
                drawLease(random, heartbeat, electionMin, otherDrift),
                otherDrift,
                strictLease != (random.nextInt(6) == 0),
                random.nextBoolean(),
                otherLimits);
    }

    NodeSettings withClockDriftMax(double drift) {
        return new NodeSettings(
                heartbeatMillis,
                electionMillisMin,
                electionMillisMax,
                leaseMillis,
                drift,
                strictLease,
                sharedThread,
                limits);
    }

    /** Picks a lease length below or above the election timeout, but always long enough for two heartbeats. */
    static int drawLease(RandomGenerator random, int heartbeatMillis, int electionMillisMin, double clockDrift) {
        int shortest = (int) Math.ceil((2 * heartbeatMillis + 4) * (1 + clockDrift) / (1 - clockDrift));
        double factor = new double[] {0.6, 0.9, 1.5, 3.5}[random.nextInt(4)];
        return Math.max(Math.max(20, shortest), (int) (electionMillisMin * factor));
    }

    /** Picks limits that are small enough for a run to reach. */
    static String drawLimits(RandomGenerator random, int clients) {
        StringBuilder text = new StringBuilder("keyBytesMax: 64, valueBytesMax: 2048, clientRingBytes: 64KiB");
        text.append(", diskDeadlineMillis: ").append(100 + random.nextInt(400));
        if (random.nextInt(3) > 0) {
            text.append(", segmentBytes: ").append(4 + random.nextInt(12)).append("KiB");
        }
        if (random.nextInt(3) == 0) {
            text.append(", logWindowBytesMax: ")
                    .append(4 * (1 + random.nextInt(8)))
                    .append("KiB");
        }
        if (random.nextInt(3) == 0) {
            text.append(", batchBytesMax: 1KiB, inflightBytesMax: ")
                    .append(1 + random.nextInt(16))
                    .append("KiB");
        }
        if (random.nextBoolean()) {
            text.append(", requestWindow: ").append(8 << random.nextInt(6));
        }
        if (random.nextInt(6) == 0) {
            text.append(", sessionsMax: ").append(1 + random.nextInt(clients));
        }
        return text.append(", diskReserveBytes: " + Scenario.DISK_RESERVE_BYTES).toString();
    }
}
