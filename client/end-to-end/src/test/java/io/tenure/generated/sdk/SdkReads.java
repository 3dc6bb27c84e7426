package io.tenure.generated.sdk;

import static io.tenure.reference.random.Arguments.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.PastPage;
import io.tenure.client.PastView;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.Versioned;
import io.tenure.generated.Call;
import io.tenure.generated.Cluster;
import io.tenure.generated.Commits;
import io.tenure.generated.Run;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.StepKind;
import io.tenure.reference.Scans;
import io.tenure.reference.User;
import io.tenure.reference.random.Arguments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The methods of the client that read the present and the past. Every node is current, so all read modes agree. */
public final class SdkReads {
    public static final List<Call> ALL = Stream.of(
                    Form.both("get", SdkReads::get),
                    Form.both("read", SdkReads::read),
                    Form.both("getBytes", SdkReads::getBytes),
                    Form.both(
                            "getAll",
                            form -> readMany(
                                    form,
                                    true,
                                    (keys, _) ->
                                            form.call(c -> c.getAll(texts(keys)), c -> c.getAllAsync(texts(keys))))),
                    Form.both(
                            "readAll",
                            form -> readMany(
                                    form,
                                    true,
                                    (keys, mode) -> form.call(
                                            c -> c.readAll(texts(keys), mode),
                                            c -> c.readAllAsync(texts(keys), mode)))),
                    Form.both(
                            "readAllBytes",
                            form -> readMany(
                                    form,
                                    false,
                                    (keys, mode) -> form.call(
                                            c -> c.readAllBytes(arrays(keys), mode),
                                            c -> c.readAllBytesAsync(arrays(keys), mode)))),
                    Form.both("scan", SdkReads::page),
                    Stream.of(
                            stream("sdk scanAll", TenureClient::scanAll),
                            stream("sdk scanLatest", TenureClient::scanLatest),
                            stream(
                                    "sdk pages",
                                    (client, scan) -> client.pages(scan).flatMap(page -> page.entries().stream())),
                            new Call("sdk pages during a write", 2, SdkReads::pagesDuringWrite),
                            new Call("sdk count", 1, SdkReads::count),
                            new Call("sdk timeToLive", 1, SdkReads::timeToLive),
                            new Call(
                                    "sdk at",
                                    5,
                                    run -> scanPast(
                                            run, run.draw().span(), run.draw().revision())),
                            new Call("sdk at one key", 2, SdkReads::readPast),
                            new Call("sdk at a time", 1, SdkReads::readAtTime),
                            new Call("sdk history", 8, SdkReads::history)))
            .flatMap(calls -> calls)
            .toList();

    /** A scan with its options. */
    private record Query(KeySpan span, boolean isReverse, boolean isKeysOnly, int limit, ReadOptions mode) {
        Query(Arguments draw, KeySpan span, int limitMin) {
            this(
                    span,
                    draw.oneIn(2),
                    draw.oneIn(4),
                    draw.random().nextInt(limitMin, Cluster.SIZES.pageKeysMax() + 1),
                    drawMode(draw));
        }

        Scan scan(Run run) {
            List<UnaryOperator<Scan>> options = new ArrayList<>(List.of(
                    scan -> scan.withLimit(limit),
                    scan -> scan.withReadOptions(mode),
                    scan -> isReverse ? scan.reversed() : scan,
                    scan -> isKeysOnly ? scan.keysOnly() : scan));
            return new Typed(run.draw()).inAnyOrder(Scan.of(new Typed(run.draw()).of(span)), options);
        }

        List<KeyState> keys(Run run, long revision) {
            List<KeyState> all = Scans.all(run.model(), span, revision).stream()
                    .map(key -> isKeysOnly
                            ? key.toBuilder()
                                    .setVersion(key.getVersion().toBuilder().setValue(ByteString.EMPTY))
                                    .build()
                            : key)
                    .toList();
            return isReverse ? all.reversed() : all;
        }

        void say(Run run, String name) {
            Form.say(run, name, span, "reversed: " + isReverse, "keys only: " + isKeysOnly, "limit: " + limit, mode);
        }
    }

    private SdkReads() {}

    /** Returns a key that is text, and mostly exists. */
    static String likelyKey(Arguments draw) {
        ByteString key = draw.presentKey();
        return key.isValidUtf8() && !draw.oneIn(3) ? key.toStringUtf8() : draw.textKey();
    }

    /** Returns the TTL that a key has left, roughly, or 0. */
    public static long leftMillis(Run run, KeyVersion key) {
        return key.getDeadlineMillis() <= 0
                ? -key.getDeadlineMillis()
                : Math.max(1, key.getDeadlineMillis() - run.nowMillis());
    }

