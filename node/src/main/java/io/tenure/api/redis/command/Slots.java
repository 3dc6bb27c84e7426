package io.tenure.api.redis.command;

/** Computes a key's Redis Cluster hash slot. The leader owns all slots, but clients check the one in MOVED. */
final class Slots {
    static final int LAST = 16_383;

    /** CRC-16/XMODEM. */
    private static final int POLYNOMIAL = 0x1021;

    private Slots() {}

    /** Returns the slot of the key's hash tag, or of the whole key if it has no tag. */
    static int of(byte[] key) {
        int open = indexOf(key, '{', 0);
        int close = indexOf(key, '}', open + 1);
        boolean hasTag = close < key.length && close > open + 1;
        int crc = 0;
        for (int at = hasTag ? open + 1 : 0; at < (hasTag ? close : key.length); at++) {
            crc ^= (key[at] & 0xff) << Byte.SIZE;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ POLYNOMIAL;
            }
        }
        return crc & LAST;
    }

    /** Returns the position of the character, or at least the key's length if it is not found. */
    private static int indexOf(byte[] key, char wanted, int from) {
        int at = from;
        while (at < key.length && key[at] != wanted) {
            at++;
        }
        return at;
    }
}
