package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.entry.LineEncoder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a snapshot is due. Two must never be in progress at once. */
final class SnapshotScheduleTest {
    private static final List<Entry> ENOUGH = List.of(LineEncoder.noOp(1));

    /**
     * A finished snapshot may still wait as {@code snapshot.tmp} when a leader's snapshot is installed. A new one would
     * overwrite that file, and the log stage would adopt it half-written.
     */
    @Test
    void afterAnInstallNoSnapshotStartsUntilTheOneInProgressEnds() {
        SnapshotSchedule schedule = new SnapshotSchedule(1, 0, EntryId.NONE, 0, 0);
        EntryId inProgress = new EntryId(7, 1);
        assertThat(schedule.isDue(ENOUGH, 7, false)).isTrue();
        schedule.onStarted(inProgress);
        schedule.onInstalled(new EntryId(20, 2), 1);
        schedule.onWanted(25);
        assertThat(schedule.isDue(ENOUGH, 25, false)).isFalse();
        schedule.onWritten(new EntryId(6, 1), 100);
        assertThat(schedule.isDue(ENOUGH, 26, false))
                .as("another one was written")
                .isFalse();
        schedule.onWritten(inProgress, 0);
        assertThat(schedule.isDue(ENOUGH, 27, false)).isTrue();
    }

    @Test
    void afterAHeadStartASnapshotMustGrowTwiceAsFastAsTheLog() {
        int entryBytes = ENOUGH.get(0).length();
        SnapshotSchedule schedule = new SnapshotSchedule(8L * entryBytes, 0, EntryId.NONE, 0, 1 << 20);
        schedule.onStarted(new EntryId(7, 1));
        schedule.isDue(ENOUGH, 8, false);
        assertThat(schedule.isBehind(0)).isFalse();
        for (long index = 9; index <= 12; index++) {
            schedule.isDue(ENOUGH, index, false);
        }
        assertThat(schedule.isBehind(5L * entryBytes)).isTrue();
        assertThat(schedule.isBehind(6L * entryBytes)).isFalse();
    }

    @Test
    void anExistingSnapshotIsReusedForAPeer() {
        SnapshotSchedule schedule = new SnapshotSchedule(1 << 20, 0, new EntryId(10, 1), 0, 0);
        schedule.onWanted(10);
        assertThat(schedule.isWanted(12)).as("found at the start").isFalse();
        schedule.onInstalled(new EntryId(30, 2), 1);
        schedule.onWanted(30);
        assertThat(schedule.isWanted(35)).as("installed").isFalse();
        schedule.onWanted(31);
        assertThat(schedule.isWanted(35)).isTrue();
        schedule.onStarted(new EntryId(35, 2));
        schedule.onWritten(new EntryId(35, 2), 100);
        schedule.onWanted(35);
        assertThat(schedule.isWanted(40)).as("written").isFalse();
    }

    /** The disk may be too small for a snapshot, and a follower's repeated requests must not keep filling it. */
    @Test
    void anAbandonedSnapshotIsNotRetriedAtOnceForAFollower() {
        SnapshotSchedule schedule = new SnapshotSchedule(1 << 20, 0, EntryId.NONE, 0, 0);
        schedule.onWantedByFollower(10);
        assertThat(schedule.isWanted(10)).isTrue();
        schedule.onStarted(new EntryId(10, 1));
        schedule.onWritten(new EntryId(10, 1), 0);
        schedule.onWantedByFollower(10);
        assertThat(schedule.isWanted(10)).isFalse();
        schedule.onStarted(new EntryId(20, 1));
        schedule.onWritten(new EntryId(20, 1), 100);
        schedule.onWantedByFollower(30);
        assertThat(schedule.isWanted(30)).isTrue();
    }