    private static ReadOptions drawMode(Arguments draw) {
        return draw.oneIn(6)
                ? ReadOptions.notOlderThan(Duration.ofMillis(1))
                : ReadOptions.of(draw.pick(List.of(ReadMode.values())));
    }

    private static List<String> texts(List<ByteString> keys) {
        return keys.stream().map(ByteString::toStringUtf8).toList();
    }

    private static List<byte[]> arrays(List<ByteString> keys) {
        return keys.stream().map(ByteString::toByteArray).toList();
    }

    static Optional<String> valueOf(KeyVersion key) {
        return key.hasValue() ? Optional.of(key.getValue().toStringUtf8()) : Optional.empty();
    }

    static Grounds ofText(Run run, String key) {
        return Grounds.ofKeys(run, List.of(text(key)))
                .orInvalid(!run.draw().version(text(key)).getValue().isValidUtf8());
    }

    private static void get(Form form) {
        String key = likelyKey(form.draw());
        ReadMode mode = drawMode(form.draw()).mode();
        Form.say(form.run(), form.name(), text(key), mode);
        form.read(
                ofText(form.run(), key),
                c -> mode == ReadMode.LEASE ? c.get(key) : c.get(key, mode),
                c -> mode == ReadMode.LEASE ? c.getAsync(key) : c.getAsync(key, mode),
                value -> assertThat(value).isEqualTo(valueOf(form.draw().version(text(key)))));
    }

    private static void read(Form form) {
        String key = likelyKey(form.draw());
        ReadOptions mode = drawMode(form.draw());
        KeyVersion expected = form.draw().version(text(key));
        Form.say(form.run(), form.name(), text(key), mode);
        form.read(ofText(form.run(), key), c -> c.read(key, mode), c -> c.readAsync(key, mode), result -> {
            assertThat(List.of(result.value(), result.revision()))
                    .isEqualTo(List.of(valueOf(expected), expected.getRevision()));
            assertThat(result.index())
                    .isBetween(expected.getRevision(), form.run().newest());
        });
    }

    private static void getBytes(Form form) {
        ByteString key = form.draw().key();
        KeyVersion expected = form.draw().version(key);
        Form.say(form.run(), form.name(), key);
        form.read(
                Grounds.ofKeys(form.run(), List.of(key)),
                c -> c.getBytes(key.toByteArray()),
                c -> c.getBytesAsync(key.toByteArray()),
                value -> assertThat(value.map(ByteString::copyFrom).orElse(null))
                        .isEqualTo(expected.hasValue() ? expected.getValue() : null));
    }

    private static void readMany(
            Form form, boolean isText, BiFunction<List<ByteString>, ReadOptions, List<Versioned>> call) {
        Arguments draw = form.draw();
        List<ByteString> keys = Stream.generate(() -> isText ? text(draw.textKey()) : draw.key())
                .limit(draw.count(Cluster.SIZES.changedKeysMax()))
                .toList();
        ReadOptions mode = drawMode(draw);
        Form.say(form.run(), form.name(), keys, mode);
        Grounds.ofKeys(form.run(), keys).judge(form.run(), form.name(), () -> call.apply(keys, mode), found -> {
            assertThat(found).hasSameSizeAs(keys);
            IntStream.range(0, keys.size())
                    .forEach(i -> SdkTransactions.compare(found.get(i), draw.version(keys.get(i))));
        });
    }

    private static void timeToLive(Run run) {
        String key = likelyKey(run.draw());
        long left = leftMillis(run, run.draw().version(text(key)));
        Form.say(run, "sdk timeToLive", text(key));
        Grounds.ofKeys(run, List.of(text(key)))
                .judge(run, "sdk timeToLive", () -> run.sdk().timeToLive(key), ttl -> compare(ttl, left));
    }

    private static void compare(Optional<Duration> ttl, long leftMillis) {
        assertThat(ttl)
                .matches(
                        _ -> ttl.map(left -> leftMillis > 0 && Run.isAbout(left.toMillis(), leftMillis))
                                .orElse(leftMillis == 0),
                        "about " + leftMillis + " ms");
    }

