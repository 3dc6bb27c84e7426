package io.tenure.transport.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.Publication;
import io.tenure.protocol.proto.Publications;
import io.tenure.transport.Network;
import java.util.HashMap;
import java.util.Map;

/**
 * Carries the messages that Redis clients publish to all peers that announce support. A message arrives at most once, and in the order in
 * which its node has sent it. Wherever one may be missing, the listener is told. Confined to the event loop.
 */
public final class PeerPublications {
    private static final long QUEUE_BYTES_MAX = 16 << 20;

    /** One peer's queue may use this share of the clients' memory budget. */
    private static final int QUEUE_SHARE = 16;

    /** Receives what peers publish. */
    public interface Listener {
        void onPublication(Publication publication);

        /** Publications may have been lost. {@code cause} is a clause for the log. */
        void onLoss(String cause);
    }

    private final Network network;
    private final Map<Integer, Sender> senders = new HashMap<>();

    /** Null on a node without Redis clients, which only acknowledges what it receives. */
    private volatile Listener listener;

    PeerPublications(Network network) {
        this.network = network;
    }

    /** Begins to take part. Call it before any peer is connected. */
    public void deliverTo(Listener receiver) {
        listener = receiver;
    }

    /** Never waits. A peer that is not connected is told of the loss when it is again. */
    public void send(Publication publication) {
        for (Sender sender : senders.values()) {
            if (sender.channel != null) {
                sender.queue.add(publication);
                sender.flushSoon();
            }
        }
    }

    private Sender senderTo(int peer) {
        return senders.computeIfAbsent(peer, unused -> new Sender());
    }

    /** The connection to a peer that announces support is established. */
    void onLinkUp(int peer, Channel channel) {
        Sender sender = senderTo(peer);
        sender.channel = channel;
        sender.queue.resetWindow();
        if (listener != null) {
            // This process, or one that crashed before it, may have published while there was no connection.
            sender.queue.dropAll();
        }
        sender.flushSoon();
    }

    /** A peer that loses power closes no connection. This node notices it here, when its pings are not acknowledged. */
    void onLinkLost(int peer) {
        Sender sender = senders.get(peer);
        if (sender != null && sender.channel != null) {
            sender.channel = null;
            if (listener != null) {
                sender.queue.dropAll();
            }
            reportLoss("the connection to node " + peer + " was lost");
        }
    }

    /** A peer has connected to this node. */
    Receiver onAccepted(int peer) {
        Sender sender = senderTo(peer);
        sender.queue.resetWindow();
        sender.flushSoon();
        return new Receiver(peer);
    }

    private void reportLoss(String cause) {
        if (listener != null) {
            listener.onLoss(cause);
        }
    }

    /** Writes one frame at a time, outside the queue of Raft's messages. */
    private final class Sender {
        private final PublicationQueue queue = new PublicationQueue(
                network.memory(), Math.min(QUEUE_BYTES_MAX, network.memory().bytesMax() / QUEUE_SHARE));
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
            // A write that fails closes the connection, which is reported as a loss.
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
                reportLoss("node " + peer + " has connected, or could not send all messages");
            }
            for (Publication part : frame.getPartsList()) {
                onPart(part);
            }
        }

        private void onPart(Publication part) throws MalformedFrameException {
            Publication joined = unfinished == null
                    ? part
                    : unfinished.toBuilder()
                            .setMessage(unfinished.getMessage().concat(part.getMessage()))
                            .setContinued(part.getContinued())
                            .build();
            if (joined.getChannel().size() > Limits.KEY_BYTES_MAX
                    || joined.getMessage().size() > Limits.VALUE_BYTES_MAX_HIGHEST) {
                throw new MalformedFrameException("a publication whose channel or message is too long");
            }
            setUnfinished(joined.getContinued() ? joined : null);
            if (unfinished == null && listener != null) {
                listener.onPublication(joined);
            }
        }

        private void setUnfinished(Publication next) {
            long before = unfinished == null ? 0 : PublicationQueue.bytesOf(unfinished);
            network.memory().addShared((next == null ? 0 : PublicationQueue.bytesOf(next)) - before);
            unfinished = next;
        }

        /** The peer may have crashed between a commit and the publication that was to follow. */
        void onClosed() {
            setUnfinished(null);
            reportLoss("node " + peer + " has disconnected");
        }
    }
}
