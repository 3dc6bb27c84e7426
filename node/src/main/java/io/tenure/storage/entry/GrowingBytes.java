package io.tenure.storage.entry;

import org.agrona.DirectBuffer;

/**
 * A growable byte buffer on the heap. Confined to one thread at a time.
 *
 * <p>It uses Chronicle Bytes where it can. That needs memory access through {@code sun.misc.Unsafe}, which JVMs after
 * 25 refuse by default; there it uses plain arrays. A process uses only one implementation, so the choice costs
 * nothing.
 */
abstract class GrowingBytes {
    static GrowingBytes allocate(int bytes) {
        return Choice.CHRONICLE_WORKS ? new ChronicleBytes(bytes) : new PlainBytes(bytes);
    }

    abstract int size();

    /** Drops bytes from the end, or includes those that the caller has written after {@link #reserve}. */
    abstract void resize(int size);

    /** Makes room for this many more bytes, and returns the array, which the next write may replace. */
    abstract byte[] reserve(int extraBytes);

    abstract void write(byte[] source, int start, int length);

    abstract void write(DirectBuffer source);

    abstract GrowingBytes write(byte value);

    /** Appends a non-negative number in decimal. */
    abstract GrowingBytes writeDecimal(long number);

    abstract void copyTo(byte[] target, int start);

    abstract byte[] toByteArray();

    private static final class Choice {
        static final boolean CHRONICLE_WORKS = chronicleWorks();

        /**
         * Whether Chronicle Bytes works on this JVM. The only test is to try it: if it does not work, its classes fail
         * to initialize.
         */
        private static boolean chronicleWorks() {
            try {
                new ChronicleBytes(1).write((byte) 0);
                return true;
            } catch (LinkageError | UnsupportedOperationException e) {
                return false;
            }
        }
    }
}
