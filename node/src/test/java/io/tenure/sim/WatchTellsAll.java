package io.tenure.sim;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.WatchLogic;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A watcher receives each change of its keys once, in order, and in whole transactions. Whenever an update names an
 * index, the watcher's map equals the state at that index.
 */
final class WatchTellsAll extends Invariant {
    private final Committed committed;
    private final KeySpan span;
    private final Map<ByteString, ByteString> values = new HashMap<>();
    private long index;

    /** Checks a watcher that starts with the state at {@code index}. */
    WatchTellsAll(Committed committed, KeySpan span, long index) {
        this.committed = committed;
        this.span = span;
        this.index = index;
        values.putAll(stateAt(index));
    }

    /** Returns the index up to which the watcher has all changes. */
    long index() {
        return index;
    }

    void onTold(WatchLogic.Update told) {
        if (told.startsOver()) {
            values.clear();
        }
        for (KeyState change : told.changes()) {
            values.compute(
                    change.getKey(),
                    (key, old) ->
                            change.getVersion().hasValue() ? change.getVersion().getValue() : null);
        }
        if (told.index() == WatchLogic.UNLISTED) {
            return;
        }
        require(
                told.index() >= index && told.index() <= committed.lastIndex(),
                "told up to {} after {}; committed is {}",
                told.index(),
                index,
                committed.lastIndex());
        if (told.isResync()) {
            require(values.equals(stateAt(told.index())), "{} is not the state at {}", values, told.index());
        } else {
            List<KeyState> expected = committed.model().changes(span, index, told.index());
            require(
                    matches(told.changes(), expected),
                    "from {} to {} it was told {}, not {}",
                    index,
                    told.index(),
                    told.changes(),
                    expected);
        }
        index = told.index();
    }

    /** A node that has lost power may report an expiry as a plain deletion, but no node may do the opposite. */
    private static boolean matches(List<KeyState> told, List<KeyState> expected) {
        return told.size() == expected.size()
                && IntStream.range(0, told.size())
                        .allMatch(i -> told.get(i).equals(expected.get(i))
                                || told.get(i)
                                        .equals(expected.get(i).toBuilder()
                                                .clearExpired()
                                                .build()));
    }

    private Map<ByteString, ByteString> stateAt(long at) {
        return committed.model().scan(span, at).stream()
                .collect(Collectors.toMap(
                        KeyState::getKey, key -> key.getVersion().getValue()));
    }
}
