package io.tenure.replica.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.MemoryDisk;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * A database of etcd with any damage is either refused with a reason, or restored. Each three bytes of the input are a
 * position in the sample and its new byte, because random bytes would never have a valid first page.
 */
public final class EtcdSnapshotTarget {
    static final String YAML = """
            nodeId: 0
            clusterId: tenure
            dataDir: data
            members: [{id: 0, peer: '127.0.0.1:7100', client: '127.0.0.1:7200'}]
            """;
    static final Settings SETTINGS = Settings.parse("new.yaml", YAML);

    private static final byte[] SAMPLE = readSample();

    private EtcdSnapshotTarget() {}

    private static byte[] readSample() {
        try (InputStream in = EtcdSnapshotTarget.class.getResourceAsStream("/etcd/snapshot.db")) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns what {@code etcdctl snapshot save} has written after the commands in {@code etcd/README.md}. */
    public static byte[] sample() {
        return SAMPLE.clone();
    }

    static EtcdSnapshot.Contents load(byte[] file, MemoryBounds memory, Settings settings) {
        MemoryDisk disk = new MemoryDisk();
        try (DiskFile db = disk.open("db")) {
            db.write(0, ByteBuffer.wrap(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new EtcdSnapshot(disk, "db").load(memory, settings.limits(), (step, share) -> {});
    }

    public static void run(byte[] input) {
        isRestored(input);
    }

    static boolean isRestored(byte[] input) {
        byte[] database = Arrays.copyOf(SAMPLE, SAMPLE.length - 32);
        for (ByteBuffer changes = ByteBuffer.wrap(input); changes.remaining() >= 3; ) {
            database[changes.getChar() % database.length] = changes.get();
        }
        EtcdSnapshot.Contents contents;
        try {
            contents = load(database, MemoryBounds.NONE, SETTINGS);
        } catch (StorageException refused) {
            assertThat(refused).hasMessageMatching("(db is|the key) .*");
            return false;
        }
        assertThat(contents.users().commands()).allMatch(line -> line.matches("(kv user|#) \\P{C}*"));
        Restore restore = new Restore(new MemoryDisk(), SETTINGS, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), false);
        assertThat(restore.run(Instant.EPOCH, contents::state, new SplittableRandom(1))
                        .baseIndex())
                .isGreaterThan(contents.state().last().index());
        return true;
    }
}
