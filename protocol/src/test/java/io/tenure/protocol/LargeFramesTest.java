package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.protocol.proto.ClientReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LargeFramesTest {
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true", "3, true"})
    void largeAndSmallFramesArriveWholeHoweverTheyAreReadAndNoBufferLeaks(int seed, boolean allocatesAhead) {
        Random random = new Random(seed);
        FrameDecoder decoder = new FrameDecoder(ClientReply.parser(), Limits.PEER_FRAME_BYTES_MAX);
        if (allocatesAhead) {
            decoder.allocateAhead();
        }
        EmbeddedChannel channel = new EmbeddedChannel(decoder);
        channel.config().setAllocator(allocator);
        List<ClientReply> sent = new ArrayList<>();
        ByteBuf stream = allocator.buffer();
        for (int bytes : new int[] {10, 2 << 20, 100, 30_000, 3 << 20, (2 << 20) - 8, 0, 70_000, 1 << 20, 17_000, 5}) {
            byte[] value = new byte[bytes];
            random.nextBytes(value);
            sent.add(ClientReply.newBuilder()
                    .setValue(ByteString.copyFrom(value))
                    .build());
            ByteBuf frame = Frames.encode(sent.get(sent.size() - 1), allocator);
            assertThat(frame.nioBufferCount() > 1).as("in pieces").isEqualTo(bytes > 1 << 20);
            stream.writeBytes(frame);
            frame.release();
        }
        while (stream.isReadable()) {
            int bytes = Math.min(stream.readableBytes(), 1 + random.nextInt(random.nextBoolean() ? 100 : 65_536));
            channel.writeInbound(allocator.buffer(bytes + random.nextInt(100)).writeBytes(stream, bytes));
            int decodedBytes = sent.stream()
                    .limit(channel.inboundMessages().size())
                    .mapToInt(Frames::sizeBytes)
                    .sum();
            assertThat(decoder.pendingBytes()).isEqualTo(stream.readerIndex() - decodedBytes);
        }
        stream.release();

        assertThat(List.copyOf(channel.inboundMessages()).equals(sent)).isTrue();
        assertThat(allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory())
                .isZero();
    }

    @Test
    void aFrameIsAllocatedAheadOnlyIfItsLengthIsAllowed() {
        for (int bytes : new int[] {100_000, 100_001}) {
            FrameDecoder decoder = new FrameDecoder(ClientReply.parser(), 100_000);
            decoder.allocateAhead();
            EmbeddedChannel channel = new EmbeddedChannel(decoder);

            Throwable refusal =
                    catchThrowable(() -> channel.writeInbound(allocator.buffer().writeInt(bytes)));

            assertThat(refusal != null).isEqualTo(bytes > 100_000);
            assertThat(decoder.bufferBytes()).isEqualTo(refusal == null ? bytes : 0);
        }
    }
}
