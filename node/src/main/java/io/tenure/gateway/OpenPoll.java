package io.tenure.gateway;

import io.tenure.kv.watch.Poll;
import io.tenure.kv.watch.Watcher;
import io.tenure.kv.watch.Watches;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;
import java.util.function.Consumer;

/**
 * A poll for changes that does not time out every second, for a watcher inside this process. Its owner must check the
 * watcher's rights after each response or progress, before it passes that on. Confined to the network thread.
 */
public final class OpenPoll {
    public static final long NO_PROGRESS = Watches.NO_PROGRESS;

    private final Watches watches;
    private final Responses responses;
    /** Null if too many polls were pending. */
    private final Poll poll;

    OpenPoll(Watches watches, Responses responses, WatchRequest request, Consumer<ClientReply> onEnd) {
        this.watches = watches;
        this.responses = responses;
        Watcher watcher = new Watcher() {
            @Override
            public boolean hasRoom() {
                return true;
            }

            @Override
            public void onChanges(long index, WatchReply reply) {
                // Null means that this node cannot serve the watch. Another node may still have the compacted entries.
                onEnd.accept(reply.getCompacted() ? null : responses.changes(0, index, reply));
            }

            @Override
            public void onNotCurrent() {
                onEnd.accept(null);
            }
        };
        WatchRequest untimed =
                request.toBuilder().setWaitMillis(Integer.MAX_VALUE).build();
        poll = watches.begin(KeySpans.intervalOf(request.getSpan()), untimed, watcher);
        if (poll == null) {
            onEnd.accept(null);
        }
    }

    /**
     * Returns the log index up to which no watched key has changed, or {@link #NO_PROGRESS} if this node cannot tell.
     */
    public long progress() {
        return poll == null || responses.isRemoved() ? NO_PROGRESS : watches.progressOf(poll);
    }

    /** Ends the poll without a response, unless it has ended already. */
    public void cancel() {
        if (poll != null) {
            watches.cancel(poll);
        }
    }
}
