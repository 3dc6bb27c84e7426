package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.stage.Inbox;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Revisions and expiry times, which must be the same on every node however it got its data. */
final class AppliedStateTest {
    private final StateMachine store = new StateMachine();
    private final Applier applier = new Applier(
            store,
            () -> 0,
            new Inbox<>(2, () -> {}),
            new Inbox<>(2, () -> {}),
            new Inbox<>(2, () -> {}),
            (firstIndex, entries, leader) -> {});

    @Test
    void aNewTtlKeepsTheRevision() {
        apply("FORMAT 2 0", "SET k v 0", "EXPIRE k 900 0");

        assertThat(KeyValue.deadlineMillis(find("k"))).isEqualTo(900);
        assertThat(KeyValue.revision(find("k"))).isEqualTo(2);
    }

    /**
     * An old snapshot stores no revisions, so a node that replays the log must not assign more exact revisions than a
     * node that loads the snapshot.
     */
    @Test
    void keysFromBeforeTheFormatUpgradeHaveItsIndexAsTheirRevision() {
        apply("SET a v 0", "SET b v 0", "FORMAT 2 0", "SET c v 0");

        assertThat(KeyValue.revision(find("a"))).isEqualTo(3);
        assertThat(KeyValue.revision(find("b"))).isEqualTo(3);
        assertThat(KeyValue.revision(find("c"))).isEqualTo(4);
    }

    @Test
    void keysFromASnapshotExpire() {
        store.startLoad();
        store.load(KeyValue.stamp(KeyValue.of("k", "v"), 1, 900));
        store.finishLoad(1);

        assertThat(store.deadlines().firstMillis()).isEqualTo(900);
    }

    private void apply(String... lines) {
        LineParser parser = new LineParser();
        for (int i = 0; i < lines.length; i++) {
            byte[] bytes = (lines[i] + "\n").getBytes(UTF_8);
            parser.parse(bytes, 0, bytes.length);
            applier.apply(i + 1, List.of(parser.entry(1, i + 1)));
        }
    }

    private byte[] find(String key) {
        return store.find(key.getBytes(UTF_8));
    }
}
