package io.tenure.sim.world;

import java.util.PriorityQueue;

/**
 * The virtual clock and event queue of a run. It counts true time in nanoseconds from 0, and jumps from event to event.
 * Simultaneous events run in the order in which they were scheduled, so a run depends only on its seed.
 */
public final class Timeline {
    /** A time that is never reached. */
    static final long NEVER = Long.MAX_VALUE;

    /** A scheduled action that can be cancelled. */
    public static final class Event {
        private final long time;
        private final long order;
        private Runnable action;

        private Event(long time, long order, Runnable action) {
            this.time = time;
            this.order = order;
            this.action = action;
        }

        long time() {
            return time;
        }

        /** Cancels the event, unless it has already run. */
        void cancel() {
            action = null;
        }
    }

    private final PriorityQueue<Event> due = new PriorityQueue<>(1024, Timeline::compare);
    private long now;
    private long scheduled;
    private long happened;

    public long now() {
        return now;
    }

    /** How many events have happened. */
    long happened() {
        return happened;
    }

    /** Schedules an action for {@code time}, or for now if that has passed. */
    public Event at(long time, Runnable action) {
        Event event = new Event(Math.max(time, now), scheduled++, action);
        due.add(event);
        return event;
    }

    /** Schedules an action after a delay. */
    public Event in(long delayNanos, Runnable action) {
        return at(now + delayNanos, action);
    }

    /** Runs all events up to {@code end}, and advances the clock to that time. */
    public void runUntil(long end) {
        while (!due.isEmpty() && due.peek().time <= end) {
            Event event = due.poll();
            if (event.action == null) {
                continue;
            }
            now = event.time;
            happened++;
            event.action.run();
        }
        now = Math.max(now, end);
    }

    private static int compare(Event a, Event b) {
        int byTime = Long.compare(a.time, b.time);
        return byTime != 0 ? byTime : Long.compare(a.order, b.order);
    }
}
