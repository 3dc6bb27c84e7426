package io.tenure.client;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reads of a range that take several requests, and still describe one revision. It blocks the calling thread. */
record RangeReads(TenureClient client) {
    /** The node has usually applied the awaited entry, so it rarely waits. */
    private static final int WAIT_MILLIS = 100;

    /** Returns the pages of a scan, all at the revision of the first. */
    Stream<Page> pages(Scan scan) {
        Page first = client.scan(scan);
        return Stream.iterate(first, Objects::nonNull, new LaterPages(first.index()));
    }

    /**
     * Returns the first changes of a range in the entries after {@code afterIndex} and up to {@code untilIndex}. The
     * changes of one entry come together.
     */
    WatchReply firstChanges(KeySpan range, long afterIndex, long untilIndex) {
        WatchReply found = WatchReply.getDefaultInstance();
        for (long index = afterIndex; index < untilIndex && found.getChangesCount() == 0 && !found.getCompacted(); ) {
            WatchRequest.Builder watch = WatchRequest.newBuilder()
                    .setSpan(range)
                    .setAfterIndex(index)
                    .setUntilIndex(untilIndex)
                    .setWaitMillis(WAIT_MILLIS);
            ClientReply reply = client.readSpan(
                            ClientRequest.newBuilder().setWatch(watch).build())
                    .reply();
            found = reply.getWatch();
            index = reply.getIndex();
        }
        return found;
    }

    /** Reads from memory while the log shows no change of the unread keys, and from the history after the first. */
    private final class LaterPages implements UnaryOperator<Page> {
        private final long revision;

        /** The unread keys are the same at every index from the revision to this one. */
        private long unchangedIndex;

        /** Null until they have changed. */
        private PastView past;

        LaterPages(long revision) {
            this.revision = revision;
            unchangedIndex = revision;
        }

        @Override
        public Page apply(Page last) {
            return last.next()
                    .map(scan -> read(scan, last.count() - last.entries().size(), last.position().foundingId))
                    .orElse(null);
        }

        private Page read(Scan scan, long count, long foundingId) {
            if (past == null) {
                Page present = client.scan(scan);
                if (isUnchangedAt(present.index(), scan.span())) {
                    return new Page(scan, present.entries(), count, revision, foundingId);
                }
                past = client.at(revision);
            }
            List<KeyEntry> entries = past.pages(scan)
                    .map(PastPage::entries)
                    .filter(found -> !found.isEmpty())
                    .findFirst()
                    .orElseThrow(() -> new NotDoneException(
                            "not done: the history lacks " + count + " keys that revision " + revision + " had"));
            return new Page(scan, entries, count, revision, foundingId);
        }

        private boolean isUnchangedAt(long index, KeySpan unread) {
            WatchReply changes = firstChanges(unread, unchangedIndex, index);
            unchangedIndex = Math.max(unchangedIndex, index);
            return index >= revision && changes.getChangesCount() == 0 && !changes.getCompacted();
        }
    }
}
