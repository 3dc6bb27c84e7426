package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProposedValuesTest {
    private static final int MIB = 1 << 20;
    private static final int VALUE_BYTES = 100_000;

    private final StateMachine store = new StateMachine(new MemoryBounds(32 * MIB, 40 * MIB, 0));

    @Test
    void aProposedValueIsStoredWithTheRevisionAndExpiryTimeOfADecodedOne() {
        Change set = set(" ");
        Entry entry = encode(set, 1);
        store.proposed().offer(2, entry, set);
        assertThat(store.proposed().find(2, entry)).isSameAs(set.keyValue());
        StateMachine follower = new StateMachine();

        apply(store, Format.birth(1), entry);
        apply(follower, Format.birth(1), entry);

        assertThat(store.find("k".getBytes(UTF_8))).isEqualTo(follower.find("k".getBytes(UTF_8)));
        assertThat(store.heldBytes()).isEqualTo(follower.heldBytes());
    }

    @Test
    void aProposedValueIsIgnoredIfAnotherLeaderHasReplacedItsEntry() {
        store.proposed().offer(1, encode(set("a"), 1), set("a"));

        apply(store, encode(set("b"), 2));

        assertThat(store.get("k").charAt(0)).isEqualTo('b');
    }

    @Test
    void proposedValuesAreLimitedAndAreFreedOnceTheirIndexesAreApplied() {
        for (int index = 1; index <= 20; index++) {
            store.proposed().offer(index, encode(set("a"), 1), set("a"));
        }
        store.countMemory();
        assertThat(store.heldBytes()).isBetween(MIB - 2L * VALUE_BYTES, (long) MIB);

        store.advanceTo(20);

        assertThat(store.proposed().heldBytes()).isZero();
    }

    private static Change set(String letter) {
        return new Change(Operation.SET, KeyValue.stamp(KeyValue.of("k", letter.repeat(VALUE_BYTES)), 77, 900));
    }

    private static Entry encode(Change change, long term) {
        LineEncoder encoder = new LineEncoder();
        encoder.append(List.of(change), SessionTag.ofTransaction(5, true), 6, term);
        return encoder.finish().get(0);
    }

    private static void apply(StateMachine target, Entry... entries) {
        new Applier(target, () -> 0, null, null, null, null).apply(1, List.of(entries));
    }
}
