package io.tenure.client;

import io.tenure.client.logic.WatchLogic;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientReply;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Follows the changes of some keys at the nearest node, and at another if that fails or is cut off: in order, and each once. If no log
 * reaches back to where it stands, it lists the keys instead ({@link Changes#isResync}). Nothing is kept for it between two calls, so it
 * may be as slow as it likes and needs no closing. Any thread, one call at a time.
 */
public final class Watch {
    private final TenureClient client;
    private final WatchLogic logic;
    private final AtomicBoolean isAsked = new AtomicBoolean();
    private volatile WatchPosition position;

    Watch(TenureClient client, ClientOptions options, KeyRange range, WatchPosition position, boolean remembers) {
        this.client = client;
        this.position = Objects.requireNonNull(position, "position is null");
        // Within one time-out other nodes can be tried.
        long waitMillis =
                Math.min(options.attemptTimeout().toMillis(), options.timeout().toMillis() / 4);
        logic = new WatchLogic(
                Objects.requireNonNull(range, "range is null").wire,
                position.index,
                remembers,
                Limits.KEYS_A_REQUEST_MAX,
                (int) Math.max(1, Math.min(Limits.WATCH_WAIT_MILLIS_MAX, waitMillis)));
    }

    /**
     * Waits for the next changes; after a second without any it tells that there are none.
     *
     * @throws NotDoneException if no node could tell within the client's time-out; nothing is lost, call again
     * @throws IllegalStateException if another call is under way
     */
    public Changes next() {
        begin();
        try {
            Changes changes = null;
            while (changes == null) {
                changes = take(client.readSpan(logic.request()));
            }
            return changes;
        } finally {
            isAsked.set(false);
        }
    }

    /** Like {@link #next}, without waiting. Who gives up the future loses its changes, and needs a new watch from an earlier position. */
    public CompletableFuture<Changes> nextAsync() {
        begin();
        // A copy, as nothing would be run for a future that the caller has cancelled.
        return ask().whenComplete((changes, failure) -> isAsked.set(false)).copy();
    }

    /** All is told up to here. */
    public WatchPosition position() {
        return position;
    }

    private CompletableFuture<Changes> ask() {
        return client.readSpanAsync(logic.request()).thenCompose(reply -> {
            Changes changes = take(reply);
            return changes == null ? ask() : CompletableFuture.completedFuture(changes);
        });
    }

    private void begin() {
        if (!isAsked.compareAndSet(false, true)) {
            throw new IllegalStateException("the watch is asked again before it has answered");
        }
    }

    private Changes take(ClientReply reply) {
        WatchLogic.Told told = logic.onReply(reply);
        if (told == null) {
            return null;
        }
        Changes changes = new Changes(told);
        position = changes.position();
        return changes;
    }
}
