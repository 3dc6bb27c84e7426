package io.tenure.stage;

import java.lang.invoke.VarHandle;
import java.util.function.Consumer;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/** A bounded queue that wakes its single consumer. It may have many producers, and no call blocks. */
public final class Inbox<T> {
    private final ManyToOneConcurrentArrayQueue<T> ring;
    private final Wakeable consumer;
    private final Wakeable room;
    private volatile boolean full;

    /** Creates a queue whose producers never wait for free slots. */
    public Inbox(int capacity, Wakeable consumer) {
        this(capacity, consumer, () -> {});
    }

    /**
     * Creates a queue of {@code capacity} slots, rounded up to a power of two. Each offer wakes the consumer.
     * {@code room} is woken when slots become free after the producer has found none.
     */
    public Inbox(int capacity, Wakeable consumer, Wakeable room) {
        this.ring = new ManyToOneConcurrentArrayQueue<>(capacity);
        this.consumer = consumer;
        this.room = room;
    }

    /** Adds the item and wakes the consumer. Returns false if the queue is full. */
    public boolean offer(T item) {
        if (!ring.offer(item)) {
            return false;
        }
        consumer.wake();
        return true;
    }

    /** Like {@link #offer}, for a queue that is sized so that it cannot be full. */
    public void add(T item) {
        if (!offer(item)) {
            throw new IllegalStateException("the queue for " + item.getClass().getSimpleName() + " is full");
        }
    }

    /** Whether a slot is free, which only a single producer can rely on. If not, {@code room} is woken later. */
    public boolean hasRoom() {
        return hasRoomFor(1);
    }

    /** Whether {@code count} slots are free. If not, {@code room} is woken later. */
    public boolean hasRoomFor(int count) {
        if (ring.remainingCapacity() >= count) {
            return true;
        }
        full = true;
        return ring.remainingCapacity() >= count;
    }

    /** Takes out up to {@code countMax} items; returns how many. */
    public int drain(Consumer<T> consumer, int countMax) {
        int drained = ring.drain(consumer, countMax);
        if (drained == 0) {
            return 0;
        }
        // As in WakeupFlag: a producer that has just found no slot must either be seen here or see the free slots.
        VarHandle.fullFence();
        if (full) {
            full = false;
            room.wake();
        }
        return drained;
    }

    /** Returns the total number of items ever added. */
    public long addedCount() {
        return ring.addedCount();
    }

    /** Returns the total number of items ever removed. */
    public long takenCount() {
        return ring.removedCount();
    }

    public boolean isEmpty() {
        return ring.isEmpty();
    }
}
