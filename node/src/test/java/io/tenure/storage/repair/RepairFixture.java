package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.wal.JournalFixture;
import java.util.List;

/** What the tests of repairs share. */
final class RepairFixture {
    static final LostMetadata LOST = new LostMetadata(77, HardState.forgotten(3000), true, 0);

    private RepairFixture() {}

    /** Begins a repair; what this node has to forget first it forgets, as a majority would go on without that. */
    static Repair repair(Disk disk) {
        Repair repair = Repair.open(disk, JournalFixture.FOLDER, JournalFixture.IDENTITY, LOST);
        while (!repair.needs().isEmpty() && repair.needs().get(0) instanceof MissingData.Majority) {
            repair.forget();
        }
        return repair;
    }

    /** Entries {@code first} to {@code last} as a peer sends them whose log these are. */
    static RepairMessage.Entries ofPeer(List<Entry> log, long first, long last) {
        long previousTerm =
                first == 1 ? EntryId.NONE.term() : log.get((int) first - 2).term();
        return new RepairMessage.Entries(first, previousTerm, log.subList((int) first - 1, (int) last));
    }
}
