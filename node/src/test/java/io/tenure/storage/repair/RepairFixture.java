package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.wal.JournalFixture;
import java.util.List;

final class RepairFixture {
    static final LostMetadata LOST = new LostMetadata(77, HardState.forgotten(3000), true, 0);

    private RepairFixture() {}

    /** Opens a repair, and discards any lost state as if a majority had shown that it is intact. */
    static Repair repair(Disk disk) {
        Repair repair = Repair.open(disk, JournalFixture.FOLDER, JournalFixture.IDENTITY, LOST);
        while (!repair.needs().isEmpty() && repair.needs().get(0) instanceof MissingData.Majority) {
            repair.forget();
        }
        return repair;
    }

    /** Returns the entries {@code first} to {@code last} as a peer with this log would send them. */
    static RepairMessage.Entries ofPeer(List<Entry> log, long first, long last) {
        long previousTerm =
                first == 1 ? EntryId.NONE.term() : log.get((int) first - 2).term();
        return new RepairMessage.Entries(first, previousTerm, log.subList((int) first - 1, (int) last));
    }
}
