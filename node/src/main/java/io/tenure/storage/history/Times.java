package io.tenure.storage.history;

import io.tenure.storage.history.MarkFiles.Period;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Translates between wall-clock times and revisions, using one node's time samples (marks). Confined to the history
 * stage's thread.
 */
public final class Times {
    /** A time sample also answers queries for times up to this long after it. */
    private static final long VALID_MILLIS = 2_000;

    /** The time samples just before and after a time or revision. Either may be null. */
    private record Around(Mark before, Mark after) {}

    private final MarkFiles files;

    public Times(MarkFiles files) {
        this.files = files;
    }

    /**
     * Returns the state at a past time, unless the node has not observed that time, or its clock was set back and
     * showed that time twice.
     */
    public Optional<Mark> resolve(long timeMillis) {
        List<Period> periods = files.periods();
        int nearest = -1;
        for (int i = 0; i < periods.size(); i++) {
            Period period = periods.get(i);
            if (period.first.timeMillis() <= timeMillis
                    && (nearest < 0
                            || period.last.timeMillis()
                                    > periods.get(nearest).last.timeMillis())) {
                nearest = i;
            }
        }
        Around marks = around(nearest, Mark::timeMillis, timeMillis);
        if (marks.before() == null || isAmbiguous(timeMillis) || isSkipped(nearest, timeMillis)) {
            return Optional.empty();
        }
        Mark before = marks.before();
        Mark after = marks.after();
        if (after != null && after.index() == before.index() && after.timeMillis() > timeMillis) {
            // Cluster time never runs faster than real time, so the later sample gives a lower bound.
            long clusterMillis =
                    Math.max(before.clusterMillis(), after.clusterMillis() - (after.timeMillis() - timeMillis));
            return Optional.of(new Mark(timeMillis, before.index(), Math.min(clusterMillis, after.clusterMillis())));
        }
        return timeMillis - before.timeMillis() <= VALID_MILLIS ? Optional.of(before) : Optional.empty();
    }

    /** Whether the clock has jumped over this time at the end of a period, as it does when a machine wakes up. */
    private boolean isSkipped(int position, long timeMillis) {
        List<Period> periods = files.periods();
        return position + 1 < periods.size()
                && timeMillis > periods.get(position).last.timeMillis()
                && !periods.get(position + 1).continues(periods.get(position));
    }

    /** Whether the clock was set back, and may have shown this time both before and after that. */
    public boolean isAmbiguous(long timeMillis) {
        long shownUntil = Long.MIN_VALUE;
        for (Period period : files.periods()) {
            if (timeMillis >= period.first.timeMillis() - VALID_MILLIS
                    && timeMillis <= period.last.timeMillis() + VALID_MILLIS) {
                if (period.first.timeMillis() <= shownUntil) {
                    return true;
                }
                shownUntil = period.last.timeMillis();
            }
        }
        return false;
    }

    /**
     * Returns the time sample of a readable revision that is closest to a time, either before that time or after it.
     */
    public Optional<Mark> nearest(long timeMillis, boolean isBefore, Catalog catalog) {
        ToLongFunction<Mark> distance =
                mark -> isBefore ? timeMillis - mark.timeMillis() : mark.timeMillis() - timeMillis;
        List<Period> candidates = files.periods().stream()
                .filter(period -> distance.applyAsLong(isBefore ? period.first : period.last) > 0
                        && catalog.readableAtOrBefore(period.last.index()) >= period.first.index())
                .sorted(Comparator.comparingLong(period -> distance.applyAsLong(isBefore ? period.last : period.first)))
                .toList();
        return candidates.stream()
                .flatMap(period -> files.marksOf(period).stream()
                        .filter(mark -> distance.applyAsLong(mark) > 0
                                && catalog.isReadable(mark.index())
                                && !isAmbiguous(mark.timeMillis()))
                        .min(Comparator.comparingLong(distance))
                        .stream())
                .findFirst();
    }

    /** Whether a time sample was taken between two revisions, both inclusive. */
    public boolean hasSampleBetween(long first, long last) {
        Mark before = aroundRevision(last).before();
        return before != null && before.index() >= first;
    }

    /** Returns the first time sample that includes this revision. */
    public Optional<Mark> firstFrom(long revision) {
        return Optional.ofNullable(aroundRevision(revision - 1).after());
    }

    /**
     * Returns the wall-clock time of the first sample that includes this revision, or 0 if no sample was taken shortly
     * before that one.
     */
    public long timeOfChange(long revision) {
        Around marks = aroundRevision(revision - 1);
        boolean isObserved = marks.before() != null
                && marks.after() != null
                && marks.after().timeMillis() - marks.before().timeMillis() <= VALID_MILLIS;
        return isObserved ? marks.after().timeMillis() : 0;
    }

    /**
     * Returns the cluster time from which the TTLs of a revision count. A new leader may have set that time back, so a
     * later reading caps the earlier ones. A restored key then never expires before the original would have.
     *
     * @param baseMillis the cluster time of a snapshot at or before the revision, or 0
     * @param nowMillis the present cluster time
     */
    public long clusterMillisAt(long revision, long baseMillis, long nowMillis) {
        Around marks = aroundRevision(revision);
        long earlier =
                Math.max(baseMillis, marks.before() == null ? 0 : marks.before().clusterMillis());
        return Math.min(
                earlier, marks.after() == null ? nowMillis : marks.after().clusterMillis());
    }

    private Around aroundRevision(long revision) {
        return around(lastAtMost(files.periods(), period -> period.first.index(), revision), Mark::index, revision);
    }

    /** Searches the period at this position, which is -1 for a value that precedes all periods. */
    private Around around(int position, ToLongFunction<Mark> key, long value) {
        List<Period> periods = files.periods();
        List<Mark> marks = position < 0 ? List.of() : files.marksOf(periods.get(position));
        int at = lastAtMost(marks, key, value);
        Mark ofNextPeriod = position + 1 < periods.size() ? periods.get(position + 1).first : null;
        return new Around(at < 0 ? null : marks.get(at), at + 1 < marks.size() ? marks.get(at + 1) : ofNextPeriod);
    }

    private static <T> int lastAtMost(List<T> sorted, ToLongFunction<T> key, long value) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (key.applyAsLong(sorted.get(middle)) <= value) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }
}
