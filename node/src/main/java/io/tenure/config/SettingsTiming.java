package io.tenure.config;

import io.tenure.config.Settings.Profile;
import io.tenure.config.Settings.Timing;
import io.tenure.raft.lease.ClockDrift;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Resolves the timing from the profile and the file's overrides, and checks the rules between the values. */
public final class SettingsTiming {
    private static final int HEARTBEAT_MILLIS_MIN = 5;
    private static final int HEARTBEAT_MILLIS_MAX = 5000;
    private static final int LEASE_MILLIS_MIN = 20;
    /** The longest allowed lease. A node that has lost its record of lease promises waits this long. */
    public static final int LEASE_MILLIS_MAX = 10_000;

    private static final int ELECTION_MILLIS_MIN = 10;
    private static final int ELECTION_MILLIS_MAX = 60_000;

    /** The assignment's rule: a lease of 2 to 10 seconds. */
    private static final int ASSIGNMENT_LEASE_MILLIS_MIN = 2000;

    private static final int ASSIGNMENT_HEARTBEAT_MILLIS_MAX = 1000;

    private static final List<String> OWN_TIMES = List.of("heartbeatMillis", "leaseMillis", "electionTimeoutMillis");

    private final SettingsSection top;
    private final Profile profile;
    private final double clockDriftMax;

    SettingsTiming(SettingsSection top, Profile profile, double clockDriftMax) {
        this.top = top;
        this.profile = profile;
        this.clockDriftMax = clockDriftMax;
    }

    /** A file with times of its own keeps exactly its timing, so the node then chooses nothing. */
    static Profile profile(SettingsSection top) {
        Optional<String> own = OWN_TIMES.stream().filter(top::has).findFirst();
        Profile profile = top.choice("profile", own.isPresent() ? Profile.LAN : Profile.AUTO);
        if (profile == Profile.AUTO && own.isPresent()) {
            throw top.refuse(
                    "profile",
                    "auto",
                    "it chooses the timing itself, but the file sets " + own.get(),
                    "lan, geo, assignment, or auto without " + own.get());
        }
        return profile;
    }

    Timing timing() {
        int lease = top.whole("leaseMillis", defaultLease(), leaseMin(), LEASE_MILLIS_MAX);
        int heartbeat =
                top.whole("heartbeatMillis", defaultHeartbeat(lease), HEARTBEAT_MILLIS_MIN, HEARTBEAT_MILLIS_MAX);
        SettingsSection range = top.section("electionTimeoutMillis", List.of("min", "max"));
        int min = range.whole("min", defaultElectionMin(), ELECTION_MILLIS_MIN, ELECTION_MILLIS_MAX);
        int max = range.whole("max", defaultElectionMax(), ELECTION_MILLIS_MIN, ELECTION_MILLIS_MAX);
        checkLease(lease, heartbeat);
        checkRange(range, min, max);
        checkHeartbeat(range, heartbeat, min);
        return new Timing(heartbeat, lease, min, max, hasFastFailover());
    }

    /** Only the unchanged profile geo has it. A file with its own timing may rely on that timing to tolerate pauses. */
    private boolean hasFastFailover() {
        return profile == Profile.GEO && OWN_TIMES.stream().noneMatch(top::has) && !top.bool("strictLease", false);
    }

    /**
     * Requires the usable lease to span two heartbeats, or the leader would keep losing it (docs/internals/lease.md,
     * 11).
     */
    private void checkLease(int lease, int heartbeat) {
        if (fits(lease, heartbeat)) {
            return;
        }
        double counted = Math.floor(new ClockDrift(clockDriftMax).trustedNanos(lease) / 1e5) / 10;
        if (top.has("heartbeatMillis") && !top.has("leaseMillis")) {
            int fitting = heartbeat;
            while (!fits(lease, fitting)) {
                fitting--;
            }
            throw top.refuse(
                    "heartbeatMillis",
                    Integer.toString(heartbeat),
                    "two heartbeats must fit into the " + counted + " ms that a leader can use of leaseMillis " + lease,
                    HEARTBEAT_MILLIS_MIN + ".." + fitting);
        }
        int fitting = lease;
        while (!fits(fitting, heartbeat)) {
            fitting++;
        }
        throw top.refuse(
                "leaseMillis",
                Integer.toString(lease),
                "a leader can use only " + counted + " ms of it, which is less than two heartbeats of " + heartbeat
                        + " ms",
                fitting <= LEASE_MILLIS_MAX
                        ? fitting + ".." + LEASE_MILLIS_MAX
                        : leaseMin() + ".." + LEASE_MILLIS_MAX + " with a smaller heartbeatMillis");
    }

    private boolean fits(int lease, int heartbeat) {
        return new ClockDrift(clockDriftMax).trustedNanos(lease) >= TimeUnit.MILLISECONDS.toNanos(2L * heartbeat);
    }

    private void checkRange(SettingsSection range, int min, int max) {
        if (min < max) {
            return;
        }
        if (range.has("max")) {
            throw range.refuse(
                    "max",
                    Integer.toString(max),
                    "not larger than min " + min,
                    min < ELECTION_MILLIS_MAX ? (min + 1) + ".." + ELECTION_MILLIS_MAX : "a value larger than min");
        }
        throw range.refuse(
                "min",
                Integer.toString(min),
                "not smaller than max " + max,
                ELECTION_MILLIS_MIN + ".." + (max - 1) + ", or a larger max");
    }

    /** The election timeout must not expire between two heartbeats. */
    private void checkHeartbeat(SettingsSection range, int heartbeat, int min) {
        if (heartbeat < min) {
            return;
        }
        if (range.has("min")) {
            throw range.refuse(
                    "min",
                    Integer.toString(min),
                    "not larger than heartbeatMillis " + heartbeat,
                    (heartbeat + 1) + ".." + ELECTION_MILLIS_MAX);
        }
        throw top.refuse(
                "heartbeatMillis",
                Integer.toString(heartbeat),
                "not smaller than electionTimeoutMillis.min " + min,
                HEARTBEAT_MILLIS_MIN + ".." + (min - 1));
    }

    private int leaseMin() {
        return profile == Profile.ASSIGNMENT ? ASSIGNMENT_LEASE_MILLIS_MIN : LEASE_MILLIS_MIN;
    }

    private int defaultLease() {
        return switch (profile) {
            case AUTO, LAN -> 350;
            case GEO -> hasFastFailover() ? 1000 : 1200;
            case ASSIGNMENT -> 8000;
        };
    }

    private int defaultHeartbeat(int lease) {
        return switch (profile) {
            case AUTO, LAN -> 50;
            case GEO -> 150;
            case ASSIGNMENT -> Math.min(ASSIGNMENT_HEARTBEAT_MILLIS_MAX, lease / 4);
        };
    }

    private int defaultElectionMin() {
        return switch (profile) {
            case AUTO, LAN -> 400;
            case GEO -> 1400;
            case ASSIGNMENT -> 5000;
        };
    }

    private int defaultElectionMax() {
        return switch (profile) {
            case AUTO, LAN -> 700;
            case GEO -> 2200;
            case ASSIGNMENT -> 10_000;
        };
    }
}