    private static void compare(List<KeyEntry> actual, List<KeyState> expected) {
        assertThat(actual.stream()
                        .map(key -> Form.describe(List.of(
                                ByteString.copyFrom(key.keyBytes()),
                                ByteString.copyFrom(key.valueBytes()),
                                key.revision(),
                                key.hasTimeToLive(),
                                key.isKept(),
                                key.lease().orElse(0)))))
                .containsExactlyElementsOf(expected.stream()
                        .map(key -> Form.describe(List.of(
                                key.getKey(),
                                key.getVersion().getValue(),
                                key.getVersion().getRevision(),
                                key.getVersion().getDeadlineMillis() != 0,
                                key.getVersion().getDeadlineMillis() < 0,
                                key.getVersion().getLease())))
                        .toList());
    }

    private static void page(Form form) {
        Run run = form.run();
        Query query = new Query(run.draw(), run.draw().span(), 0);
        List<KeyState> keys = query.keys(run, run.present());
        query.say(run, form.name());
        form.read(
                Grounds.ofSpan(run, query.span()),
                c -> c.scan(query.scan(run)),
                c -> c.scanAsync(query.scan(run)),
                page -> {
                    compare(page.entries(), Scans.firstPage(keys, query.limit(), Limits.PAGE_BYTES_MAX));
                    assertThat(page.count()).isEqualTo(keys.size());
                    assertThat(page.next().isPresent())
                            .as("more follows")
                            .isEqualTo(query.limit() > 0
                                    && keys.size() > page.entries().size());
                    assertThat(page.position().hasReached(SdkWatch.position(run.present())))
                            .isTrue();
                    assertThat(page.index()).isBetween(run.present(), run.newest());
                });
    }

    private static Call stream(String name, BiFunction<TenureClient, Scan, Stream<KeyEntry>> call) {
        return new Call(name, 1, run -> {
            Query query = new Query(run.draw(), run.draw().span(), 1);
            query.say(run, name);
            Grounds.ofSpan(run, query.span())
                    .judge(
                            run,
                            name,
                            () -> call.apply(run.sdk(), query.scan(run)).toList(),
                            found -> compare(found, query.keys(run, run.present())));
        });
    }

    /** All pages show the state of the first, although keys change after each. */
    private static void pagesDuringWrite(Run run) {
        Query query = new Query(run.draw(), Scans.prefix(text(run.draw().prefix())), 1);
        List<KeyState> keys = query.keys(run, run.present());
        query.say(run, "sdk pages");
        Grounds.ofSpan(run, query.span())
                .judge(run, "sdk pages", () -> run.sdk().pages(query.scan(run)), pages -> {
                    List<KeyEntry> found = new ArrayList<>();
                    pages.forEachOrdered(page -> {
                        assertThat(page.count()).isEqualTo(keys.size() - found.size());
                        found.addAll(page.entries());
                        ByteString key = run.draw().key();
                        SdkWrites.execute(
                                run,
                                Typed.only(
                                        run.draw().oneIn(2)
                                                ? Typed.set(key, run.draw().value())
                                                : Typed.step(StepKind.DELETE, key)));
                    });
                    compare(found, keys);
                });
    }

    private static void count(Run run) {
        KeySpan span = run.draw().span();
        Grounds grounds = Grounds.ofSpan(run, span);
        Typed typed = new Typed(run.draw());
        Form.say(run, "sdk count", span);
        grounds.judge(
                run,
                "sdk count",
                () -> run.sdk().count(typed.of(span)),
                count -> assertThat(count)
                        .isEqualTo(Scans.all(run.model(), span, run.present()).size()));
        grounds.judge(
                run,
                "sdk currentRevision",
                () -> run.sdk().currentRevision(typed.of(span)),
                revision -> assertThat(revision).isBetween(run.present(), run.newest()));
    }

    static void scanPast(Run run, KeySpan span, long revision) {
        Query query = new Query(run.draw(), span, 1);
        query.say(run, "sdk at(" + revision + ").pages");
        Grounds.ofPast(run, span, revision)
                .judge(
                        run,
                        "sdk at",
                        () -> run.sdk().at(revision).pages(query.scan(run)).toList(),
                        pages -> {
                            compare(
                                    pages.stream()
                                            .flatMap(page -> page.entries().stream())
                                            .toList(),
                                    query.keys(run, revision));
                            for (PastPage page : pages) {
                                assertThat(page.entries()).hasSizeLessThanOrEqualTo(query.limit());
                                page.entries()
                                        .forEach(key -> compare(
                                                page.timeToLive(key),
                                                leftMillis(
                                                        run,
                                                        run.model()
                                                                .version(
                                                                        ByteString.copyFrom(key.keyBytes()),
                                                                        revision))));
                            }
                        });
    }

