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
    /** At 2% packet loss, both ends of a link almost never have so many punctual pongs in a row. */
    private static final int PUNCTUAL_TO_BE_LOSSLESS = 180;

    /** Outages add up until the link has stayed up for this long. Two cuts or four short outages make it flapping. */
    private static final long STEADY_NANOS = 30_000_000_000L;

    private static final int OUTAGES_TO_FLAP = 4;
    private static final int OUTAGES_PER_CUT = 2;

    /** A time without any message that counts as a short outage. Queues and moderate loss leave no such gap. */
    private static final long OUTAGE_GAP_NANOS = 1_100_000_000;
    /** An outage of only the outgoing direction leaves no gap either, but delays the pongs by at least this much. */
    private static final long OUTAGE_DELAY_NANOS = 1_500_000_000;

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
    private long sent;
    private long answered;
    private long pongs;
    private long heardNanos;
    private long delayNanos;
    private long messageNanos;
    /** The longest time without any message since the last pong. */
    private long gapNanosMax;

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
    private boolean isLossy;
    private long steadyAtNanos;
    private int outages;
    /** Whether the last outage was long enough to be a cut. */
    private boolean wasCut;

    private boolean isFlapping;

    LinkProbe(long now, LinkLoad load) {
        this.load = load;
        heardNanos = now;
        messageNanos = now;
        countsFromNanos = now;
        steadyAtNanos = now;
        sentNanos[slot(sent)] = now - EVERY_NANOS;
    }

    long pingDueNanos() {
        // Between followers, only frequent pings tell a further outage from one lost packet.
        boolean hasShortOutages = outages > 1 && !wasCut && heardNanos - steadyAtNanos < 0;
        boolean hurries = (hasShortOutages || (isSuspicious && !isBad)) && sent - answered < PINGS_KEPT / 4;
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
        messageNanos = Math.min(now, messageNanos + pauseNanos);
    }

    /** The time since the peer's last message, without the pauses of this process. */
    long silenceNanos(long now) {
        return now - messageNanos;
    }

    /** Records the arrival of any message from the peer. */
    void onMessage(long now) {
        gapNanosMax = Math.max(gapNanosMax, now - messageNanos);
        messageNanos = now;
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
        onMessage(now);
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
                onOutages(now, OUTAGES_PER_CUT);
            } else if (endsShortOutage(now, isExcused)) {
                onOutages(now, 1);
            }
            if (delayNanos < LATE_NANOS && number == answered + 1) {
                onPunctual();
            } else {
                onLate(now, pingedNanos, counts && !isBusy);
                // TCP only delays a ping. One that is missing shows a restart or a cut, and says nothing about loss.
                isLossy |= counts && !isBusy && number == answered + 1 && !isSilent(now);
            }
        }
        answered = number;
        pongs++;
        heardNanos = now;
        gapNanosMax = 0;
        return nanos;
    }

    private boolean endsShortOutage(long now, boolean isExcused) {
        long overdueNanos = now - Math.max(heardNanos, sentNanos[slot(answered + 1)] + distanceNanos());
        boolean hasGap = overdueNanos >= LATE_NANOS && gapNanosMax >= OUTAGE_GAP_NANOS;
        // Outages make a busy link look saturated, so that must not excuse a gap.
        return load.isBusy() ? hasGap : !isExcused && (hasGap || overdueNanos >= OUTAGE_DELAY_NANOS);
    }

    private void onOutages(long now, int count) {
        int earlier = heardNanos - steadyAtNanos < 0 ? outages : 0;
        outages = Math.min(earlier + count, OUTAGES_TO_FLAP);
        wasCut = count == OUTAGES_PER_CUT;
        isFlapping = outages == OUTAGES_TO_FLAP;
        steadyAtNanos = now + STEADY_NANOS;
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
        punctual = Math.min(punctual + 1, PUNCTUAL_TO_BE_LOSSLESS);
        isSuspicious &= latePongs != 0;
        isBad &= punctual < PUNCTUAL_TO_RECOVER;
        isLossy &= punctual < PUNCTUAL_TO_BE_LOSSLESS;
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

    /** How many round trips were measured. On a busy link few become samples, but none below the distance is lost. */
    long pongs() {
        return pongs;
    }

    /** Returns null while the first pong may still come in time. */
    LinkState state(long now) {
        if (isSilent(now)) {
            return LinkState.CUT;
        } else if (samples.isEmpty()) {
            return null;
        } else if (isFlapping && now - steadyAtNanos < 0) {
            return LinkState.FLAPPING;
        }
        return isBad ? LinkState.BAD : load.isSaturated() ? LinkState.SATURATED : LinkState.GOOD;
    }

    /**
     * Stops counting this link as flapping if it has come back together with another link that is not flapping. This
     * node was then isolated, and the other link only looks better because it stayed down between two outages.
     */
    void compareWith(LinkProbe other) {
        if (other.wasCut && !other.isFlapping && Math.abs(steadyAtNanos - other.steadyAtNanos) <= SILENCE_NANOS_MAX) {
            isFlapping = false;
        }
    }

    /** Whether a pong has recently been late, which need not make the link bad. */
    boolean isLossy() {
        return isLossy;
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
