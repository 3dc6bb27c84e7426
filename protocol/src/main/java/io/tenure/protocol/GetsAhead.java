package io.tenure.protocol;

import io.netty.buffer.ByteBuf;

/**
 * Finds the keys of the short GETs at the front of a connection's buffer, so that their memory can be prefetched
 * together. This is only a hint: it consumes and validates nothing, and each GET is parsed as a message afterwards.
 * Confined to one thread.
 *
 * <p>With 64 lease reads in flight, it raises their rate by 18% at a million keys, and by 11% at 100,000 keys. These
 * are medians of 50 or more pairs of 200 ms, in which a cluster under {@code bench.jar load} had it on and off.
 */
public final class GetsAhead {
    /** The most keys to prefetch at once. It exceeds the number of cache misses that a CPU can overlap. */
    public static final int COUNT_MAX = 32;

    /** Up to this size, each length in a message is a one-byte varint. */
    private static final int MESSAGE_BYTES_MAX = 127;

    private static final int ID = 1 << 3;
    private static final int GET = 3 << 3 | 2;
    private static final int KEY = 1 << 3 | 2;
    /** Tag and length of the GET, and of its key. */
    private static final int BEFORE_KEY_BYTES = 4;

    private final byte[] message = new byte[MESSAGE_BYTES_MAX];

    /** Receives the keys of one batch, and then its end. */
    public interface Listener {
        /** Receives a key, which is valid only during the call. A batch has at most {@link #COUNT_MAX} keys. */
        void onKey(byte[] bytes, int start, int length);

        /** Ends a batch, which had at least one key. */
        void onEnd();
    }

    private final Listener listener;

    GetsAhead(Listener listener) {
        this.listener = listener;
    }

    /** Reports the keys of the GETs at the start of {@code frames}, and returns their number. */
    int announce(ByteBuf frames) {
        int count = 0;
        int at = frames.readerIndex();
        while (count < COUNT_MAX && frames.writerIndex() - at >= Frames.HEADER_BYTES) {
            long size = frames.getUnsignedInt(at);
            at += Frames.HEADER_BYTES;
            if (size > Math.min(MESSAGE_BYTES_MAX, frames.writerIndex() - at)) {
                break;
            }
            frames.getBytes(at, message, 0, (int) size);
            if (!announceKey((int) size)) {
                break;
            }
            at += (int) size;
            count++;
        }
        if (count > 0) {
            listener.onEnd();
        }
        return count;
    }

    private boolean announceKey(int size) {
        int at = 0;
        if (size > 0 && message[0] == ID) {
            do {
                at++;
            } while (at < size && message[at] < 0);
            at++;
        }
        int start = at + BEFORE_KEY_BYTES;
        if (start > size || message[at] != GET || message[at + 2] != KEY) {
            return false;
        }
        int length = message[start - 1];
        boolean isWhole = length >= 0 && start + length <= size;
        if (isWhole) {
            listener.onKey(message, start, length);
        }
        return isWhole;
    }
}
