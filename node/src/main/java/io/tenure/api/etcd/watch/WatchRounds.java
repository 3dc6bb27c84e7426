package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.state.AppliedWaits;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.kv.store.Versions;
import io.tenure.model.request.RangeTree;
import io.tenure.stage.TurnBudget;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Sends the events of all current watches, which share one cursor in the ring. Each round moves the cursor over some
 * revisions, and then sends one response to each watch that they concern. A watch that cannot take its response at once
 * leaves the rounds, and its stream catches up later. A pass of the loop does a bounded part of this work.
 */
public final class WatchRounds {
    /**
     * The work of one round, in bytes. Its other watches catch up in the turns of their streams, so that one client's
     * watches cannot delay those of all others.
     */
    private static final int ROUND_BYTES_MAX = 8 << 20;

    private final LocalNode node;
    private final AppliedWaits waits;
    private final Headers headers;
    private final Runnable failAllStreams;
    private final Runnable checkRights;
    private final WatchHistory history;
    private final TurnBudget budget;
    private final RangeTree<OpenWatch> byRange = new RangeTree<>();
    private final Set<OpenWatch> current = new LinkedHashSet<>();

    private final Set<WatchStream> awaitingTurn = new LinkedHashSet<>();
    private final Set<WatchStream> awaitingCursor = new LinkedHashSet<>();

    /** The round in progress, or null. */
    private Round round;

    private long roundBytes;

    /** The revision before this round. */
    private long roundStart;

    private long cursor;
    private boolean isPassDue;

    /** {@code checkRights} ends the streams whose callers have lost a right. */
    public WatchRounds(
            LocalNode node, AppliedWaits waits, Headers headers, Runnable failAllStreams, Runnable checkRights) {
        this.checkRights = checkRights;
        this.failAllStreams = failAllStreams;
        this.node = node;
        this.waits = waits;
        this.headers = headers;
        history = new WatchHistory(node);
        budget = new TurnBudget(node::nanoTime);
    }

    WatchHistory history() {
        return history;
    }

    /** During a stream's turn, each current watch has been sent all its events up to this applied revision. */
    long cursor() {
        return cursor;
    }

    /** Makes a watch current. It must have all events up to the cursor. */
    void join(OpenWatch watch) {
        watch.state = OpenWatch.State.CURRENT;
        current.add(watch);
        byRange.add(watch.keys, watch);
        history.forget(watch);
    }

    void leave(OpenWatch watch) {
        if (current.remove(watch)) {
            byRange.remove(watch.keys, watch);
        }
    }

    /** Gives a stream a turn soon, between two rounds. */
    void wake(WatchStream stream) {
        awaitingTurn.add(stream);
        if (!isPassDue) {
            isPassDue = true;
            node.afterPass(this::pass);
        }
    }

    /** Gives a stream a turn after the cursor has moved. */
    void wakeAfterRound(WatchStream stream) {
        awaitingCursor.add(stream);
    }

    void forget(WatchStream stream) {
        awaitingTurn.remove(stream);
        awaitingCursor.remove(stream);
    }

    private void pass() {
        try {
            advance();
        } catch (RuntimeException e) {
            // No watch can be trusted any more, so all clients must resume from their last response.
            round = null;
            isPassDue = false;
            failAllStreams.run();
            node.onBug(e);
        }
    }

    private void advance() {
        isPassDue = true;
        budget.beginTurn();
        if (round == null) {
            beginRound();
            checkRights.run(); // The users are now at least as new as the cursor.
        }
        while (round != null && !budget.isSpent()) {
            deliverNext();
        }
        if (round == null) {
            giveTurns();
        }
        boolean follows = !current.isEmpty() || !awaitingCursor.isEmpty();
        isPassDue = round != null
                || !awaitingTurn.isEmpty()
                || (follows && node.store().appliedIndex() > cursor);
        if (isPassDue) {
            node.schedule(0, this::pass);
        } else if (follows) {
            waits.follow(cursor + 1, this::onApplied);
        }
    }

    private void onApplied() {
        if (!isPassDue) {
            pass();
        }
    }

    private void beginRound() {
        long applied = node.store().appliedIndex();
        if (applied <= cursor) {
            return;
        }
        roundStart = cursor;
        try {
            round = current.isEmpty() ? null : new Round(node.store().versions(), cursor, applied, byRange);
            roundBytes = 0;
        } catch (Versions.GoneException e) {
            List.copyOf(current).forEach(this::leaveBehind);
        }
        cursor = round == null ? applied : round.lastRevision();
        awaitingTurn.addAll(awaitingCursor);
        awaitingCursor.clear();
    }

    private void deliverNext() {
        OpenWatch watch = round.nextWatch();
        budget.spendItem(0);
        if (watch == null) {
            round = null;
        } else if (watch.state == OpenWatch.State.CURRENT && !deliver(watch)) {
            leaveBehind(watch);
        }
    }

    /** Sends a watch its events of this round, or returns false if it must get them by itself. */
    private boolean deliver(OpenWatch watch) {
        if (!watch.stream.isReady() || roundBytes > ROUND_BYTES_MAX) {
            return false;
        }
        List<Event> events = round.eventsOf(watch);
        long bytes = round.takeWorkBytes();
        roundBytes += bytes;
        budget.spend(bytes);
        if (events != null && !events.isEmpty()) {
            watch.isQuiet = false;
            watch.stream.call.send(
                    watch.response(headers.at(cursor)).addAllEvents(events).build());
        }
        return events != null;
    }

    private void leaveBehind(OpenWatch watch) {
        leave(watch);
        watch.sentUpTo = Math.max(watch.sentUpTo, roundStart);
        watch.stream.onLagging(watch);
    }

    /** A stream that is woken during these turns gets its next one in the next pass. */
    private void giveTurns() {
        budget.beginTurn();
        for (int left = awaitingTurn.size(); left > 0 && !awaitingTurn.isEmpty() && !budget.isSpent(); left--) {
            WatchStream stream = awaitingTurn.iterator().next();
            awaitingTurn.remove(stream);
            budget.spendItem(0);
            stream.takeTurn(budget);
        }
    }
}
