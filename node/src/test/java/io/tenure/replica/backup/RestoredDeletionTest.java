package io.tenure.replica.backup;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.protocol.HiddenKeys;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A backup that was taken between two parts of a range's deletion. */
@Timeout(60)
final class RestoredDeletionTest {
    private final StateLoader loader = new StateLoader(MemoryBounds.NONE);

    @TempDir
    private Path directory;

    private long set(ByteString key, byte[] value) {
        byte[] keyValue =
                KeyValue.copyOf(key.concat(ByteString.copyFrom(value)).toByteArray(), 0, key.size(), value.length);
        LineEncoder encoder = new LineEncoder();
        encoder.append(List.of(new Change(Operation.SET, keyValue)), SessionTag.LEADER, 1, 1);
        loader.apply(loader.last().index() + 1, encoder.finish().get(0));
        return loader.last().index();
    }

    @BeforeEach
    void interruptADeletion() {
        for (int format = 2; format <= Format.LATEST; format++) {
            loader.apply(loader.last().index() + 1, LineEncoder.formatUpgrade(format, 1));
        }
        set(copyFromUtf8("a1"), new byte[0]);
        long last = set(copyFromUtf8("b"), new byte[0]);
        KeyInterval range = new KeyInterval(new byte[] {'a'}, new byte[] {'b'});
        set(HiddenKeys.DELETION, new DeletionRecord(last + 1, 77, 1, 5, range, range).value());
    }

    private List<String> keysAfterRestore() throws IOException {
        Settings settings =
                Settings.parse("new.yaml", ClusterWithPorts.yaml(0, "new", directory, FreePorts.find(2), ""));
        SavedState state =
                new SavedState(loader.store, loader.last(), loader.last().index(), 0, false);
        new Restore(new FileDisk(), settings, Clock.systemUTC(), true)
                .run(Instant.now(), () -> state, new SplittableRandom(1));
        try (TenureNode node = TenureNode.start(settings);
                TenureClient client = TenureClient.connect(
                        ClientOptions.of("127.0.0.1:" + node.clientPort()).withTimeout(Await.TIMEOUT))) {
            return client.scanAll(Scan.of(KeyRange.all())).map(KeyEntry::key).toList();
        }
    }

    @Test
    void theRestoredClusterFinishesIt() throws IOException {
        assertThat(keysAfterRestore()).containsExactly("b");
    }

    @Test
    void aKeyThatAnOlderVersionHasWrittenMeanwhileRemains() throws IOException {
        set(copyFromUtf8("a2"), new byte[0]);

        assertThat(keysAfterRestore()).containsExactly("a2", "b");
    }

    @Test
    void aNodeThatLoadsItHidesTheRange() {
        StateMachine store = new StateMachine();
        store.startLoad();
        store.loadHeader(new SnapshotHeader(loader.last(), 0, 0, 0, 0, 0, loader.store.cluster()));
        store.load(loader.store.find(HiddenKeys.DELETION.toByteArray()));
        store.finishLoad(loader.last().index());

        assertThat(store.isBeingDeleted(new byte[] {'a', '1'})).isTrue();
        assertThat(store.isBeingDeleted(new byte[] {'b'})).isFalse();
    }
}
