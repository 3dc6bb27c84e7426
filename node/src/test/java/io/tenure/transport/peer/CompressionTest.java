package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.Frames;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.CompressedBlock;
import io.tenure.protocol.proto.InstallSnapshot;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.raft.Message;
import io.tenure.transport.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.DeflaterInputStream;
import org.junit.jupiter.api.Test;

final class CompressionTest {
    private static final int BLOCK_BYTES = CompressedFrames.BLOCK_BYTES;

    @Test
    void largeAndSmallMessagesArriveInOrderAndInFewerBytes() throws Exception {
        try (PeerNode two = PeerLinksTest.node(2, new TreeMap<>(), PeerNode.ANY_PORT);
                PeerNode one = new PeerNode(
                        PeerNode.identity(1),
                        new TreeMap<>(Map.of(2, PeerNode.hostPort(two.server.address()))),
                        PeerNode.ANY_PORT,
                        PeerLinkLimits.of(64 << 20),
                        Transport.best(),
                        Optional.of(ForkJoinPool.commonPool()))) {
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));
            List<Message> messages = IntStream.rangeClosed(1, 8)
                    .mapToObj(seq -> PeerLinksTest.append(seq, seq % 2 == 0 ? 10 : 900_000))
                    .toList();
            messages.forEach(message -> one.links.send(2, message));
            one.links.flush();

            PeerCodec codec = new PeerCodec(1);
            for (Message message : messages) {
                assertThat(codec.encode(two.next().message())).isEqualTo(codec.encode(message));
            }
            assertThat(one.links.bytesCarried(2)).isLessThan(100_000);
            Await.until("the queue is empty", () -> one.links.bytesQueued(2) == 0);
        }
    }

    @Test
    void randomBytesRoundTripAtEverySizeNearTheCompressionBlockSize() throws MalformedFrameException {
        for (int size = BLOCK_BYTES - 16; size <= BLOCK_BYTES; size++) {
            byte[] data = new byte[size];
            new Random(size).nextBytes(data);
            assertThat(join(CompressedFrames.compress(chunk(data)))).isEqualTo(chunk(data));
        }
    }

    @Test
    void aTinyFrameCannotFillTheHeap() {
        assertThatThrownBy(() -> join(CompressedFrames.compress(chunk(new byte[2 << 20]))))
                .hasMessage("a compressed frame of more than 1048576 bytes");
        assertThatThrownBy(() -> join(List.of(block(BLOCK_BYTES + 1, true)))).hasMessageContaining("wrong size");
        assertThatThrownBy(() -> join(List.of(block(1, false)))).hasMessageContaining("wrong size");
    }

    @Test
    void nestedOrInterruptedCompressedBlocksAreRefused() {
        assertThatThrownBy(() -> join(CompressedFrames.compress(block(1, true))))
                .hasMessageContaining("neither entries");
        assertThatThrownBy(() -> join(List.of(block(BLOCK_BYTES, false), chunk(new byte[1]))))
                .hasMessageContaining("without its last block");
    }

    @Test
    void aCorruptBlockNeverYieldsOtherData() {
        PeerFrame frame = new PeerCodec(1).encode(PeerLinksTest.append(1, 5_000));
        ByteString good =
                CompressedFrames.compress(frame).get(0).getCompressedBlock().getData();
        for (int bit = 0; bit < 8 * good.size(); bit++) {
            byte[] bad = good.toByteArray();
            bad[bit / 8] ^= (byte) (1 << (bit % 8));
            Throwable failure = catchThrowable(() -> assertThat(join(List.of(block(ByteString.copyFrom(bad), true))))
                    .isEqualTo(frame));
            assertThat(failure == null || failure instanceof MalformedFrameException)
                    .as("bit %d: %s", bit, failure)
                    .isTrue();
        }
    }

    @Test
    void oneEventLoopIterationDecompressesAtMostAMebibyte() {
        FrameDecoder decoder = new FrameDecoder(PeerFrame.parser(), Limits.PEER_FRAME_BYTES_MAX);
        EmbeddedChannel channel = new EmbeddedChannel(decoder, new FrameInflater(decoder));
        channel.freezeTime();
        PeerFrame frame = chunk(new byte[3 << 20]);
        CompressedFrames.compress(frame).forEach(block -> channel.writeInbound(Frames.encode(block, channel.alloc())));
        for (int turn = 0; turn < 3; turn++) {
            assertThat(channel.inboundMessages()).isEmpty();
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
        assertThat(channel.<PeerFrame>readInbound()).isEqualTo(frame);
        channel.finishAndReleaseAll();
    }

    private static PeerFrame join(List<PeerFrame> blocks) throws MalformedFrameException {
        CompressedFrames frames = new CompressedFrames(1 << 20);
        PeerFrame whole = null;
        for (PeerFrame block : blocks) {
            whole = frames.next(block);
        }
        return whole;
    }

    private static PeerFrame chunk(byte[] data) {
        return PeerFrame.newBuilder()
                .setInstallSnapshot(InstallSnapshot.newBuilder().setData(ByteString.copyFrom(data)))
                .build();
    }

    private static PeerFrame block(int zeros, boolean isLast) throws IOException {
        try (DeflaterInputStream in = new DeflaterInputStream(new ByteArrayInputStream(new byte[zeros]))) {
            return block(ByteString.readFrom(in), isLast);
        }
    }

    private static PeerFrame block(ByteString data, boolean isLast) {
        return PeerFrame.newBuilder()
                .setCompressedBlock(CompressedBlock.newBuilder().setData(data).setLast(isLast))
                .build();
    }
}
