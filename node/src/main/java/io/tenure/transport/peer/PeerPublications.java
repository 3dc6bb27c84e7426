package io.tenure.transport.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.PubSubNote;
import io.tenure.protocol.proto.Publication;
import io.tenure.protocol.proto.Publications;
import io.tenure.transport.Network;
import java.util.HashMap;
import java.util.Map;

/**
 * Carries the messages that Redis clients publish, and notes about them, to the peers. A message arrives at most once,
 * and in the order in which its node has sent it. The listener must detect a loss by itself. Confined to the event
 * loop.
 */
public final class PeerPublications {
    private static final long QUEUE_BYTES_MAX = 16 << 20;

    /** One peer's queue may use the clients' memory budget divided by this number. */
    private static final int QUEUE_SHARE = 16;

    /** A Pub/Sub control message (note) may exceed the longest published message by this many bytes. */
    private static final int NOTE_REST_BYTES_MAX = 64 << 10;

    /** Receives what peers publish. */
    public interface Listener {
        void onNote(int peer, PubSubNote note);

        /** A part of a message or of a large log entry has arrived, and more will follow. */
        default void onProgress(int peer) {}

        /** This node can send to the peer from now on. */
        default void onLinkUp(int peer) {}

        default void onLinkLost(int peer) {}

        /** A connection on which the peer sends has closed. */
        default void onClosed(int peer) {}
    }

    private final Network network;
    private final Map<Integer, Sender> senders = new HashMap<>();

    /** Receives the peers' Pub/Sub messages; null on a node under repair, which only acknowledges what it receives. */
    private volatile Listener listener;

    PeerPublications(Network network) {
        this.network = network;
    }

    /** Sets the listener for received publications. Call it before any peer is connected. */
    public void deliverTo(Listener receiver) {
        listener = receiver;
    }

    /** Sends an encoded {@code PubSubNote} to a peer. It never waits. */
    public void sendNote(int peer, ByteString note) {
        Sender sender = senderTo(peer);
        if (sender.channel != null) {
            sender.queue.add(
                    Publication.newBuilder().setIsNote(true).setMessage(note).build());
            sender.flushSoon();
        }
    }

    /** Returns the limit on queued Pub/Sub bytes for one peer. Beyond it, the whole queue is dropped. */
    public static long queueBytesMax(Network network) {
        return Math.min(QUEUE_BYTES_MAX, network.memory().bytesMax() / QUEUE_SHARE);
    }

    /** Whether the connected peers have acknowledged all that was sent to them. */
    public boolean isDrained() {
        return senders.values().stream().allMatch(sender -> sender.channel == null || sender.queue.isDrained());
    }

    private Sender senderTo(int peer) {
        return senders.computeIfAbsent(peer, _ -> new Sender());
    }

    /** The connection to a peer is established. */
    void onLinkUp(int peer, Channel channel) {
        Sender sender = senderTo(peer);
        sender.channel = channel;
        sender.queue.resetWindow();
        if (listener != null) {
            // Start with an empty queue, because the peer has dropped any part of a message.
            sender.queue.dropAll();
            listener.onLinkUp(peer);
        }
        sender.flushSoon();
    }

    /**
     * A peer that loses power closes no connection. This node notices it here, when its keep-alives are not
     * acknowledged.
     */
    void onLinkLost(int peer) {
        Sender sender = senders.get(peer);
        if (sender != null && sender.channel != null) {
            sender.channel = null;
            if (listener != null) {
                sender.queue.dropAll();
            }
        }
        if (listener != null) {
            listener.onLinkLost(peer);
        }
    }

    /** A peer has connected to this node. */
    Receiver onAccepted(int peer) {
        Sender sender = senderTo(peer);
        sender.queue.resetWindow();
        sender.flushSoon();
        return new Receiver(peer);
    }

    /** Writes one frame at a time, outside the queue of Raft's messages. */
    private final class Sender {
        private final PublicationQueue queue = new PublicationQueue(network.memory(), queueBytesMax(network));
        private Channel channel;
        private boolean isBusy;

        void flushSoon() {
            if (!isBusy && channel != null) {
                isBusy = true;
                network.turns().runLater(this::flush);
            }
        }

        private void flush() {
            Publications frame = channel == null ? null : queue.poll();
            if (frame == null) {
                isBusy = false;
                return;
            }
            // A write that fails closes the connection, and the next one begins with a report of the loss.
            channel.writeAndFlush(PeerFrame.newBuilder().setPublications(frame).build())
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                    .addListener(written -> {
                        isBusy = false;
                        flushSoon();
                    });
        }
    }

    /** Joins the parts of the messages that arrive on one connection. */
    final class Receiver {
        private final int peer;

        /** The message whose last part has not arrived, or null. */
        private Publication unfinished;

        private Receiver(int peer) {
            this.peer = peer;
        }

        void onFrame(Publications frame) throws MalformedFrameException {
            Sender sender = senderTo(peer);
            sender.queue.onReceived(frame);
            sender.flushSoon();
            if (frame.getLost()) {
                setUnfinished(null);
            }
            for (Publication part : frame.getPartsList()) {
                onPart(part);
            }
        }

        void onProgress() {
            if (listener != null) {
                listener.onProgress(peer);
            }
        }

        private void onPart(Publication part) throws MalformedFrameException {
            Publication joined = unfinished == null
                    ? part
                    : unfinished.toBuilder()
                            .setMessage(unfinished.getMessage().concat(part.getMessage()))
                            .setContinued(part.getContinued())
                            .build();
            if (joined.getMessage().size() > Limits.VALUE_BYTES_MAX_HIGHEST + NOTE_REST_BYTES_MAX) {
                throw new MalformedFrameException("a publication that is too long");
            }
            setUnfinished(joined.getContinued() ? joined : null);
            if (listener == null) {
                return;
            }
            if (unfinished != null) {
                listener.onProgress(peer);
            } else {
                listener.onNote(peer, parseNote(joined.getMessage()));
            }
        }

        private static PubSubNote parseNote(ByteString encoded) throws MalformedFrameException {
            try {
                return PubSubNote.parseFrom(encoded);
            } catch (InvalidProtocolBufferException e) {
                throw new MalformedFrameException("a pub/sub note that cannot be decoded: " + e.getMessage());
            }
        }

        private void setUnfinished(Publication next) {
            long before = unfinished == null ? 0 : PublicationQueue.bytesOf(unfinished);
            network.memory().addShared((next == null ? 0 : PublicationQueue.bytesOf(next)) - before);
            unfinished = next;
        }

        void onClosed() {
            setUnfinished(null);
            if (listener != null) {
                listener.onClosed(peer);
            }
        }
    }
}
