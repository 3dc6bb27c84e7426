package io.tenure.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.Applier;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.ApplyBatch;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Member;
import io.tenure.stage.Inbox;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The members and the users, from their log entries through the store into a snapshot and back. */
final class ClusterHeaderTest {
    private static final Configuration MEMBERS = new Configuration(
            -7,
            4,
            List.of(0, 1),
            List.of(
                    new Member(0, Member.Role.OUTGOING, "[::1]:7100", "db0:7200", "eu", 5, 0, true),
                    new Member(3, Member.Role.INCOMING, "db3:7100", "db3:7200", "", 0, -1, false)));

    @TempDir
    Path directory;

    @Test
    void aSnapshotKeepsTheMembersAndTheLatestRecordOfEachUser() throws IOException {
        List<Entry> entries = new ArrayList<>(List.of(
                Format.birth(0),
                LineEncoder.members(MEMBERS, 1),
                LineEncoder.user("zo\u00eb old", 1),
                LineEncoder.user("zo\u00eb new a\\sb", 1)));
        // These users exceed the usual size of a snapshot's first checksummed part.
        IntStream.range(0, 1000)
                .forEach(user -> entries.add(LineEncoder.user("user" + user + " " + "x".repeat(100), 1)));
        StateMachine store = new StateMachine();
        Inbox<ApplyBatch> none = new Inbox<>(2, () -> {});
        new Applier(
                        store,
                        () -> 0,
                        none,
                        new Inbox<>(2, () -> {}),
                        new Inbox<>(2, () -> {}),
                        (first, applied, leader) -> {})
                .apply(1, entries);

        assertThat(store.cluster().configuration()).isEqualTo(MEMBERS.at(new EntryId(2, 1)));
        assertThat(store.cluster().users()).hasSize(1001).containsEntry("zo\u00eb", "zo\u00eb new a\\sb");

        SnapshotHeader header =
                SampleHeaders.of(new EntryId(entries.size(), 1), 0, 0, 0).with(store.cluster());
        try (SnapshotWriter writer = new SnapshotWriter(new FileDisk(), directory.toString(), header)) {
            writer.finish();
        }
        String path = directory.resolve(SnapshotWriter.TEMPORARY).toString();
        assertThat(new SnapshotReader(new FileDisk(), path).readHeader()).isEqualTo(header);
        assertThat(new SnapshotReader(new FileDisk(), path).read(new SnapshotReader.Ignoring()))
                .isEqualTo(header);
    }
}
