package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.StatusRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The lookahead reports the keys of buffered GETs, and does not affect how they are decoded. */
final class GetsAheadTest implements GetsAhead.Listener {
    private final List<String> keys = new ArrayList<>();
    private final List<Integer> ends = new ArrayList<>();

    @Override
    public void onKey(byte[] bytes, int start, int length) {
        keys.add(new String(bytes, start, length, StandardCharsets.UTF_8));
    }

    @Override
    public void onEnd() {
        ends.add(keys.size());
    }

    private static ClientRequest get(long id, String key) {
        return ClientRequest.newBuilder()
                .setId(id)
                .setGet(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setAnyBytes(true))
                .build();
    }

    private static ByteBuf framed(List<ClientRequest> requests) {
        ByteBuf frames = Unpooled.buffer();
        requests.forEach(request -> Frames.append(request, frames));
        return frames;
    }

    @Test
    void theLookaheadReportsEachShortGetOnceAndAllRequestsAreDecodedInOrder() {
        List<ClientRequest> requests = new ArrayList<>();
        IntStream.range(0, 40).forEach(i -> requests.add(get((1L << i) - 1, "k" + i)));
        requests.add(ClientRequest.newBuilder()
                .setStatus(StatusRequest.getDefaultInstance())
                .build());
        requests.add(get(1, "x".repeat(200)));
        requests.add(get(2, "k40"));
        FrameDecoder decoder = new FrameDecoder(ClientRequest.parser(), 1024);
        decoder.announceGets(this);
        EmbeddedChannel channel = new EmbeddedChannel(decoder);

        channel.writeInbound(framed(requests));

        assertThat(channel.inboundMessages()).containsExactlyElementsOf(requests);
        assertThat(keys)
                .isEqualTo(IntStream.rangeClosed(0, 40).mapToObj(i -> "k" + i).toList());
        assertThat(ends).containsExactly(32, 40, 41);
    }

    @Test
    void theLookaheadNeitherFailsNorConsumesBytesOnCorruptInput() {
        Random random = new Random(1);
        GetsAhead ahead = new GetsAhead(this);
        ByteBuf good = framed(List.of(get(300, "a"), get(0, "k".repeat(120)), get(-1, "b")));
        for (int i = 0; i < 100_000; i++) {
            ByteBuf frames = good.copy(0, 1 + random.nextInt(good.readableBytes()));
            frames.setByte(random.nextInt(frames.readableBytes()), random.nextInt());
            frames.setByte(random.nextInt(Math.min(24, frames.readableBytes())), random.nextInt());
            keys.clear();
            assertThat(ahead.announce(frames)).isEqualTo(keys.size());
            assertThat(frames.readerIndex()).isZero();
        }
    }
}
