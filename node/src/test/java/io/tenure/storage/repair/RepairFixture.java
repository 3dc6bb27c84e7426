package io.tenure.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

final class RepairFixture {
    static final LostMetadata LOST = new LostMetadata(77, HardState.forgotten(3000), true, true, 0, false);

    private RepairFixture() {}

    /** Opens a repair, and discards any lost state as if a majority had shown that it is intact. */
    static Repair repair(Disk disk) {
        Repair repair = Repair.open(disk, JournalFixture.DIRECTORY, JournalFixture.IDENTITY, LOST);
        while (!repair.needs().isEmpty() && repair.needs().get(0) instanceof MissingData.Majority) {
            repair.discardLostState();
        }
        return repair;
    }

    /** Returns the entries {@code first} to {@code last} as a peer with this log would send them. */
    static RepairMessage.Entries ofPeer(List<Entry> log, long first, long last) {
        long previousTerm =
                first == 1 ? EntryId.NONE.term() : log.get((int) first - 2).term();
        return new RepairMessage.Entries(first, previousTerm, log.subList((int) first - 1, (int) last));
    }

    /** Repairs the log from a peer, whose responses end with the entry after the missing range. */
    static void repairFrom(Disk disk, List<Entry> peerLog, long peerCommitIndex) {
        repairFrom(
                disk,
                need -> ofPeer(peerLog, need.firstIndex(), Math.min(peerLog.size(), need.lastIndex() + 1)),
                peerCommitIndex);
    }

    static void repairFrom(Disk disk, Function<MissingData.Entries, RepairMessage.Entries> peer, long peerCommitIndex) {
        try (Repair repair = repair(disk)) {
            for (int round = 0; !repair.isDone(); round++) {
                assertThat(round).as("%s %s", repair.needs(), repair.problems()).isLessThan(10);
                repair.offer(peer.apply((MissingData.Entries) repair.needs().get(0)), peerCommitIndex);
            }
        }
    }

    /** Crashes a node's start on a corrupt disk before each disk call, starts the node again, and checks the result. */
    static void crashAtEveryCall(
            CrashDisk corrupt,
            int seeds,
            long lastIndexMin,
            Consumer<Disk> repair,
            BiConsumer<CrashDisk, String> check) {
        CrashDisk whole = corrupt.afterCrash(Unsynced.SURVIVES, new Random(1));
        assertThat(start(whole, lastIndexMin, repair)).as("needs a repair").isTrue();
        check.accept(whole, "no crash");
        assertThat(whole.calls).isGreaterThan(30);
        for (int call = 1; call <= whole.calls; call++) {
            for (int seed = 0; seed < seeds; seed++) {
                Random random = new Random(call * 1_000_003L + seed);
                CrashDisk left = corrupt.afterCrash(Unsynced.SURVIVES, random);
                left.crashAt = call;
                try {
                    start(left, lastIndexMin, repair);
                } catch (CrashDisk.Crash e) {
                    assertThat(left.calls).isEqualTo(call);
                }
                left = left.afterCrash(seed % 2 == 0 ? Unsynced.VANISHES : Unsynced.SURVIVES_IN_PART, random);
                start(left, lastIndexMin, repair);
                check.accept(left, "call " + call + ", seed " + seed);
            }
        }
    }

    /** Like a starting node, repairs the directory only if the journal does not open. Returns whether it had to. */
    private static boolean start(Disk disk, long lastIndexMin, Consumer<Disk> repair) {
        try (Journal journal = JournalFixture.open(disk)) {
            assertThat(journal.lastIndex()).isGreaterThanOrEqualTo(lastIndexMin);
            return false;
        } catch (CorruptionException e) {
            assertThat(e.getMessage()).contains("Corrupt data");
        }
        repair.accept(disk);
        return true;
    }

    /** Compares only the text, because a power failure or a repair may lose request IDs. */
    static void assertLines(Disk disk, List<Entry> expected, String where) {
        try (Journal journal = JournalFixture.open(disk)) {
            assertThat(JournalFixture.lines(JournalFixture.readAll(journal)))
                    .as(where)
                    .isEqualTo(JournalFixture.lines(expected));
        }
    }
}
