package io.tenure.cluster;

import io.tenure.raft.PeerMessage;
import io.tenure.stage.Wakeable;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * Queues messages from peers for one consumer. Each peer has its own bounded queue, and they are drained round-robin,
 * so a flooding peer loses only its own messages and never displaces a heartbeat. Producers may be many; none blocks.
 */
public final class PeerInbox {
    @FunctionalInterface
    public interface Receiver {
        void receive(int from, PeerMessage message);
    }

    private record Ring(int peer, ManyToOneConcurrentArrayQueue<PeerMessage> messages) {}

    private final int countOfEachMax;
    private final Wakeable consumer;

    /** The array is replaced, never changed. */
    private volatile Ring[] rings = {};

    /**
     * Gives each peer {@code countOfEachMax} slots, rounded up to a power of two. A peer that is not among
     * {@code peers} gets them with its first message. Each offer wakes the consumer.
     */
    public PeerInbox(List<Integer> peers, int countOfEachMax, Wakeable consumer) {
        this.countOfEachMax = countOfEachMax;
        this.consumer = consumer;
        peers.forEach(this::add);
    }

    /** Queues the message and wakes the consumer. Returns false if the sender's queue is full. */
    public boolean offer(int from, PeerMessage message) {
        Ring ring = ringOf(from);
        if (!(ring == null ? add(from) : ring).messages.offer(message)) {
            return false;
        }
        consumer.wake();
        return true;
    }

    /** Takes out up to {@code countOfEachMax} messages of each peer, one of each in turn. */
    public void drain(Receiver receiver, int countOfEachMax) {
        boolean found = true;
        for (int round = 0; found && round < countOfEachMax; round++) {
            found = false;
            for (Ring ring : rings) {
                PeerMessage message = ring.messages.poll();
                if (message != null) {
                    found = true;
                    receiver.receive(ring.peer, message);
                }
            }
        }
    }

    public boolean isEmpty() {
        for (Ring ring : rings) {
            if (!ring.messages.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Drops the queues of removed members, with their messages. */
    public synchronized void forget(IntPredicate isRemoved) {
        rings = Stream.of(rings).filter(ring -> !isRemoved.test(ring.peer)).toArray(Ring[]::new);
    }

    private synchronized Ring add(int peer) {
        if (ringOf(peer) == null) {
            Ring added = new Ring(peer, new ManyToOneConcurrentArrayQueue<>(countOfEachMax));
            rings = Stream.concat(Stream.of(rings), Stream.of(added)).toArray(Ring[]::new);
        }
        return ringOf(peer);
    }

    /** Returns the peer's queue, or null. With so few peers, a linear search is faster than a map. */
    private Ring ringOf(int peer) {
        for (Ring ring : rings) {
            if (ring.peer == peer) {
                return ring;
            }
        }
        return null;
    }
}
