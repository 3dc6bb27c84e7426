package io.tenure.api.redis.pubsub;

import io.tenure.protocol.PublishParts;
import io.tenure.protocol.proto.OrderedMessages;
import io.tenure.transport.Network;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs on every member, passes the leader's messages on in order, and reports a loss before any message that may follow
 * a gap. A leader can commit a transaction and die before it sends the messages. So a new term is a loss, unless the
 * leader of the term just before it has announced that it has sent everything. Confined to the network thread.
 */
final class GapDetector {
    /** After this many election timeouts without a leader's heartbeat, subscribers had better try another node. */
    private static final int SILENT_TIMEOUTS = 5;

    private static final int NOTE_BYTES = 256;

    private record Early(int leader, OrderedMessages messages, Runnable deliver) {}

    private final Network network;
    private final long earlyBytesMax;
    private final LongSupplier electionTimeoutNanos;
    private final Consumer<String> onLoss;

    /** Messages of a new leader that arrived before the previous leader's end-of-term announcement. */
    private final ArrayDeque<Early> early = new ArrayDeque<>();

    private long earlyBytes;
    private long earlySinceNanos;
    private long heardNanos;
    private int leader = -1;
    private long term = -1;
    private long sequence;
    private OrderedMessages.End end = OrderedMessages.End.COMPLETE;

    /** {@code onLoss} gets the cause, as a clause for the log. */
    GapDetector(Network network, long earlyBytesMax, LongSupplier electionTimeoutNanos, Consumer<String> onLoss) {
        this.network = network;
        this.earlyBytesMax = earlyBytesMax;
        this.electionTimeoutNanos = electionTimeoutNanos;
        this.onLoss = onLoss;
        heardNanos = now();
    }

    /** Records that this node leads a single-member cluster, so its first term does not indicate lost messages. */
    void onLeadingAlone(long ledTerm) {
        if (leader < 0) {
            term = ledTerm - 1;
        }
    }

    /** Runs {@code deliver} when it is the turn of these messages, or never if a later term has begun. */
    void receive(int from, OrderedMessages messages, Runnable deliver) {
        if (messages.getTerm() > term && end == OrderedMessages.End.NOT_YET) {
            earlySinceNanos = early.isEmpty() ? now() : earlySinceNanos;
            early.add(new Early(from, messages, deliver));
            boolean isFull = earlyBytes > earlyBytesMax;
            hold(NOTE_BYTES + PublishParts.bytesOf(messages.getMessagesList()));
            if (isFull) {
                giveUpTerm("the leader has changed");
            }
        } else if (messages.getTerm() >= term) {
            advance(from, messages);
            deliver.run();
            if (end != OrderedMessages.End.NOT_YET) {
                receiveEarly();
            }
        }
    }

    private void advance(int from, OrderedMessages messages) {
        if (messages.getTerm() > term) {
            if (end != OrderedMessages.End.COMPLETE || messages.getTerm() != term + 1) {
                onLoss.accept("node " + from + " leads, and this node has seen no handover to it");
            }
            leader = from;
            term = messages.getTerm();
            sequence = 0;
        }
        if (messages.getSequence() != sequence + messages.getMessagesCount()) {
            onLoss.accept("messages from the leader, node " + from + ", did not arrive");
        }
        sequence = messages.getSequence();
        end = messages.getEnd();
        heardNanos = now();
        if (end == OrderedMessages.End.INCOMPLETE) {
            onLoss.accept("node " + from + " has lost leadership during a transaction that publishes");
        }
    }

    private void receiveEarly() {
        List<Early> waiting = List.copyOf(early);
        discard();
        waiting.forEach(each -> receive(each.leader, each.messages, each.deliver));
    }

    /** Drops the queued messages and releases their memory. */
    void discard() {
        early.clear();
        hold(-earlyBytes);
    }

    private void hold(long bytes) {
        earlyBytes += bytes;
        network.memory().addShared(bytes);
    }

    /** A piece of a long message has arrived. Heartbeats wait behind it. */
    void onProgress(int peer) {
        if (peer == leader && end == OrderedMessages.End.NOT_YET) {
            heardNanos = now();
        }
    }

    /** The connection on which a peer sends has closed. */
    void onClosed(int peer) {
        if (peer == leader && end == OrderedMessages.End.NOT_YET) {
            giveUpTerm("the connection to the leader, node " + peer + ", was lost");
        }
    }

    private void giveUpTerm(String cause) {
        end = OrderedMessages.End.INCOMPLETE;
        heardNanos = now();
        onLoss.accept(cause);
        receiveEarly();
    }

    void expire() {
        if (now() - wakeAtNanos() >= 0) {
            giveUpTerm(early.isEmpty() ? "this node hears from no leader" : "the leader has changed");
        }
    }

    long wakeAtNanos() {
        long timeoutNanos = electionTimeoutNanos.getAsLong();
        return early.isEmpty() ? heardNanos + SILENT_TIMEOUTS * timeoutNanos : earlySinceNanos + timeoutNanos;
    }

    private long now() {
        return network.clock().nanoTime();
    }
}
