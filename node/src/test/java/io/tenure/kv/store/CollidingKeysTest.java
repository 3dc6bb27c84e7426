package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryList;
import io.tenure.stage.Inbox;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.LineKeys;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.TableHash;
import io.tenure.storage.entry.TaggedLines;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Keys that a client has chosen for their {@link KeyHash}. */
final class CollidingKeysTest {
    private static final int KEYS = 15_000;
    private static final long P1 = 0x9E3779B185EBCA87L;
    private static final long P2 = 0xC2B2AE3D27D4EB4FL;
    private static final long P4 = 0x85EBCA77C2B2AE63L;
    private static final long P5 = 0x27D4EB2F165667C5L;
    private static final long INVERSE_OF_P1 = inverse(P1);
    private static final long INVERSE_OF_P2 = inverse(P2);

    private static long inverse(long odd) {
        return BigInteger.valueOf(odd).modInverse(BigInteger.TWO.pow(Long.SIZE)).longValue();
    }

    /** The second word of the key cancels the state that xxHash64 has after the first one. */
    private static byte[] colliding(long first) {
        long state = Long.rotateLeft((P5 + 16) ^ (Long.rotateLeft(first * P2, 31) * P1), 27) * P1 + P4;
        return key(first, Long.rotateRight(state * INVERSE_OF_P1, 31) * INVERSE_OF_P2);
    }

    private static byte[] key(long first, long second) {
        return ByteBuffer.allocate(16)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(first)
                .putLong(second)
                .array();
    }

    private static EntryList entriesOf(Operation operation, List<byte[]> keys) {
        LineEncoder encoder = new LineEncoder();
        for (byte[] key : keys) {
            byte[] keyValue = KeyValue.stamp(KeyValue.copyOf(key, 0, key.length, 0), 0, 5);
            encoder.append(List.of(new Change(operation, keyValue)), 0, 0, 1);
        }
        return encoder.finish();
    }

    private static long cpuNanosToApply(List<byte[]> keys) {
        EntryList entries = entriesOf(Operation.SET, keys);
        StateMachine store = new StateMachine(MemoryBounds.NONE);
        Applier applier = new Applier(
                store,
                () -> 0,
                new Inbox<>(2, () -> {}),
                new Inbox<>(2, () -> {}),
                new Inbox<>(2, () -> {}),
                (index, entry, leader) -> {});
        applier.apply(1, List.of(Format.birth(1)));
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        applier.apply(2, entries);
        assertThat(keys).allMatch(key -> store.find(key) != null);
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    }

    @Test
    void keysWithTheSameStoredHashCostAsMuchAsOthers() {
        List<byte[]> colliding =
                LongStream.range(0, KEYS).mapToObj(CollidingKeysTest::colliding).toList();
        assertThat(colliding.stream().map(KeyHash::of).distinct()).hasSize(1);

        long usualNanos = cpuNanosToApply(
                LongStream.range(0, KEYS).mapToObj(i -> key(i, i * P1)).toList());
        assertThat(cpuNanosToApply(colliding)).isLessThan(5 * usualNanos);
    }

    @Test
    void eachStoreHasAnotherHash() {
        assertThat(new StateMachine(MemoryBounds.NONE).hash().of(key(1, 2)))
                .isNotEqualTo(new StateMachine(MemoryBounds.NONE).hash().of(key(1, 2)));
    }

    @Test
    void everyBitAndTheLengthOfAKeyChangeTheBitsThatTheTableUses() {
        TableHash hash = TableHash.seeded(1);
        LongStream.Builder hashes = LongStream.builder();
        for (int length = 0; length <= 50; length++) {
            hashes.add(hash.of(new byte[length]));
            for (int bit = 0; bit < length * Byte.SIZE; bit++) {
                byte[] key = new byte[length];
                key[bit / Byte.SIZE] = (byte) (1 << (bit % Byte.SIZE));
                hashes.add(hash.of(key));
            }
        }
        long[] all = hashes.build().toArray();

        assertThat(LongStream.of(all).distinct().count()).isEqualTo(all.length);
        assertThat(LongStream.of(all)
                        .map(each -> each >>> Slabs.POSITION_BITS)
                        .distinct()
                        .count())
                .isGreaterThan(all.length - 5);
    }

    @Test
    void aLineHasTheHashOfItsUnescapedKey() {
        TableHash hash = TableHash.seeded(1);
        LineKeys lines = new LineKeys(hash);
        SplittableRandom random = new SplittableRandom(1);
        byte[] units = {'k', 'e', '\\', ' ', '\n', 0, (byte) 0xc3, (byte) 0xa4, (byte) 0xff};
        for (int i = 0; i < 2_000; i++) {
            byte[] key = new byte[i % 500 == 499 ? 4096 : random.nextInt(12)];
            IntStream.range(0, key.length).forEach(at -> key[at] = units[random.nextInt(units.length)]);
            for (Operation operation : List.of(Operation.SET, Operation.DEL, Operation.EXPIRE)) {
                Entry entry = entriesOf(operation, List.of(key)).get(0);
                assertThat(lines.hashOf(entry.bytes(), entry.offset(), entry.length()))
                        .isEqualTo(hash.of(key));
            }
        }
    }

    /** Administrative entries may use the reserve of a full disk. */
    @Test
    void aKeyWithTheHashOfManyKeysMakesNoAdministrativeEntry() {
        byte[] line = LineEncoder.set("k", "v", 1, 1, 1).bytes();
        Entry entry = TaggedLines.one(1, Entry.MANY_KEYS, 1, 1, line, 0, line.length);

        assertThat(entry.batch().isAdministrative(0)).isFalse();
    }
}
