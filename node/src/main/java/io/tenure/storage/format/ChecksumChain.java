package io.tenure.storage.format;

import io.tenure.storage.entry.IndexRecord;
import java.nio.ByteBuffer;

/** Computes backwards along the chained checksums of the records in {@code logs.idx}. */
final class ChecksumChain {
    private ChecksumChain() {}

    /**
     * Solves for the previous checksum that makes {@code record} valid. There is always exactly one solution, because a
     * CRC is an invertible linear function of any 32 consecutive input bits.
     */
    static int checksumBefore(IndexRecord record, byte[] line) {
        ByteBuffer bytes = ByteBuffer.allocate(IndexRecord.LENGTH);
        record.writeTo(bytes);
        IndexRecord copy = new IndexRecord();
        copy.readFrom(bytes, 0);
        int atZero = copy.seal(0, line, 0);
        int[] images = new int[Integer.SIZE];
        int[] preimages = new int[Integer.SIZE];
        // Gaussian elimination: afterwards, the highest set bit of images[bit] is that bit.
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            int preimage = 1 << bit;
            int image = copy.seal(preimage, line, 0) ^ atZero;
            while (image != 0) {
                int highest = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(image);
                if (images[highest] == 0) {
                    images[highest] = image;
                    preimages[highest] = preimage;
                    break;
                }
                image ^= images[highest];
                preimage ^= preimages[highest];
            }
        }
        int rest = record.checksum() ^ atZero;
        int before = 0;
        while (rest != 0) {
            int highest = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(rest);
            rest ^= images[highest];
            before ^= preimages[highest];
        }
        return before;
    }
}
