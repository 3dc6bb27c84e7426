package io.tenure.raft;

import io.tenure.raft.Input.Measured.Peer;
import io.tenure.raft.Parameters.TimingMode;
import io.tenure.raft.TimingInForce.Cause;
import java.util.Map;

/**
 * Chooses between the timings of {@code lan} and {@code geo}, unless the settings fix one (docs/internals/lease.md,
 * 11.1). Safety does not depend on the choice, because each message states the lease length that it requests.
 */
final class TimingChoice {
    private static final long DISTANT_NANOS = 10 * Timing.NANOS_PER_MILLI;

    /** Between this and {@link #DISTANT_NANOS} the timing stays as it is, so that jitter cannot switch it. */
    private static final long NEAR_NANOS = 8 * Timing.NANOS_PER_MILLI;

    /** A new JVM's first pings are slow. */
    private static final int SAMPLES_MIN = 5;

    private static final Timing GEO_BESIDE_LAN = Timing.GEO.withHeartbeatOf(Timing.LAN);

    private final Parameters parameters;
    private final ConfigurationLog members;
    private Map<Integer, Peer> peers = Map.of();
    private TimingInForce inForce;

    TimingChoice(Parameters parameters, ConfigurationLog members, long promisedMillis) {
        this.parameters = parameters;
        this.members = members;
        boolean namesGeo = parameters.timingMode() == TimingMode.GEO;
        inForce = new TimingInForce(
                parameters.timing(), namesGeo, parameters.fastFailover(), Cause.SETTINGS, Raft.NO_LEADER, 0);
        if (isAutomatic()) {
            inForce = chosen(profileLeaseMillis(promisedMillis), Cause.LAST_LEASE, Raft.NO_LEADER, 0);
        }
    }

    TimingInForce inForce() {
        return inForce;
    }

    boolean isAutomatic() {
        return parameters.timingMode() == TimingMode.AUTO;
    }

    void onMeasured(Input.Measured measured) {
        peers = measured.peers();
        if (isAutomatic()) {
            fitHeartbeat();
        }
    }

    /** Adopts the leader's timing, but none shorter than that of {@code lan}. A lease of 0 says nothing about it. */
    void follow(int leader, long leaseMillis) {
        if (isAutomatic() && leaseMillis > 0) {
            use(Math.max(leaseMillis, Timing.LAN.leaseMillis()), Cause.LEADER, leader, 0);
        }
    }

    /**
     * Chooses by this node's own distances. Call it only while this node leads, or knows no leader. It returns to
     * {@code lan} only if {@code mayShorten}.
     */
    void choose(boolean mayShorten) {
        Configuration configuration = members.newest();
        if (!isAutomatic() || !configuration.isVoter(parameters.nodeId())) {
            return;
        }
        int farthest = farthestVoter(1);
        int farthestForSure = farthestVoter(SAMPLES_MIN);
        boolean hasMeasured =
                farthestForSure != Raft.NO_LEADER || configuration.voters().size() == 1;
        if (distanceNanos(farthestForSure) >= DISTANT_NANOS) {
            use(Timing.GEO.leaseMillis(), Cause.DISTANT_VOTER, farthestForSure, distanceNanos(farthestForSure));
        } else if (mayShorten && hasMeasured && distanceNanos(farthest) < NEAR_NANOS) {
            use(Timing.LAN.leaseMillis(), Cause.NEAR_VOTERS, farthest, distanceNanos(farthest));
        } else {
            use(profileLeaseMillis(inForce.timing().leaseMillis()), Cause.LAST_LEASE, Raft.NO_LEADER, 0);
        }
        fitHeartbeat();
    }

    private static long profileLeaseMillis(long leaseMillis) {
        return (leaseMillis >= Timing.GEO.leaseMillis() ? Timing.GEO : Timing.LAN).leaseMillis();
    }

    /** Returns the farthest voter of those with so many samples, or {@link Raft#NO_LEADER}. */
    private int farthestVoter(int samplesMin) {
        int farthest = Raft.NO_LEADER;
        for (int voter : members.newest().voters()) {
            Peer peer = peers.get(voter);
            if (peer != null && peer.samples() >= samplesMin && peer.distanceNanos() >= distanceNanos(farthest)) {
                farthest = voter;
            }
        }
        return farthest;
    }

    private long distanceNanos(int voter) {
        return voter == Raft.NO_LEADER ? 0 : peers.get(voter).distanceNanos();
    }

    private void use(long leaseMillis, Cause cause, int peer, long distanceNanos) {
        if (leaseMillis != inForce.timing().leaseMillis()) {
            inForce = chosen(leaseMillis, cause, peer, distanceNanos);
        }
    }

    private TimingInForce chosen(long leaseMillis, Cause cause, int peer, long distanceNanos) {
        // A leader with any other lease has a timing of its own, on which it may rely to tolerate pauses.
        boolean fastFailover = leaseMillis == Timing.GEO.leaseMillis() && !parameters.strictLease();
        boolean isGeo = leaseMillis >= Timing.GEO.leaseMillis();
        return new TimingInForce(timingWith(leaseMillis), isGeo, fastFailover, cause, peer, distanceNanos);
    }

    private void fitHeartbeat() {
        Timing timing = timingWith(inForce.timing().leaseMillis());
        if (!timing.equals(inForce.timing())) {
            inForce = inForce.with(timing);
        }
    }

    private Timing timingWith(long leaseMillis) {
        Timing timing = Timing.fitting(leaseMillis);
        return timing.equals(Timing.GEO) && mayHaveLanVoter() ? GEO_BESIDE_LAN : timing;
    }

    /** With the heartbeats of {@code geo}, one retransmission would outlast the election timeout of such a voter. */
    private boolean mayHaveLanVoter() {
        for (int voter : members.newest().voters()) {
            Peer peer = peers.get(voter);
            if (voter != parameters.nodeId() && (peer == null || !peer.allowsGeoHeartbeats())) {
                return true;
            }
        }
        return false;
    }
}
