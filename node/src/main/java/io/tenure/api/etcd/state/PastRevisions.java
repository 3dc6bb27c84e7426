package io.tenure.api.etcd.state;

import io.tenure.api.etcd.call.EtcdException;

/**
 * The revisions that a Range may name, as of one moment after a barrier.
 *
 * @param base the oldest revision in the ring
 */
public record PastRevisions(long compacted, long base, long newest) {
    /** For a request that names none. */
    public static final PastRevisions UNUSED = new PastRevisions(View.NEVER_COMPACTED, 0, 0);

    public static PastRevisions in(View present) {
        return new PastRevisions(
                present.compactedRevision(), present.store().versions().base(), present.revision());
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
