package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.Publication;
import io.tenure.protocol.proto.Publications;
import io.tenure.transport.ClientMemory;
import org.junit.jupiter.api.Test;

final class PublicationQueueTest {
    private final PublicationQueue queue = new PublicationQueue(new ClientMemory(Long.MAX_VALUE, () -> 0), 2 << 20);

    private void add(int bytes) {
        queue.add(Publication.newBuilder()
                .setMessage(ByteString.copyFrom(new byte[bytes]))
                .build());
    }

    private long pollAllBytes() {
        long bytes = 0;
        for (Publications frame = queue.poll(); frame != null; frame = queue.poll()) {
            bytes += frame.getSerializedSize();
        }
        return bytes;
    }

    @Test
    void aHeartbeatDoesNotDropALongMessage() {
        PublicationQueue small = new PublicationQueue(new ClientMemory(1 << 20, () -> 1), 100);
        Publication.Builder note = Publication.newBuilder();
        small.add(note.setMessage(ByteString.copyFrom(new byte[1000])).build());
        small.add(note.clearMessage().build());
        assertThat(small.poll().getPartsList()).hasSize(2);
    }

    @Test
    void unacknowledgedBytesAreLimitedToTheWindow() {
        add(1 << 20);
        assertThat(pollAllBytes()).isBetween(200_000L, 300_000L);

        queue.onReceived(Publications.newBuilder().setAcknowledgedBytes(100_000).build());
        assertThat(pollAllBytes()).isBetween(60_000L, 140_000L);
    }

    @Test
    void anOverflowIsReportedEvenWhileTheWindowIsFull() {
        add(1 << 20);
        pollAllBytes();
        add(1 << 20);
        add(1 << 20);

        assertThat(queue.poll())
                .isEqualTo(Publications.newBuilder().setLost(true).build());
    }
}
