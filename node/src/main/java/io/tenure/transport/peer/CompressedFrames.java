package io.tenure.transport.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.protocol.proto.CompressedBlock;
import io.tenure.protocol.proto.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Converts a frame to compressed blocks and back. The blocks are independent, so a receiver can inflate a large frame
 * in short steps. An instance joins the blocks of one connection, on one thread.
 */
final class CompressedFrames {
    static final int BLOCK_BYTES = 64 << 10;

    /** The largest compressed block. Data that cannot be compressed grows by a few bytes. */
    private static final int DEFLATED_BYTES_MAX = BLOCK_BYTES + 1024;

    private final int frameBytesMax;
    private ByteString inflated = ByteString.EMPTY;

    /** {@code frameBytesMax} limits a frame after it is inflated. */
    CompressedFrames(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    static boolean carriesData(PeerFrame frame) {
        return frame.hasAppendEntry() || frame.hasInstallSnapshot();
    }

    /** Returns the frames that replace this one. It is slow, so do not call it on the event loop. */
    static List<PeerFrame> compress(PeerFrame frame) {
        byte[] plain = frame.toByteArray();
        byte[] buffer = new byte[DEFLATED_BYTES_MAX];
        List<PeerFrame> blocks = new ArrayList<>();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            for (int offset = 0; offset < plain.length; offset += BLOCK_BYTES) {
                deflater.reset();
                deflater.setInput(plain, offset, Math.min(BLOCK_BYTES, plain.length - offset));
                deflater.finish();
                ByteString data = ByteString.EMPTY;
                while (!deflater.finished()) {
                    data = data.concat(ByteString.copyFrom(buffer, 0, deflater.deflate(buffer)));
                }
                CompressedBlock.Builder block =
                        CompressedBlock.newBuilder().setData(data).setLast(offset + BLOCK_BYTES >= plain.length);
                blocks.add(PeerFrame.newBuilder().setCompressedBlock(block).build());
            }
        } finally {
            deflater.end();
        }
        return blocks;
    }

    /** Returns the inflated size of the blocks that make no whole frame yet. */
    int pendingBytes() {
        return inflated.size();
    }

    /**
     * Takes the connection's next frame. Returns it as is if it is uncompressed, the inflated frame if it is the last
     * block, and otherwise null.
     */
    PeerFrame next(PeerFrame frame) throws MalformedFrameException {
        if (!frame.hasCompressedBlock()) {
            if (!inflated.isEmpty()) {
                throw new MalformedFrameException("a compressed frame without its last block");
            }
            return frame;
        }
        CompressedBlock block = frame.getCompressedBlock();
        inflated = inflated.concat(inflate(block));
        if (inflated.size() > frameBytesMax) {
            throw new MalformedFrameException("a compressed frame of more than " + frameBytesMax + " bytes");
        }
        return block.getLast() ? takeFrame() : null;
    }

    private static ByteString inflate(CompressedBlock block) throws MalformedFrameException {
        if (block.getData().size() > 2 * BLOCK_BYTES) {
            throw new MalformedFrameException(
                    "a compressed block of " + block.getData().size() + " bytes");
        }
        byte[] plain = new byte[BLOCK_BYTES + 1];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(block.getData().toByteArray());
            int size = inflater.inflate(plain);
            if (!inflater.finished() || size > BLOCK_BYTES || (size < BLOCK_BYTES && !block.getLast())) {
                throw new MalformedFrameException("a compressed block that inflates to the wrong size");
            }
            return UnsafeByteOperations.unsafeWrap(plain, 0, size);
        } catch (DataFormatException e) {
            throw new MalformedFrameException("a corrupt compressed block: " + e.getMessage());
        } finally {
            inflater.end();
        }
    }

    private PeerFrame takeFrame() throws MalformedFrameException {
        CodedInputStream input =
                UnsafeByteOperations.unsafeWrap(inflated.toByteArray()).newCodedInput();
        input.enableAliasing(true);
        inflated = ByteString.EMPTY;
        try {
            PeerFrame frame = PeerFrame.parser().parseFrom(input);
            if (!carriesData(frame)) {
                throw new MalformedFrameException("a compressed frame with neither entries nor a snapshot chunk");
            }
            return frame;
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedFrameException("a compressed frame that cannot be decoded: " + e.getMessage());
        }
    }
}