    private static void readPast(Run run) {
        ByteString key = run.draw().key();
        long revision = run.draw().revision();
        Grounds grounds = Grounds.ofPast(run, Scans.only(key), revision);
        if (grounds.isGone() && !grounds.isDenied() && !grounds.isInvalid()) {
            long later = catchThrowableOfType(
                            HistoryUnavailableException.class,
                            () -> run.sdk().at(revision).readBytes(key.toByteArray()))
                    .laterRevision()
                    .orElseThrow();
            assertThat(later).as("the next readable revision").isGreaterThan(revision);
            SdkTransactions.compare(
                    run.sdk().at(later).readBytes(key.toByteArray()),
                    run.model().version(key, later));
        }
        Form.say(run, "sdk at(" + revision + ").readBytes", key);
        grounds.judge(run, "sdk at", () -> run.sdk().at(revision).readBytes(key.toByteArray()), found -> {
            SdkTransactions.compare(found, run.model().version(key, revision));
            if (key.isValidUtf8()
                    && run.model().version(key, revision).getValue().isValidUtf8()) {
                assertThat(run.sdk().at(revision).get(key.toStringUtf8())).isEqualTo(found.value());
            }
        });
    }

    /** The state at the time that the history gives for a change has that change. */
    private static void readAtTime(Run run) {
        run.actAs(User.ROOT);
        String key = likelyKey(run.draw());
        if (Grounds.ofKeys(run, List.of(text(key))).refuse()) {
            return;
        }
        run.sdk().history(KeyRange.key(key)).after(run.ringStart()).stream()
                .findFirst()
                .ifPresent(change -> change.time().ifPresent(time -> {
                    Form.say(run, "sdk at(" + time + ").readBytes", text(key));
                    PastView view = run.sdk().at(time);
                    assertThat(view.revision()).isBetween(change.revision(), run.newest());
                    assertThat(view.time().orElseThrow()).isBeforeOrEqualTo(time);
                    SdkTransactions.compare(
                            view.readBytes(text(key).toByteArray()), run.draw().version(text(key)));
                }));
    }

    private static void history(Run run) {
        Arguments draw = run.draw();
        KeySpan span = draw.oneIn(2) ? Scans.prefix(text(draw.prefix())) : draw.span();
        boolean hasUntil = draw.oneIn(2);
        boolean hasAfter = draw.oneIn(2);
        long until = hasUntil ? draw.revision() : run.present();
        long after = hasAfter ? Math.min(draw.revision(), until - 1) : run.historyStart();
        int valueBytesMax = draw.pick(List.of(0, 1, 2, 128, Integer.MAX_VALUE));
        KeyChange.Kind unwanted = draw.pick(List.of(KeyChange.Kind.values()));
        List<PastChange> all = run.model().history(span, after, until).reversed();
        List<PastChange> wanted = all.stream()
                .filter(change -> change.getKind() != kindOf(unwanted))
                .toList();
        AtomicLong omitted = new AtomicLong();
        Form.say(
                run,
                "sdk history",
                span,
                hasAfter ? after : "-",
                hasUntil ? until : "-",
                valueBytesMax,
                "without " + unwanted);
        Grounds.ofChanges(run, span, after, until)
                .judge(
                        run,
                        "sdk history",
                        () -> {
                            Typed typed = new Typed(draw);
                            return typed.inAnyOrder(
                                            run.sdk().history(typed.of(span)),
                                            new ArrayList<>(List.of(
                                                    each -> each.withValueBytesMax(valueBytesMax),
                                                    each -> hasAfter ? each.after(after) : each,
                                                    each -> hasUntil ? each.until(until) : each)))
                                    .pagesWithout(Set.of(unwanted), omitted::addAndGet)
                                    .flatMap(page -> page.changes().stream())
                                    .toList();
                        },
                        found -> {
                            assertThat(found.stream()
                                            .map(change -> Commits.describe(change) + " of " + change.valueLength()))
                                    .containsExactlyElementsOf(wanted.stream()
                                            .map(change -> Commits.describe(change.toBuilder()
                                                            .setValue(change.getValue()
                                                                    .substring(
                                                                            0,
                                                                            Math.min(
                                                                                    valueBytesMax,
                                                                                    change.getValue()
                                                                                            .size())))
                                                            .build())
                                                    + " of " + change.getValue().size())
                                            .toList());
                            assertThat(omitted).hasValue(all.size() - wanted.size());
                        });
    }

    private static PastChange.Kind kindOf(KeyChange.Kind kind) {
        return kind == KeyChange.Kind.SET ? PastChange.Kind.WRITTEN : PastChange.Kind.valueOf(kind.name());
    }
}
