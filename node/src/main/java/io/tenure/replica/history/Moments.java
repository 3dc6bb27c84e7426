package io.tenure.replica.history;

import io.tenure.protocol.proto.HistoryGap;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.PastMoment;
import io.tenure.storage.history.Catalog;
import io.tenure.storage.history.Mark;
import io.tenure.storage.history.Times;
import java.util.Optional;

/**
 * Converts wall-clock times to revisions. If a revision is not kept, it builds a response that names the nearest
 * readable revisions.
 */
final class Moments {
    private final Times times;

    Moments(Times times) {
        this.times = times;
    }

    HistoryReply resolve(long timeMillis, long nowMillis, Catalog catalog) {
        Optional<Mark> found =
                times.resolve(timeMillis).filter(mark -> timeMillis <= nowMillis && catalog.isReadable(mark.index()));
        if (found.isPresent()) {
            return HistoryReply.newBuilder().setMoment(momentOf(found.get())).build();
        }
        HistoryGap.Builder gap = HistoryGap.newBuilder();
        if (timeMillis > nowMillis) {
            gap.setCause(HistoryGap.Cause.NOT_REACHED);
        } else if (times.isAmbiguous(timeMillis)) {
            gap.setCause(HistoryGap.Cause.AMBIGUOUS_TIME);
        }
        times.nearest(Math.min(timeMillis, nowMillis + 1), true, catalog)
                .map(Moments::momentOf)
                .ifPresent(gap::setBefore);
        times.nearest(timeMillis, false, catalog)
                .filter(mark -> mark.timeMillis() <= nowMillis)
                .map(Moments::momentOf)
                .ifPresent(gap::setAfter);
        return HistoryReply.newBuilder().setGap(gap).build();
    }

    /**
     * Builds the response for a gap in the history, with the readable revisions around it. Either revision may be
     * {@link Catalog#NONE}.
     */
    HistoryReply gap(HistoryGap.Cause cause, long before, long after) {
        HistoryGap.Builder gap = HistoryGap.newBuilder().setCause(cause);
        if (before != Catalog.NONE) {
            gap.setBefore(momentOf(before));
        }
        if (after != Catalog.NONE) {
            gap.setAfter(momentOf(after));
        }
        return HistoryReply.newBuilder().setGap(gap).build();
    }

    private PastMoment momentOf(long revision) {
        return momentOf(times.firstFrom(revision)
                .filter(mark -> mark.index() == revision && !times.isAmbiguous(mark.timeMillis()))
                .orElse(new Mark(0, revision, 0)));
    }

    private static PastMoment momentOf(Mark mark) {
        return PastMoment.newBuilder()
                .setRevision(mark.index())
                .setTimeMillis(mark.timeMillis())
                .setClusterTimeMillis(mark.clusterMillis())
                .build();
    }
}
