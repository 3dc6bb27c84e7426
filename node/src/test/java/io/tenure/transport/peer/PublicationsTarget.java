package io.tenure.transport.peer;

import com.google.protobuf.ByteString;
import io.tenure.fuzz.Choices;
import io.tenure.fuzz.PeerFrames;
import io.tenure.fuzz.Spoiler;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.OrderedMessages;
import io.tenure.protocol.proto.PubSubNote;
import io.tenure.protocol.proto.Publication;
import io.tenure.protocol.proto.Publications;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.Network;
import io.tenure.transport.WatchedChannel;
import java.util.ArrayDeque;

/**
 * Fuzzes the pub/sub messages from one peer. If the first byte is odd, they pass through a sender's queue, and each
 * must arrive whole and in order unless a loss is reported first. Otherwise the frames are arbitrary. In both cases,
 * all memory must be given back.
 */
public final class PublicationsTarget implements PeerPublications.Listener {
    private static final int EVENTS_MAX = 48;
    private static final int QUEUE_BYTES = 2 * PublicationQueue.WINDOW_BYTES;
    private static final int[] MESSAGE_BYTES = {0, 1, 100, (32 << 10) - 1, 32 << 10, (32 << 10) + 1, 300_000};
    private static final ByteString TEXT = ByteString.copyFromUtf8("0123456".repeat(50_000));

    private final Choices choices;
    private final ClientMemory memory = new ClientMemory(Long.MAX_VALUE, () -> 1);
    private final PeerPublications.Receiver receiver;

    /** What was published and has not arrived; null if the frames are arbitrary. */
    private final ArrayDeque<PubSubNote> due;

    private boolean isLossReported;

    private PublicationsTarget(Choices choices) {
        this.choices = choices;
        due = choices.flip() ? new ArrayDeque<>() : null;
        PeerPublications publications = new PeerPublications(new Network(null, Transport.NIO, () -> 1, memory));
        publications.deliverTo(this);
        receiver = publications.onAccepted(2);
    }

    public static void run(byte[] input) {
        PublicationsTarget target = new PublicationsTarget(Choices.of(input));
        try {
            if (target.due == null) {
                target.receiveArbitraryFrames();
            } else {
                target.sendThroughQueue();
            }
        } catch (MalformedFrameException e) {
            require(target.due == null, "a frame of the queue was refused: " + e.getMessage());
            WatchedChannel.requireReadable(e.getMessage());
        }
        target.receiver.onClosed();
        require(target.memory.usedBytes() == 0, target.memory.usedBytes() + " bytes are still counted");
    }

    private void receiveArbitraryFrames() throws MalformedFrameException {
        PeerFrames frames = new PeerFrames(choices, 2);
        for (int i = 0; i < EVENTS_MAX && !choices.isEmpty(); i++) {
            Publications frame = frames.publications().getPublications();
            receiver.onFrame(choices.onceIn(3) ? (Publications) Spoiler.spoil(frame, choices) : frame);
        }
    }

    private void sendThroughQueue() throws MalformedFrameException {
        PublicationQueue queue = new PublicationQueue(memory, QUEUE_BYTES);
        PublicationQueue ofReceiver = new PublicationQueue(memory, QUEUE_BYTES);
        for (int i = 0; i < EVENTS_MAX && !choices.isEmpty(); i++) {
            switch (choices.below(4)) {
                case 0 -> pass(queue, ofReceiver);
                case 1 -> acknowledge(queue, ofReceiver);
                default -> publish(queue, i);
            }
        }
        do {
            acknowledge(queue, ofReceiver);
        } while (pass(queue, ofReceiver));
        require(due.isEmpty(), due.size() + " messages never arrived");
    }

    private void publish(PublicationQueue queue, int number) {
        ChannelMessage.Builder message = ChannelMessage.newBuilder()
                .setText(TEXT.substring(0, MESSAGE_BYTES[choices.below(MESSAGE_BYTES.length)]));
        due.add(PubSubNote.newBuilder()
                .setQuestion(number)
                .setOrdered(OrderedMessages.newBuilder().addMessages(message))
                .build());
        queue.add(Publication.newBuilder()
                .setMessage(due.getLast().toByteString())
                .build());
    }

    /** Returns whether there was a frame. */
    private boolean pass(PublicationQueue queue, PublicationQueue ofReceiver) throws MalformedFrameException {
        Publications frame = queue.poll();
        if (frame != null) {
            ofReceiver.onReceived(frame);
            isLossReported |= frame.getLost();
            receiver.onFrame(frame);
        }
        return frame != null;
    }

    private static void acknowledge(PublicationQueue queue, PublicationQueue ofReceiver) {
        Publications frame = ofReceiver.poll();
        if (frame != null) {
            queue.onReceived(frame);
        }
    }

    @Override
    public void onNote(int peer, PubSubNote note) {
        if (due != null) {
            while (isLossReported && !due.isEmpty() && !due.element().equals(note)) {
                due.remove();
            }
            require(note.equals(due.poll()), "a message is changed, or missing without a reported loss");
        }
        isLossReported = false;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
