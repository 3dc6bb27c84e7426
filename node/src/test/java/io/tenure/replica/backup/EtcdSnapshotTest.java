package io.tenure.replica.backup;

import static io.tenure.replica.backup.EtcdSnapshotTarget.SETTINGS;
import static io.tenure.replica.backup.EtcdSnapshotTarget.load;
import static io.tenure.replica.backup.EtcdSnapshotTarget.sample;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.StoredUser;
import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.storage.entry.KeyValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EtcdSnapshotTest {
    private static String describe(StateMachine store, String key) {
        byte[] record = store.find(key.getBytes(UTF_8));
        return "%d bytes, created %d, revision %d, version %d, has lease: %s"
                .formatted(
                        KeyValue.valueLength(record),
                        KeyValue.createRevision(record),
                        KeyValue.revision(record),
                        KeyValue.version(record),
                        KeyValue.lease(record) != 0);
    }

    @Test
    void theCurrentKeysKeepTheirNumbersAndLeases() {
        SavedState state = load(sample(), MemoryBounds.NONE, SETTINGS).state();

        assertThat(state.last().index()).isEqualTo(10);
        assertThat(state.store().keyCount()).isEqualTo(4);
        assertThat(state.store().leaseCount()).isOne();
        assertThat(describe(state.store(), "twice"))
                .isEqualTo("6 bytes, created 2, revision 3, version 2, has lease: false");
        assertThat(describe(state.store(), "again"))
                .isEqualTo("3 bytes, created 6, revision 6, version 1, has lease: false");
        assertThat(describe(state.store(), "large")).startsWith("9000 bytes");
        assertThat(describe(state.store(), "held")).endsWith("has lease: true");
    }

    @Test
    void usersBecomeCommandsThatGrantNoMoreThanEtcdDid() {
        assertThat(load(sample(), MemoryBounds.NONE, SETTINGS).users().commands())
                .containsExactly(
                        "# app may also write the single key one. Tenure has only rights to prefixes, so add one with --write if it needs that.",
                        "kv user add app --write=app/ --read='it'\\''s/'",
                        "kv user add ops --admin",
                        "kv user token add root");
    }

    @Test
    void aUserWhoseNameTenureRefusesBecomesAComment() {
        List<StoredUser> users = Stream.of("Jane\nreboot", "monitor")
                .map(name -> StoredUser.newBuilder()
                        .setName(ByteString.copyFromUtf8(name))
                        .addRoles(ByteString.copyFromUtf8("root"))
                        .build())
                .toList();

        assertThat(new EtcdUsers(users, List.of()).commands())
                .hasSize(2)
                .allMatch(line -> line.matches("# .*: kv user add NAME --admin"))
                .anyMatch(line -> line.contains("lowercase"))
                .anyMatch(line -> line.contains("monitor is reserved"));
    }

    @Test
    void aDamagedOrShortFileIsRefused() {
        byte[] changed = sample();
        changed[changed.length / 2]++;

        assertThatThrownBy(() -> load(changed, MemoryBounds.NONE, SETTINGS))
                .hasMessageContaining("does not match its checksum");
        for (int length : new int[] {20, 512, 4096, 8192, 12_288, 20_001}) {
            assertThatThrownBy(() -> load(Arrays.copyOf(sample(), length), MemoryBounds.NONE, SETTINGS))
                    .hasMessageStartingWith("db is damaged or incomplete");
        }
    }

    @Test
    void dataThatANodeCouldNotHoldAreRefusedWithTheirRemedy() {
        Settings small = Settings.parse("new.yaml", EtcdSnapshotTarget.YAML + "limits: {valueBytesMax: 4 KiB}");

        assertThatThrownBy(() -> load(sample(), MemoryBounds.NONE, small))
                .hasMessage(
                        "the key large has a value of 9000 bytes, and the limit is 4096. Raise limits.valueBytesMax in the settings of all nodes");
        assertThatThrownBy(() -> load(sample(), new MemoryBounds(9_000, Long.MAX_VALUE, 0), SETTINGS))
                .hasMessageContaining("larger heap");
    }

    @Test
    void aValueMayBeAsLargeAsItsLimit() {
        Settings exact = Settings.parse("new.yaml", EtcdSnapshotTarget.YAML + "limits: {valueBytesMax: 9000 B}");

        assertThat(describe(load(sample(), MemoryBounds.NONE, exact).state().store(), "large"))
                .startsWith("9000 bytes");
    }

    @Test
    void anyDamageIsRefusedOrRestored() {
        byte[] sample = sample();
        int[] used = IntStream.range(0, sample.length - 32)
                .filter(at -> at % 4096 < 100 || (sample[at] != 0 && sample[at] != 'x'))
                .toArray();
        Random random = new Random(1);
        int restored = 0;
        for (int i = 0; i < 1_500; i++) {
            ByteBuffer changes = ByteBuffer.allocate(6);
            while (changes.hasRemaining()) {
                changes.putChar((char) used[random.nextInt(used.length)])
                        .put((byte) random.nextInt(1 << random.nextInt(9)));
            }
            restored += EtcdSnapshotTarget.isRestored(changes.array()) ? 1 : 0;
        }
        assertThat(restored).isBetween(100, 1_400);
    }
}
