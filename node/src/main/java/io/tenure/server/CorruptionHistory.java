package io.tenure.server;

import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;

/**
 * Remembers the corruption that this process has found, so that it does not repair the same position forever: a disk
 * that keeps losing data must be replaced. Confined to one thread.
 */
final class CorruptionHistory {
    /** How many times in a row the same position may be found corrupt. */
    private static final int TIMES_MAX = 3;

    private String place = "";
    private int times;

    /**
     * Records corruption that is about to be repaired.
     *
     * @param wasGood whether all files have been verified since the previous corruption
     * @throws StorageException if the same position keeps becoming corrupt
     */
    void add(CorruptionException damage, boolean wasGood) {
        times = damage.location().equals(place) && !wasGood ? times + 1 : 1;
        place = damage.location();
        if (times > TIMES_MAX) {
            throw new StorageException(damage.getMessage() + ". The data is corrupt again after " + TIMES_MAX
                    + " repairs in a row, so the disk is unreliable. To recover: replace the"
                    + " disk, run \"tenure rejoin --conf FILE\", and start the node");
        }
    }
}
