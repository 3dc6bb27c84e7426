package io.tenure.api.overview;

import io.tenure.protocol.EndReason;
import io.tenure.protocol.proto.TermRecord;
import io.tenure.protocol.proto.TermRecord.End;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** One term with a leader, from the records of all members that saw it. Times are Unix times on this node's clock. */
record Leadership(List<Sighting> sightings) {
    /** What one member has recorded. */
    record Sighting(Run run, TermRecord record) {
        boolean isOwn() {
            return run.node() == record.getLeader();
        }
    }

    long term() {
        return sightings.get(0).record().getTerm();
    }

    int leader() {
        return sightings.get(0).record().getLeader();
    }

    /** The leader's own record, unless it is lost. */
    Optional<Sighting> own() {
        return sightings.stream().filter(Sighting::isOwn).findAny();
    }

    long startMillis() {
        return sightings.stream()
                .mapToLong(seen -> seen.run().startMillis() + seen.record().getStartMillis())
                .min()
                .orElseThrow();
    }

    /**
     * Returns when this leadership ended, or null if it continues. {@code next} is null if no later leader is known.
     */
    Long endMillis(Leadership next) {
        List<Sighting> witnesses = own().filter(
                        own -> own.run().isLive() || own.record().hasEndMillis())
                .map(List::of)
                .orElse(sightings);
        if (next == null
                && witnesses.stream()
                        .anyMatch(seen -> seen.run().isLive() && !seen.record().hasEndMillis())) {
            return null;
        }
        long endMillis = witnesses.stream()
                .mapToLong(seen -> seen.record().hasEndMillis()
                        ? seen.run().startMillis() + seen.record().getEndMillis()
                        : seen.run().lastSeenMillis())
                .max()
                .orElseThrow();
        return Math.max(startMillis(), next == null ? endMillis : Math.min(endMillis, next.startMillis()));
    }

    boolean hasCommitted() {
        return sightings.stream().anyMatch(seen -> seen.record().hasFirstCommitMillis());
    }

    Long writeWaitMillis(Leadership earlier) {
        return waitMillis(earlier, record -> record.hasFirstCommitMillis() ? record.getFirstCommitMillis() : null);
    }

    /** Returns how long reads were unavailable: until the first leader lease or, without a lease, the first commit. */
    Long readWaitMillis(Leadership earlier) {
        Long leaseMillis =
                waitMillis(earlier, record -> record.hasFirstLeaseMillis() ? record.getFirstLeaseMillis() : null);
        return leaseMillis != null || own().isEmpty() ? leaseMillis : writeWaitMillis(earlier);
    }

    /**
     * Returns the time from the earlier leader's end until service resumed. Each member measures it on its own clock;
     * the minimum is used, because a member may have been cut off for longer.
     */
    private Long waitMillis(Leadership earlier, Function<TermRecord, Long> resumedMillis) {
        Long shortest = null;
        for (Sighting after : sightings) {
            for (Sighting before : earlier.sightings) {
                Long resumed = resumedMillis.apply(after.record());
                if (resumed != null
                        && before.record().hasEndMillis()
                        && before.run().isSameAs(after.run())) {
                    long millis = resumed - before.record().getEndMillis();
                    shortest = shortest == null ? millis : Math.min(shortest, millis);
                }
            }
        }
        return shortest;
    }

    Long oldLeaseWaitMillis() {
        return own().map(Sighting::record)
                .filter(own -> own.getWaitedForOldLease() && own.hasFirstCommitMillis())
                .map(own -> own.getFirstCommitMillis() - own.getStartMillis())
                .orElse(null);
    }

    EndReason whyItEnded() {
        End end = sightings.stream()
                .map(seen -> seen.record().getEnd())
                .filter(each -> each != End.END_UNKNOWN && each != End.UNRECOGNIZED)
                .min(Comparator.naturalOrder())
                .orElse(End.END_UNKNOWN);
        // A stopped leader's own record is lost, so use the records of all members.
        boolean hasStopped = sightings.stream().anyMatch(seen -> seen.record().getStopped());
        return EndReason.of(
                end,
                leader(),
                sightings.stream()
                        .flatMap(seen -> seen.record().getUnreachedList().stream())
                        .toList(),
                hasStopped);
    }
}
