package io.tenure.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.HistoryFeed;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.raft.Entry;
import io.tenure.stage.Stage;
import io.tenure.storage.entry.LineParser;
import io.tenure.testing.CollidingKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Cases that the simulator's small logs do not reach: memory limits, and nodes that must refuse watchers. */
final class WatchesTest implements Watcher {
    private final HistoryFeed feed = new HistoryFeed(2 << 20, () -> {}, () -> {});
    private final List<String> responses = new ArrayList<>();
    private long nowNanos;
    private boolean hasRoom = true;
    private boolean isCurrent = true;
    private final Watches watches = new Watches(feed, new StateMachine(), () -> nowNanos, () -> isCurrent);

    @Override
    public void onChanges(long index, WatchReply reply) {
        responses.add(reply.getCompacted() ? "compacted" : reply.getChangesCount() + " up to " + index);
    }

    @Override
    public boolean hasRoom() {
        return hasRoom;
    }

    @Override
    public void onNotCurrent() {
        responses.add("not current");
    }

    private boolean poll(long afterIndex) {
        return null
                != watches.begin(
                        new KeyInterval(new byte[] {'a'}, new byte[] {'b'}),
                        WatchRequest.newBuilder()
                                .setAfterIndex(afterIndex)
                                .setWaitMillis(1000)
                                .build(),
                        this);
    }

    @Test
    void prefixesWithEqualHashCodesAreWatchedAsFastAsOthers() {
        CollidingKeys.assertNoSlower(prefixes -> {
            IdlePolls idle = new IdlePolls();
            for (ByteString prefix : prefixes) {
                KeyInterval span = new KeyInterval(
                        prefix.toByteArray(), Spans.behind(prefix).toByteArray());
                idle.add(new Poll(0, span, WatchRequest.getDefaultInstance(), 0, this));
            }
            assertThat(prefixes)
                    .allMatch(prefix -> idle.containing(prefix.toByteArray()).size() == 1);
        });
    }

