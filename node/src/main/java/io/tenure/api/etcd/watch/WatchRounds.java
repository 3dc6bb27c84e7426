package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.api.etcd.state.AppliedWaits;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.Records;
import io.tenure.kv.store.Versions;
import io.tenure.model.request.KeyInterval;
import io.tenure.stage.TurnBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Sends the events of all current watches, which share one cursor in the ring. Each round moves the cursor over some
 * revisions, and then sends one response to each watch that they concern. A watch that cannot take its response at once
 * leaves the index, and its stream catches up later. A pass of the loop does a bounded part of this work.
 */
public final class WatchRounds {
    /** The changes of one round in one range. All its watches share the events. */
    private static final class Matches {
        final List<Versions.Change> changes = new ArrayList<>(1);
        final List<Event> events = new ArrayList<>();
        final List<Event> eventsWithPrevious = new ArrayList<>();
        long bytes;

        Event event(int at, boolean withPrevious) {
            List<Event> built = withPrevious ? eventsWithPrevious : events;
            while (built.size() <= at) {
                built.add(Records.event(changes.get(built.size()), withPrevious));
            }
            return built.get(at);
        }
    }

    private record Delivery(OpenWatch watch, Matches matches) {}

    private final LocalNode node;
    private final AppliedWaits waits;
    private final Headers headers;
    private final Runnable failAllStreams;
    private final Runnable checkRights;
    private final WatchIndex index = new WatchIndex();
    private final Set<OpenWatch> current = new LinkedHashSet<>();
    private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();
    private final Set<WatchStream> awaitingTurn = new LinkedHashSet<>();
    private final Set<WatchStream> awaitingCursor = new LinkedHashSet<>();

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
    }

    /** During a stream's turn, each current watch has been sent all its events up to this applied revision. */
    long cursor() {
        return cursor;
    }

    /** Makes a watch current. It must have all events up to the cursor. */
    void join(OpenWatch watch) {
        watch.state = OpenWatch.State.CURRENT;
        current.add(watch);
        index.add(watch);
    }

    void leave(OpenWatch watch) {
        if (current.remove(watch)) {
            index.remove(watch);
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
            deliveries.clear();
            isPassDue = false;
            failAllStreams.run();
            node.onBug(e);
        }
    }

    private void advance() {
        isPassDue = true;
        if (deliveries.isEmpty()) {
            beginRound();
            checkRights.run(); // The users are now at least as new as the cursor.
        }
        for (TurnBudget budget = new TurnBudget(node::nanoTime); !deliveries.isEmpty() && !budget.isSpent(); ) {
            deliver(deliveries.remove(), budget);
        }
        if (deliveries.isEmpty()) {
            giveTurns();
        }
        boolean follows = !current.isEmpty() || !awaitingCursor.isEmpty();
        isPassDue = !deliveries.isEmpty()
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
            cursor = current.isEmpty()
                    ? applied
                    : match(new ChangeReader(node.store().versions(), cursor, applied));
        } catch (Versions.GoneException e) {
            List.copyOf(current).forEach(this::leaveBehind);
            cursor = applied;
        }
        awaitingTurn.addAll(awaitingCursor);
        awaitingCursor.clear();
    }

    /** Plans the deliveries of some whole revisions, and returns the last of those. */
    private long match(ChangeReader reader) {
        IdentityHashMap<KeyInterval, Matches> byRange = new IdentityHashMap<>();
        List<WatchIndex.Group> groups = new ArrayList<>();
        TurnBudget budget = new TurnBudget(node::nanoTime);
        while (reader.peek() != null && !budget.isSpent()) {
            long revision = reader.peek().index();
            for (Versions.Change next = reader.nextOf(revision); next != null; next = reader.nextOf(revision)) {
                Versions.Change change = next;
                long bytes = bytesOf(change.before()) + bytesOf(change.after());
                // The double charge keeps the responses of an ordinary round well below their limit.
                budget.spendItem(2 * bytes);
                index.match(change.key(), budget, group -> {
                    Matches matches = byRange.computeIfAbsent(group.keys(), unused -> new Matches());
                    if (matches.changes.isEmpty()) {
                        groups.add(group);
                    }
                    matches.changes.add(change);
                    matches.bytes += bytes;
                });
            }
        }
        long covered = reader.coveredRevision();
        for (WatchIndex.Group group : groups) {
            Matches matches = byRange.get(group.keys());
            group.watches().forEach(watch -> deliveries.add(new Delivery(watch, matches)));
        }
        return covered;
    }

    private static long bytesOf(byte[] record) {
        return record == null ? 0 : record.length;
    }

    private void deliver(Delivery delivery, TurnBudget budget) {
        OpenWatch watch = delivery.watch();
        Matches matches = delivery.matches();
        budget.spendItem(0);
        if (watch.state != OpenWatch.State.CURRENT) {
            return;
        }
        if (!watch.stream.isReady() || matches.bytes > TurnBudget.TURN_BYTES) {
            leaveBehind(watch);
            return;
        }
        WatchResponse.Builder events = watch.response(headers.at(cursor));
        for (int i = 0; i < matches.changes.size(); i++) {
            if (watch.wants(matches.changes.get(i))) {
                events.addEvents(matches.event(i, watch.wantsPrevious));
            }
        }
        if (events.getEventsCount() > 0) {
            WatchResponse response = events.build();
            budget.spendItem(response.getSerializedSize());
            watch.isQuiet = false;
            watch.stream.call.send(response);
        }
    }

    private void leaveBehind(OpenWatch watch) {
        leave(watch);
        watch.sentUpTo = Math.max(watch.sentUpTo, roundStart);
        watch.stream.onLagging(watch);
    }

    /** A stream that is woken during these turns gets its next one in the next pass. */
    private void giveTurns() {
        TurnBudget budget = new TurnBudget(node::nanoTime);
        for (int left = awaitingTurn.size(); left > 0 && !awaitingTurn.isEmpty() && !budget.isSpent(); left--) {
            WatchStream stream = awaitingTurn.iterator().next();
            awaitingTurn.remove(stream);
            budget.spendItem(0);
            stream.takeTurn(budget);
        }
    }
}
