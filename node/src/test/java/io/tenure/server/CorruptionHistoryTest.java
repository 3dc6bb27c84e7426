package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.Snapshots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node gives up when the same location stays corrupt after repairs, but keeps repairing as long as it makes progress.
 */
class CorruptionHistoryTest {
    private static final SnapshotVisitor NOBODY = new SnapshotVisitor() {
        @Override
        public void begin(SnapshotHeader header) {}

        @Override
        public void session(SessionRecord session) {}

        @Override
        public void value(byte[] keyValue) {}
    };

    @TempDir
    private Path folder;

    private final CorruptionHistory record = new CorruptionHistory();

    @Test
    void repeatedCorruptionOfOneLocationStopsTheRepairs() throws IOException {
        CorruptionException damage = corruptionIn("a");
        for (int i = 0; i < 3; i++) {
            record.add(damage, false);
        }
        assertThatThrownBy(() -> record.add(damage, false))
                .isInstanceOf(StorageException.class)
                .isNotInstanceOf(CorruptionException.class)
                .hasMessageContaining(damage.location())
                .hasMessageContaining("after 3 repairs in a row");
    }

    @Test
    void repairsContinueIfTheLocationChangesOrAScrubSucceeds() throws IOException {
        CorruptionException one = corruptionIn("a");
        CorruptionException other = corruptionIn("b");
        assertThatCode(() -> {
                    for (int i = 0; i < 10; i++) {
                        record.add(one, false);
                        record.add(other, false);
                    }
                    for (int i = 0; i < 10; i++) {
                        record.add(one, true);
                    }
                })
                .doesNotThrowAnyException();
    }

    /** Returns the exception that a node gets when it loads a corrupt snapshot. */
    private CorruptionException corruptionIn(String node) throws IOException {
        Path snapshot = Files.createDirectories(folder.resolve(node)).resolve("snapshot.txt");
        Files.writeString(snapshot, "corrupt\n");
        try {
            Snapshots.readInstalled(new FileDisk(), folder.resolve(node).toString(), NOBODY);
            throw new AssertionError("a corrupt snapshot was read");
        } catch (CorruptionException e) {
            return e;
        }
    }
}
