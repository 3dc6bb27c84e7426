package io.tenure.transport;

import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One direction of a {@link RelayedChannel}: the messages between the two threads, and their size for flow control
 * (credit). One thread adds and one polls, but any thread may {@link #discard}, so freeing memory never waits for a
 * busy thread.
 */
final class RelayQueue {
    /** The memory of a message apart from its bytes, including the unused part of a small buffer. */
    private static final int OVERHEAD_BYTES = 256;

    /**
     * A buffer, a Netty event or an exception. The promise is null unless a writer waits for the result. Spare bytes
     * count as memory, but not for flow control.
     */
    record Item(Object message, long bytes, int spareBytes, ChannelPromise promise) {}

    private final Queue<Item> items = new ConcurrentLinkedQueue<>();
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong droppedBytes = new AtomicLong();
    private volatile boolean isDiscarded;

    void add(Object message, long bytes, int spareBytes, ChannelPromise promise) {
        Item item = new Item(message, bytes + OVERHEAD_BYTES, spareBytes, promise);
        usedBytes.addAndGet(item.bytes());
        items.add(item);
        if (isDiscarded) {
            discard();
        }
    }

    /** Returns the next item or null. Its bytes stay in use until the caller {@linkplain #credit credits} them. */
    Item poll() {
        Item item = items.poll();
        if (item != null && isDiscarded) {
            // Another thread may have dropped an earlier item, and a stream must not continue after a gap.
            drop(item);
            return null;
        }
        return item;
    }

    void credit(long bytes) {
        usedBytes.addAndGet(-bytes);
    }

    long usedBytes() {
        return usedBytes.get();
    }

    /**
     * Drops all present and future items. Their bytes still count against the flow-control limit, so the sender stops.
     */
    void discard() {
        isDiscarded = true;
        for (Item item = items.poll(); item != null; item = items.poll()) {
            drop(item);
        }
    }

    /** Returns the memory that {@link #discard} has freed so far. */
    long droppedBytes() {
        return droppedBytes.get();
    }

    private void drop(Item item) {
        ReferenceCountUtil.release(item.message());
        droppedBytes.addAndGet(item.bytes() + item.spareBytes());
        if (item.promise() != null) {
            item.promise().tryFailure(new ClosedChannelException());
        }
    }
}
