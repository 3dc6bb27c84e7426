package io.tenure.generated.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.Changes;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import io.tenure.client.logic.value.PositionToken;
import io.tenure.generated.Call;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Scans;
import io.tenure.reference.random.Arguments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** One watch of the SDK. It is read only while changes are due, because an empty result takes a second. */
public final class SdkWatch implements Run.Watcher {
    public static final List<Call> ALL = List.of(
            new Call("sdk watch", 3, run -> start(run, false)),
            new Call("sdk listAndWatch", 1, run -> start(run, true)));

    private static final int WATCHES_MAX = 3;

    private final Run run;
    private final KeySpan span;
    private final TenureClient client;
    private final KeyRange range;
    /** How often a watch draws depends on the timing, which must not change the arguments of calls. */
    private final RandomGenerator random;

    private Watch watch;
    private long seen;

    private SdkWatch(Run run, KeySpan span) {
        this.run = run;
        this.span = span;
        client = run.sdk();
        random = new SplittableRandom(run.draw().random().nextLong());
        range = new Typed(run.draw()).of(span);
        seen = run.present();
    }

    /** Returns the writes and deletions that a watch reports. */
    public static List<KeyState> changes(Run run, KeySpan span, long after, long upTo) {
        return run.model().history(span, after, upTo).stream()
                .filter(change -> change.getKind() != PastChange.Kind.TTL_CHANGED)
                .map(Scans::asWatched)
                .toList();
    }

    static WatchPosition position(long revision) {
        return WatchPosition.parse(PositionToken.of(revision, 0));
    }

    /** Starts a watch that misses some writes. After a purge, the result checks that it lists the differences. */
    public static Runnable fallBehind(Run run) {
        KeySpan span = Scans.prefix(Arguments.text(run.draw().prefix()));
        SdkWatch watch = new SdkWatch(run, span).open(true, 0);
        Form.say(run, "sdk listAndWatch", span);
        Map<ByteString, Long> known = revisions(run, span, run.present());
        IntStream.range(0, 2).forEach(_ -> SdkTransactions.fill(run));
        long written = run.newest();
        return () -> {
            while (!watch.watch.position().hasReached(position(written))) {
                Changes batch = watch.next();
                assertThat(batch.startsOver())
                        .as("a watch that remembers its keys starts over")
                        .isFalse();
                for (KeyEntry entry : batch.entries()) {
                    Long revision = entry.isDeleted() ? null : entry.revision();
                    ByteString key = ByteString.copyFrom(entry.keyBytes());
                    assertThat(known.get(key)).as("%s is a difference", entry).isNotEqualTo(revision);
                    known.compute(key, (_, _) -> revision);
                }
            }
            assertThat(known).isEqualTo(revisions(run, span, written));
        };
    }

    private static Map<ByteString, Long> revisions(Run run, KeySpan span, long revision) {
        Map<ByteString, Long> revisions = new HashMap<>();
        Scans.all(run.model(), span, revision)
                .forEach(key -> revisions.put(key.getKey(), key.getVersion().getRevision()));
        return revisions;
    }

    private static void start(Run run, boolean lists) {
        KeySpan span = run.draw().span();
        long after = run.draw().oneIn(3) ? run.present() : Math.min(run.draw().revision(), run.present());
        String name = lists ? "sdk listAndWatch" : "sdk watch";
        Form.say(run, name, span, lists ? "-" : after);
        Grounds.ofSpan(run, span).judge(run, name, () -> new SdkWatch(run, span).open(lists, after), watcher -> {
            List<SdkWatch> open = run.watchers(SdkWatch.class);
            if (open.size() == WATCHES_MAX) {
                run.watchers().remove(open.getFirst());
            }
            run.watchers().add(watcher);
        });
    }

    private SdkWatch open(boolean lists, long after) {
        if (lists) {
            watch = client.listAndWatch(range);
            requireListing(next(), false);
        } else if (after == run.present()
                || changes(run, span, after, run.present()).isEmpty()) {
            watch = client.watch(range);
        } else {
            watch = client.watch(range, position(after));
            seen = after;
            catchUp(run.present());
        }
        return this;
    }

    private Changes next() {
        return new Form(run, "", random.nextBoolean()).call(_ -> watch.next(), _ -> watch.nextAsync());
    }

    private void requireListing(Changes first, boolean startsOver) {
        assertThat(List.of(first.isResync(), first.startsOver())).isEqualTo(List.of(true, startsOver));
        List<KeyEntry> found = new ArrayList<>(first.entries());
        for (Changes last = first; !last.isComplete(); found.addAll(last.entries())) {
            last = next();
        }
        compare(found, Scans.all(run.model(), span, run.present()));
        seen = run.present();
    }

    @Override
    public void catchUp(long revision) {
        List<KeyState> due = changes(run, span, seen, revision);
        if (due.isEmpty()) {
            return;
        }
        Changes batch = next();
        if (seen < run.historyStart()
                && (batch.isResync()
                        || Grounds.ofChanges(run, span, seen, revision).isGone())) {
            requireListing(batch, true);
            return;
        }
        List<KeyEntry> found = new ArrayList<>(batch.entries());
        while (!watch.position().hasReached(position(due.getLast().getVersion().getRevision()))) {
            batch = next();
            found.addAll(batch.entries());
        }
        assertThat(batch.isResync()).isFalse();
        compare(found, due);
        seen = revision;
        if (random.nextInt(4) == 0) {
            // A position within a transaction repeats all of it.
            int entry = random.nextInt(batch.entries().size());
            seen = entry + 1 == batch.entries().size()
                    ? seen
                    : batch.entries().get(entry + 1).revision() - 1;
            watch = client.watch(
                    range, WatchPosition.parse(batch.positionAfter(entry).toString()));
        }
    }

    static void compare(List<KeyEntry> actual, List<KeyState> expected) {
        assertThat(actual.stream()
                        .map(key -> Form.describe(List.of(
                                ByteString.copyFrom(key.keyBytes()),
                                ByteString.copyFrom(key.valueBytes()),
                                key.revision(),
                                key.isDeleted(),
                                key.isExpired()))))
                .as("the changes of a watch")
                .containsExactlyElementsOf(expected.stream()
                        .map(key -> Form.describe(List.of(
                                key.getKey(),
                                key.getVersion().getValue(),
                                key.getVersion().getRevision(),
                                !key.getVersion().hasValue(),
                                key.getExpired())))
                        .toList());
    }
}
