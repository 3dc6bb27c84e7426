package io.tenure.replica.placement;

import io.tenure.cluster.Ping;
import io.tenure.protocol.LinkState;
import java.util.ArrayDeque;
import java.util.Collections;

/**
 * Times the pings to one peer, and derives the minimum round-trip time (distance) and the state of the link. TCP hides
 * packet loss, but a retransmission often takes 200 ms, so loss shows as late pongs. This class has no clock.
 */
final class LinkProbe {
    /** A link without a pong for this long counts as down. */
    static final long SILENCE_NANOS_MAX = 3_000_000_000L;

    private static final long EVERY_NANOS = 1_000_000_000;
    /** The ping interval after a late pong. One ping a second would often need over 30 s to detect 15% packet loss. */
    private static final long SUSPICIOUS_EVERY_NANOS = 250_000_000;

    private static final long LATE_NANOS = 200_000_000;
    private static final int LAST_TWENTY = (1 << 20) - 1;
    private static final int LATE_TO_BE_BAD = 3;
    private static final int PUNCTUAL_TO_RECOVER = 30;

    /** A link that goes down twice within this time counts as flapping, until it has stayed up for this long. */
    private static final long STEADY_NANOS = 30_000_000_000L;

    /** The link's base latency (distance) is the minimum of this many round trips. */
    private static final int SAMPLES_MAX = 18;
    /**
     * The sampling interval of a busy link. It is long, so that queuing delays raise the estimated base latency only
     * slowly.
     */
    private static final long BUSY_SAMPLE_NANOS = 30_000_000_000L;

    private static final int PINGS_KEPT = 16;

    private final LinkLoad load;
    private final long[] sentNanos = new long[PINGS_KEPT];
    private final ArrayDeque<Long> samples = new ArrayDeque<>();
    private long sampledNanos;
    private long sent = Ping.NUMBER_MIN;
    private long answered = Ping.NUMBER_MIN;
    private long heardNanos;
    private long delayNanos;

    /** One bit for each recent pong, which is set if it was late. */
    private int latePongs;
    /**
     * Late replies to pings sent before this time are ignored, because they share their cause with a late reply that
     * was already counted.
     */
    private long countsFromNanos;

    private int punctual;
    private boolean isSuspicious;
    private boolean isBad;
    private long steadyAtNanos;
    private boolean hasComeBack;
    private boolean wasCutAgain;

    LinkProbe(long now, LinkLoad load) {
        this.load = load;
        heardNanos = now;
        countsFromNanos = now;
        steadyAtNanos = now;
        sentNanos[slot(sent)] = now - EVERY_NANOS;
    }

    long pingDueNanos() {
        boolean hurries = isSuspicious && !isBad && sent - answered < PINGS_KEPT / 4;
        return sentNanos[slot(sent)] + (hurries ? SUSPICIOUS_EVERY_NANOS : EVERY_NANOS);
    }

    Ping ping(long now) {
        load.sample(now, delayNanos);
        sentNanos[slot(++sent)] = now;
        return new Ping(sent);
    }

    boolean awaitsPong(long now) {
        return answered < sent && !isSilent(now);
    }

    /** Records a pause of this process, after which the pings in flight and the silence say nothing about the link. */
    void onPause(long now, long pauseNanos) {
        countsFromNanos = Math.max(countsFromNanos, now);
        heardNanos = Math.min(now, heardNanos + pauseNanos);
    }

    /**
     * Returns the round trip, or {@link Distances#UNKNOWN} if the pong is a repetition or very old.
     *
     * @param isExcused whether either end has a reason for a delay that is not this link's fault
     */
    long onPong(long now, long number, boolean isExcused) {
        if (number <= answered || number > sent || sent - number >= PINGS_KEPT) {
            return Distances.UNKNOWN;
        }
        long pingedNanos = sentNanos[slot(number)];
        long nanos = now - pingedNanos;
        boolean isBusy = isExcused || load.isBusy();
        boolean counts = pingedNanos - countsFromNanos >= 0;
        if (samples.isEmpty()) {
            addSample(now, nanos);
        } else {
            delayNanos = nanos - distanceNanos();
            if (delayNanos <= 0 || (counts && (!isBusy || now - sampledNanos >= BUSY_SAMPLE_NANOS))) {
                addSample(now, nanos);
            }
            if (isSilent(now)) {
                wasCutAgain = heardNanos - steadyAtNanos < 0;
                steadyAtNanos = now + STEADY_NANOS;
                hasComeBack = true;
            }
            if (delayNanos < LATE_NANOS && number == answered + 1) {
                onPunctual();
            } else {
                onLate(now, pingedNanos, counts && !isBusy);
            }
        }
        answered = number;
        heardNanos = now;
        return nanos;
    }

    private void addSample(long now, long nanos) {
        sampledNanos = now;
        samples.add(nanos);
        if (samples.size() > SAMPLES_MAX) {
            samples.remove();
        }
    }

    private void onPunctual() {
        latePongs = (latePongs << 1) & LAST_TWENTY;
        punctual = Math.min(punctual + 1, PUNCTUAL_TO_RECOVER);
        isSuspicious &= latePongs != 0;
        isBad &= punctual < PUNCTUAL_TO_RECOVER;
    }

    private void onLate(long now, long pingedNanos, boolean counts) {
        // A late pong restarts the count of punctual pongs even if load explains it. Otherwise load would make a lossy
        // link look good.
        punctual = 0;
        if (counts) {
            latePongs = ((latePongs << 1) | 1) & LAST_TWENTY;
            countsFromNanos = Math.max(now, pingedNanos + EVERY_NANOS);
            isSuspicious = true;
            isBad |= Integer.bitCount(latePongs) >= LATE_TO_BE_BAD;
        }
    }

    /** The shortest recent round trip, or {@link Distances#UNKNOWN}. A peer that is down keeps its distance. */
    long distanceNanos() {
        return samples.isEmpty() ? Distances.UNKNOWN : Collections.min(samples);
    }

    /** Returns null while the first pong may still come in time. */
    LinkState state(long now) {
        if (isSilent(now)) {
            return LinkState.CUT;
        } else if (samples.isEmpty()) {
            return null;
        } else if (wasCutAgain && now - steadyAtNanos < 0) {
            return LinkState.FLAPPING;
        }
        return isBad ? LinkState.BAD : load.isSaturated() ? LinkState.SATURATED : LinkState.GOOD;
    }

    /**
     * Stops counting this link as flapping if it has come back together with another link that is not flapping. This
     * node was then isolated, and the other link only looks better because it stayed down between two outages.
     */
    void compareWith(LinkProbe other) {
        if (other.hasComeBack
                && !other.wasCutAgain
                && Math.abs(steadyAtNanos - other.steadyAtNanos) <= SILENCE_NANOS_MAX) {
            wasCutAgain = false;
        }
    }

    LinkLoad load() {
        return load;
    }

    private boolean isSilent(long now) {
        return now - heardNanos > SILENCE_NANOS_MAX;
    }

    private static int slot(long number) {
        return (int) (number % PINGS_KEPT);
    }
}