    private void pass(int seconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = watches.turn();
        }
    }

    private static List<Entry> entries(String... lines) {
        return Stream.of(lines)
                .map(line -> {
                    byte[] bytes = (line + " 1\n").getBytes(StandardCharsets.UTF_8);
                    LineParser parser = new LineParser();
                    parser.parse(bytes, 0, bytes.length);
                    return parser.entry(1, 1);
                })
                .toList();
    }

    @Test
    void aLongEntryIsParsedIncrementally() {
        poll(0);
        feed.onApplied(1, entries("SET a " + "\\xff".repeat(400_000)));
        assertThat(watches.turn()).isTrue();
        assertThat(responses).isEmpty();
        pass(0);
        assertThat(responses).containsExactly("1 up to 1");
    }

    @Test
    void aLongEntryReadFromDiskIsParsedIncrementally() {
        poll(0);
        feed.onApplied(2, List.of());
        pass(0);
        assertThat(feed.takeQuestion()).isEqualTo(1);
        feed.answer(new HistoryFeed.Entries(1, entries("SET a " + "\\xff".repeat(400_000))));
        assertThat(watches.turn()).isTrue();
        assertThat(responses).isEmpty();
        pass(0);
        assertThat(responses).containsExactly("1 up to 1");
    }

    @Test
    void onlyAnUpToDateNodeReportsProgress() {
        poll(0);
        poll(9);
        feed.onApplied(1, entries("SET b 1", "EXPIRE a 5"));
        pass(1);
        poll(2);
        isCurrent = false;
        pass(1);
        assertThat(responses).containsExactly("0 up to 2", "not current", "not current");
    }

    @Test
    void aPartitionedNodeReturnsKnownChangesButRefusesToWait() {
        poll(0);
        feed.onApplied(1, entries("SET a 1"));
        pass(0);
        isCurrent = false;
        poll(0);
        poll(1);
        assertThat(responses).containsExactly("1 up to 1", "1 up to 1", "not current");
    }

    @Test
    void aLargeTransactionIsComparedWithManyRangesIncrementally() {
        for (int i = 0; i < 1000; i++) {
            watches.begin(
                    new KeyInterval(
                            ("k" + (1000 + i)).getBytes(StandardCharsets.UTF_8), "k3".getBytes(StandardCharsets.UTF_8)),
                    WatchRequest.newBuilder().setWaitMillis(1000).build(),
                    this);
        }
        pass(0);
        feed.onApplied(1, entries("TXN" + " DEL k4".repeat(999) + " DEL k2"));
        int turns = 1;
        while (watches.turn()) {
            turns++;
        }
        assertThat(turns).isGreaterThan(5);
        assertThat(responses).hasSize(1000).containsOnly("1 up to 1");
    }

    @Test
    void aFullResponseDoesNotSplitATransaction() {
        poll(0);
        String large = "x".repeat(200_000);
        feed.onApplied(1, entries("SET a " + large, "TXN DEL a SET a1 " + large + " DEL a2"));
        pass(0);
        poll(1);
        assertThat(responses).containsExactly("1 up to 1", "3 up to 2");
    }

    /** The eviction moves the change of "a" to a position that an earlier search has seen with another key. */
    @Test
    void aChangeIsFoundAfterOlderOnesWereEvicted() {
        String large = "SET b " + "x".repeat(400_000);
        List<String> lines = List.of(large, large, large, "SET a 1", large, large, large);
        poll(0);
        for (int i = 0; i < lines.size(); i++) {
            feed.onApplied(i + 1, entries(lines.get(i)));
            pass(0);
            if (i == 2) {
                poll(0);
            }
        }
        pass(0);
        responses.clear();
        poll(3);
        pass(0);
        assertThat(responses).containsExactly("1 up to 7");
    }

    @Test
    void aWatchDoesNotSkipChangesThatAreStillBeingReadFromDisk() {
        poll(0);
        feed.onApplied(2, entries("SET b 1"));
        pass(0);
        assertThat(feed.takeQuestion()).isEqualTo(1);
        pass(1);
        assertThat(responses).doesNotContain("0 up to 2").hasSize(1);
    }

    @Test
    void evictedChangesAreReadFromDiskOnceForAllPolls() {
        poll(0);
        poll(0);
        feed.onApplied(1, entries("SET a 1", "SET b " + "x".repeat(5 << 20)));
        feed.onApplied(3, entries("SET b " + "x".repeat(3 << 20)));
        pass(0);
        assertThat(feed.takeQuestion()).isEqualTo(1);
        feed.answer(new HistoryFeed.Entries(1, entries("SET a 1")));
        pass(0);
        poll(2);
        pass(0);
        assertThat(feed.takeQuestion()).isEqualTo(3);
        feed.answer(new HistoryFeed.Entries(4, List.of()));
        pass(0);
        assertThat(responses).containsExactly("1 up to 1", "1 up to 1", "compacted");
    }

    @Test
    void aLargeValueIsSentIncrementallyAndHeldBackFromSlowWatchers() {
        IntStream.range(0, 100).forEach(i -> poll(0));
        feed.onApplied(1, entries("SET a " + "x".repeat(500_000)));
        watches.turn();
        assertThat(responses).hasSize(5);
        hasRoom = false;
        pass(0);
        assertThat(responses).hasSize(5);
        hasRoom = true;
        nowNanos = watches.wakeAtNanos();
        pass(0);
        assertThat(responses).hasSize(100).containsOnly("1 up to 1");
    }

    @Test
    void aPollEndsAsSoonAsItsLastIndexIsApplied() {
        watches.begin(
                new KeyInterval(new byte[] {'x'}, null),
                WatchRequest.newBuilder().setUntilIndex(1).setWaitMillis(1000).build(),
                this);
        feed.onApplied(1, entries("SET a 1", "SET b 1"));
        pass(0);
        assertThat(responses).containsExactly("0 up to 1");
    }

    @Test
    void pollsAreLimitedAndNoChangesAreKeptWithoutPolls() {
        assertThat(IntStream.range(0, 20_000).filter(i -> poll(0)).count()).isBetween(16_000L, 17_000L);
        pass(3);
        feed.onApplied(1, entries("SET a 1"));
        assertThat(feed.takeApplied()).isNull();
        assertThat(watches.wakeAtNanos()).isEqualTo(Stage.NEVER);
        assertThat(poll(0)).isTrue();
    }
}
