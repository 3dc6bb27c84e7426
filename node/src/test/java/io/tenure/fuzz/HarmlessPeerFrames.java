package io.tenure.fuzz;

import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.raft.Message;
import io.tenure.transport.peer.MalformedFrameException;
import io.tenure.transport.peer.PeerCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Frames of a member that must leave a running node as it was: messages of earlier terms, pre-votes, publications and
 * malformed frames. There are no false messages of the current term, because Raft trusts its members.
 */
public final class HarmlessPeerFrames {
    private static final int FRAMES_MAX = 24;

    private final Choices choices;
    private final int member;
    private final long term;
    private final PeerCodec codec;
    private final PeerFrames frames;

    /** Generates frames from {@code member} to {@code target}, whose current term is at least 1. */
    public HarmlessPeerFrames(Choices choices, int member, int target, long term) {
        this.choices = choices;
        this.member = member;
        this.term = term;
        this.codec = new PeerCodec(target);
        this.frames = new PeerFrames(choices, member);
    }

    /** Returns the frames of one connection. The last one is malformed, so the node must close the connection. */
    public byte[][] ofOneConnection() {
        List<byte[]> stream = new ArrayList<>();
        for (int left = choices.below(FRAMES_MAX); left > 0; left--) {
            stream.add(wellFormed());
        }
        stream.add(malformed());
        return stream.toArray(byte[][]::new);
    }

    private byte[] wellFormed() {
        while (true) {
            PeerFrame good = next();
            byte[] frame = FramedBytes.of(choices.flip() ? good : Spoiler.spoil(good, choices));
            List<PeerFrame> read = read(frame).messages();
            if (read.size() == 1 && isHarmless(read.get(0))) {
                return frame;
            }
        }
    }

    private byte[] malformed() {
        for (int tries = 0; tries < 100; tries++) {
            byte[] frame = spoil(next());
            if (isMalformed(frame)) {
                return frame;
            }
        }
        return framed(new byte[0]);
    }

    private PeerFrame next() {
        if (choices.onceIn(8)) {
            return frames.check((int) term + 2);
        }
        return choices.onceIn(8) ? frames.publications() : frames.next((int) term + 2);
    }

    private byte[] spoil(PeerFrame good) {
        return switch (choices.below(6)) {
            case 0 -> framed(choices.bytes(300));
            case 1 -> FramedBytes.join(new byte[] {(byte) (4 + choices.below(250)), 0, 0, 0}, good.toByteArray());
            case 2, 3 -> framed(Spoiler.bytes(good.toByteArray(), choices));
            default -> FramedBytes.of(Spoiler.spoil(Spoiler.spoil(good, choices), choices));
        };
    }

    private boolean isMalformed(byte[] frame) {
        FramedBytes<PeerFrame> read = read(frame);
        if (read.isMalformed() || read.isCut()) {
            return read.isMalformed();
        }
        if (read.messages().get(0).hasPublications()) {
            return false; // Whether a publication is malformed depends on the preceding frames.
        }
        try {
            codec.decode(member, read.messages().get(0));
            return false;
        } catch (MalformedFrameException e) {
            return true;
        }
    }

    private boolean isHarmless(PeerFrame frame) {
        if (frame.hasPublications()) {
            return frame.getPublications().getPartsCount() == 0;
        }
        if (frame.getCheck().getTerm() == term
                && (frame.getCheck().hasHash() || frame.getCheck().hasResult())) {
            return false; // A forged consistency check could report a difference that does not exist.
        }
        try {
            return !(codec.decode(member, frame) instanceof Message message)
                    || message.term() < term
                    || (message instanceof Message.RequestVote request && request.preVote());
        } catch (MalformedFrameException e) {
            return false;
        }
    }

    private static FramedBytes<PeerFrame> read(byte[] frame) {
        return new FramedBytes<>(frame, PeerFrame.parser(), Limits.PEER_FRAME_BYTES_MAX);
    }

    private static byte[] framed(byte[] message) {
        return ByteBuffer.allocate(4 + message.length)
                .putInt(message.length)
                .put(message)
                .array();
    }
}
