package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.raft.Entry;
import io.tenure.stage.Inbox;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import java.util.List;

/** A store with a ring of versions, to which a test applies log lines. */
final class LoggedStore {
    final StateMachine store;
    private final Applier applier;

    LoggedStore(long versionBytesMax) {
        store = new StateMachine(MemoryBounds.NONE.withVersionBytesMax(versionBytesMax));
        applier = new Applier(store, () -> 0, unused(), unused(), unused(), (firstIndex, entries, leader) -> {});
    }

    /** Applies the upgrades to all formats, which take five indexes. */
    LoggedStore upgraded() {
        return apply("FORMAT 2", "FORMAT 3", "FORMAT 4", "FORMAT 5", "FORMAT 6");
    }

    /** Applies the first entry of a new log. */
    LoggedStore born() {
        applier.apply(1, List.of(Format.birth(0)));
        return this;
    }

    LoggedStore apply(Entry entry) {
        applier.apply(store.appliedIndex() + 1, List.of(entry));
        return this;
    }

    /** Applies each line, which lacks its term, at the next index. */
    LoggedStore apply(String... lines) {
        LineParser parser = new LineParser();
        for (String line : lines) {
            byte[] bytes = (line + " 0\n").getBytes(UTF_8);
            parser.parse(bytes, 0, bytes.length);
            applier.apply(store.appliedIndex() + 1, List.of(parser.entry(1, store.appliedIndex() + 1)));
        }
        return this;
    }

    String describe(String key) {
        return describe(store.find(key.getBytes(UTF_8)));
    }

    static String describe(byte[] record) {
        return record == null
                ? "absent"
                : "%s=%s created %d revision %d version %d lease %d"
                        .formatted(
                                KeyValue.key(record),
                                KeyValue.value(record),
                                KeyValue.createRevision(record),
                                KeyValue.revision(record),
                                KeyValue.version(record),
                                KeyValue.lease(record));
    }

    private static <T> Inbox<T> unused() {
        return new Inbox<>(2, () -> {});
    }
}
