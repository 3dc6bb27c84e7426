package io.tenure.cluster;

import io.tenure.raft.PeerMessage;
import io.tenure.stage.Wakeable;
import java.util.ArrayList;
import java.util.List;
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

    private final int[] peers;
    private final List<ManyToOneConcurrentArrayQueue<PeerMessage>> rings;
    private final Wakeable consumer;

    /** Gives each peer {@code countOfEachMax} slots, rounded up to a power of two. Each offer wakes the consumer. */
    public PeerInbox(List<Integer> peers, int countOfEachMax, Wakeable consumer) {
        this.peers = peers.stream().mapToInt(Integer::intValue).toArray();
        this.rings = new ArrayList<>(peers.size());
        peers.forEach(peer -> rings.add(new ManyToOneConcurrentArrayQueue<>(countOfEachMax)));
        this.consumer = consumer;
    }

    /** Puts it in and wakes the consumer; false if the ring of who sent it is full. */
    public boolean offer(int from, PeerMessage message) {
        if (!ringOf(from).offer(message)) {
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
            for (int place = 0; place < peers.length; place++) {
                PeerMessage message = rings.get(place).poll();
                if (message != null) {
                    found = true;
                    receiver.receive(peers[place], message);
                }
            }
        }
    }

    public boolean isEmpty() {
        for (int place = 0; place < peers.length; place++) {
            if (!rings.get(place).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** There are few: to look at each is quicker than a table. */
    private ManyToOneConcurrentArrayQueue<PeerMessage> ringOf(int peer) {
        for (int place = 0; place < peers.length; place++) {
            if (peers[place] == peer) {
                return rings.get(place);
            }
        }
        throw new IllegalArgumentException("node " + peer + " is not a peer");
    }
}