    /** All members have the same log, so without a delay they would all write snapshots at the same time. */
    @Test
    void theSnapshotsOfMembersAreStaggered() {
        List<Entry> entry = List.of(LineEncoder.noOp(1));
        int bytes = entry.get(0).length();
        List<SnapshotSchedule> members = new ArrayList<>();
        for (int position = 0; position < 3; position++) {
            double share = SnapshotSchedule.delayFraction(position, 3);
            members.add(new SnapshotSchedule(60L * bytes, share, EntryId.NONE, 0, 0));
        }
        List<List<Long>> due = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (long index = 1; index <= 250; index++) {
            EntryId last = new EntryId(index, 1);
            if (index == 200) {
                members.get(0).onInstalled(last, 1);
            }
            for (int position = 0; position < 3; position++) {
                SnapshotSchedule member = members.get(position);
                if (member.isDue(entry, index, false)) {
                    due.get(position).add(index);
                    member.onStarted(last);
                    member.onWritten(last, 1);
                }
            }
        }
        assertThat(due.get(0)).as("until another one's is installed, at 200").containsExactly(70L, 130L, 190L);
        assertThat(due.get(1)).containsExactly(90L, 150L, 210L);
        assertThat(due.get(2)).containsExactly(110L, 170L, 230L);
        for (long index = 251; !members.get(0).isDue(entry, index, false); index++) {
            assertThat(index).isLessThan(269);
        }
    }

    @Test
    void snapshotsStayStaggeredAfterARestart() {
        List<Entry> entry = List.of(LineEncoder.noOp(1));
        int bytes = entry.get(0).length();
        assertThat(new SnapshotSchedule(60L * bytes, 0.5, EntryId.NONE, 0, 88L * bytes).isDue(entry, 89, false))
                .as("the first")
                .isFalse();
        assertThat(new SnapshotSchedule(60L * bytes, 0.5, EntryId.NONE, 0, 89L * bytes).isDue(entry, 90, false))
                .as("the first")
                .isTrue();
        assertThat(new SnapshotSchedule(60L * bytes, 0.5, new EntryId(20, 1), 0, 59L * bytes).isDue(entry, 80, false))
                .as("a later one")
                .isTrue();
    }

    @Test
    void theLogGrowsByAtLeastTheLastSnapshotsSizeBetweenSnapshots() {
        long bytes = 3L * ENOUGH.get(0).length();
        assertThat(entriesUntilDue(new SnapshotSchedule(1, 0, new EntryId(20, 1), bytes, 0), false))
                .isEqualTo(3);
        SnapshotSchedule wiped = new SnapshotSchedule(1, 0, EntryId.NONE, 0, 0);
        wiped.onInstalled(new EntryId(20, 1), bytes);
        assertThat(entriesUntilDue(wiped, false)).isEqualTo(3);
    }

    @Test
    void aCostlySnapshotIsDelayedByAtMostOneInterval() {
        SnapshotSchedule schedule = new SnapshotSchedule(3L * ENOUGH.get(0).length(), 0, EntryId.NONE, 0, 0);
        assertThat(entriesUntilDue(schedule, true)).isEqualTo(6);
    }

    private static int entriesUntilDue(SnapshotSchedule schedule, boolean isCostly) {
        int count = 1;
        while (count < 100 && !schedule.isDue(ENOUGH, 20L + count, isCostly)) {
            count++;
        }
        return count;
    }

    @Test
    void onlyALogOfLargeEntriesGrowsBeyondTheInterval() {
        assertThat(mibUntilDue(100)).isEqualTo(128);
        assertThat(mibUntilDue(4 << 10)).isBetween(355L, 365L);
        assertThat(mibUntilDue(100 << 10)).isEqualTo(383);
    }

    private static long mibUntilDue(int valueBytes) {
        SnapshotSchedule schedule = new SnapshotSchedule(128 << 20, 0, EntryId.NONE, 0, 0);
        schedule.allowExtraLog(snapshotBytes -> 256 << 20);
        List<Entry> entry = List.of(LineEncoder.set("key", "v".repeat(valueBytes), 1, 1, 1));
        long index = 1;
        while (!schedule.isDue(entry, index, false)) {
            index++;
        }
        return (index * entry.get(0).length()) >> 20;
    }
}
