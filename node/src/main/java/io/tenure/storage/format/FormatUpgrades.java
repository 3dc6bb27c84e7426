package io.tenure.storage.format;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.storage.entry.Format;

/**
 * Where a log was upgraded to each format. Immutable.
 *
 * @param secondIndex the index of {@code FORMAT 2}; 0 if there is none
 * @param thirdIndex the index of {@code FORMAT 3}; 0 if there is none
 * @param fourthIndex the index of {@code FORMAT 4}; 0 if there is none
 * @param fifthIndex the index of {@code FORMAT 5}; 0 if there is none
 * @param sixthIndex the index of {@code FORMAT 6}; 0 if there is none
 */
public record FormatUpgrades(long secondIndex, long thirdIndex, long fourthIndex, long fifthIndex, long sixthIndex) {
    public static final FormatUpgrades NONE = new FormatUpgrades(0, 0, 0, 0, 0);

    /** Returns the format upgrades that a snapshot includes. */
    public static FormatUpgrades of(SnapshotHeader header) {
        return new FormatUpgrades(
                header.switchIndex(),
                header.cluster().upgradeIndex(),
                header.cluster().fourthIndex(),
                header.cluster().fifthIndex(),
                header.cluster().sixthIndex());
    }

    /** Returns the format upgrade that a {@code FORMAT} entry makes, or {@link #NONE} for any other entry. */
    public static FormatUpgrades of(long index, Entry entry) {
        return switch (Format.upgradeOf(entry)) {
            case Format.SECOND -> new FormatUpgrades(index, 0, 0, 0, 0);
            case Format.THIRD -> new FormatUpgrades(0, index, 0, 0, 0);
            case Format.FOURTH -> new FormatUpgrades(0, 0, index, 0, 0);
            case Format.FIFTH -> new FormatUpgrades(0, 0, 0, index, 0);
            case Format.SIXTH -> new FormatUpgrades(0, 0, 0, 0, index);
            default -> NONE;
        };
    }

    /** Returns the format after these upgrades. */
    public int format() {
        return Format.after(secondIndex, thirdIndex, fourthIndex, fifthIndex, sixthIndex);
    }

    /** Merges two sets of upgrades. If both have an index for a format, that of {@code others} wins. */
    public FormatUpgrades and(FormatUpgrades others) {
        return others.equals(NONE)
                ? this
                : new FormatUpgrades(
                        others.secondIndex > 0 ? others.secondIndex : secondIndex,
                        others.thirdIndex > 0 ? others.thirdIndex : thirdIndex,
                        others.fourthIndex > 0 ? others.fourthIndex : fourthIndex,
                        others.fifthIndex > 0 ? others.fifthIndex : fifthIndex,
                        others.sixthIndex > 0 ? others.sixthIndex : sixthIndex);
    }

    /** Returns the format upgrades that remain after the log is truncated from {@code index} on. */
    public FormatUpgrades before(long index) {
        return new FormatUpgrades(
                secondIndex < index ? secondIndex : 0,
                thirdIndex < index ? thirdIndex : 0,
                fourthIndex < index ? fourthIndex : 0,
                fifthIndex < index ? fifthIndex : 0,
                sixthIndex < index ? sixthIndex : 0);
    }
}
