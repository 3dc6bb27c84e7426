package io.tenure.api.etcd.state;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.kv.store.UnfinishedDeletions;
import java.util.function.LongFunction;

/**
 * The revisions that a Range may name, as of one moment after a barrier.
 *
 * @param base the oldest revision in the ring
 */
public record PastRevisions(long compacted, long base, long newest, LongFunction<UnfinishedDeletions> deletionsAt) {
    /** For a request that names none. */
    public static final PastRevisions UNUSED =
            new PastRevisions(View.NEVER_COMPACTED, 0, 0, _ -> UnfinishedDeletions.NONE);

    public static PastRevisions in(View present) {
        return new PastRevisions(
                present.compactedRevision(),
                present.store().versions().base(),
                present.revision(),
                present.store().deletions()::at);
    }

    /**
     * Returns why a Range cannot be read, or null. A Txn can combine several Ranges, so in the middle of a large
     * deletion, they may see only the keys that are left of a range, and only those that are gone of a lease.
     */
    public EtcdException refusal(RangeRequest range) {
        EtcdException refusal = refusal(range.getRevision());
        return refusal == null
                        && range.getRevision() > 0
                        && deletionsAt
                                .apply(range.getRevision())
                                .spoils(RequestedKeys.of(range.getKey(), range.getRangeEnd()))
                ? EtcdException.compacted()
                : refusal;
    }

    /** Returns why a revision cannot be read, or null. In a Txn, etcd checks even a negative one for compaction. */
    public EtcdException refusal(long revision) {
        if (revision > newest) {
            return EtcdException.futureRevision();
        }
        if (revision != 0 && revision < compacted) {
            return EtcdException.compacted();
        }
        return revision > 0 && revision < base ? EtcdException.notInRing(revision) : null;
    }
}
