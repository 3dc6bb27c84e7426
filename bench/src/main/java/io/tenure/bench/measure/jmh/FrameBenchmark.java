package io.tenure.bench.measure.jmh;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.tenure.protocol.Frames;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.transport.peer.MalformedFrameException;
import io.tenure.transport.peer.PeerCodec;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the encoding of messages into off-heap frames, and their decoding and validation, without a socket. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class FrameBenchmark extends Forked {
    private static final int LEADER = 0;
    private static final int BATCH = 64;
    private static final int CLIENT_BYTES_MAX = Limits.clientFrameBytesMax(Limits.VALUE_BYTES_MAX_DEFAULT);

    @Param("100")
    public int valueBytes;

    private final PeerCodec codec = new PeerCodec(LEADER);
    private final ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;
    private ByteString key;
    private ByteString value;
    private Message append;
    private ByteBuf setFrame;
    private ByteBuf appendFrame;

    /** Encodes the frames that the decoding benchmarks read. */
    @Setup
    public void setUp() {
        key = ByteString.copyFromUtf8(Writes.key(1));
        value = ByteString.copyFromUtf8(Writes.value(valueBytes));
        append = new Message.AppendEntry(
                Writes.TERM, new EntryId(1_000, Writes.TERM), Writes.batch(BATCH, valueBytes, 1), 1_000, 1_000, 1, 1);
        setFrame = encodedSet();
        appendFrame = encodedAppend();
    }

    @TearDown
    public void tearDown() {
        setFrame.release();
        appendFrame.release();
    }

    /** Encodes a SET as the SDK does. */
    @Benchmark
    public boolean encodeSet() {
        return encodedSet().release();
    }

    /** Decodes a SET as a node does. */
    @Benchmark
    public ClientRequest decodeSet() {
        return Frames.decode(setFrame.readerIndex(0), ClientRequest.parser(), CLIENT_BYTES_MAX);
    }

    /** Encodes an AppendEntry with 64 entries. */
    @Benchmark
    public boolean encodeAppendEntry() {
        return encodedAppend().release();
    }

    /** Decodes and validates an AppendEntry with 64 entries. */
    @Benchmark
    public PeerMessage decodeAppendEntry() throws MalformedFrameException {
        return codec.decode(
                LEADER, Frames.decode(appendFrame.readerIndex(0), PeerFrame.parser(), Limits.PEER_FRAME_BYTES_MAX));
    }

    private ByteBuf encodedSet() {
        ClientRequest request = ClientRequest.newBuilder()
                .setId(1)
                .setSet(SetRequest.newBuilder()
                        .setSession(Writes.SESSION)
                        .setBirthIndex(1)
                        .setNumber(1)
                        .setKey(key)
                        .setValue(value))
                .build();
        return Frames.encode(request, allocator);
    }

    private ByteBuf encodedAppend() {
        return Frames.encode(codec.encode(append), allocator);
    }
}
