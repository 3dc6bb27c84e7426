package io.tenure.generated.sdk;

import static io.tenure.generated.sdk.Typed.only;
import static io.tenure.generated.sdk.Typed.step;
import static io.tenure.reference.random.Arguments.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.Counter;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import io.tenure.generated.Call;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Effect;
import io.tenure.reference.Scans;
import io.tenure.reference.User;
import io.tenure.transport.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** The recipes, each from its start to its end. Their TTL is so long that no renewal is due during a step. */
public final class SdkRecipes {
    public static final Duration TTL = Duration.ofDays(1);
    public static final List<Call> ALL = List.of(
            holding("sdk KeepAlive.claim", (keepAlive, key) -> keepAlive.claim(key, "me")),
            holding("sdk FencedLock.tryAcquire", (keepAlive, key) -> new FencedLock(keepAlive, key, "me").tryAcquire()),
            new Call("sdk FencedLock.acquire", 1, SdkRecipes::queue),
            new Call("sdk Election.campaign", 1, SdkRecipes::elect),
            new Call("sdk Registry.register", 1, SdkRecipes::register),
            new Call("sdk Counter.add", 1, SdkRecipes::count),
            new Call("sdk CachedView.snapshot", 3, SdkRecipes::cache));

    private SdkRecipes() {}

    /** Returns what it means to take a lock. */
    public static TransactionRequest claim(ByteString key, ByteString value) {
        return only(Typed.set(key, value).setMillisFromNow(TTL.toMillis()))
                .addConditions(Typed.exists(key, false))
                .build();
    }

    /** Returns what it means to release a lock. */
    public static TransactionRequest release(ByteString key, long token) {
        return only(step(StepKind.DELETE, key)
                        .addConditions(KeyCondition.newBuilder().setKey(key).setRevision(token)))
                .build();
    }

    /** Another write sometimes takes the key away. Its holder may then neither write nor delete it. */
    private static Call holding(String name, BiFunction<KeepAlive, String, Optional<HeldKey>> take) {
        return new Call(name, 1, run -> {
            ByteString key = text(run.draw().textKey());
            TransactionRequest claim = claim(key, text("me"));
            Form.say(run, name, key);
            try (KeepAlive keepAlive = new KeepAlive(run.sdk(), TTL)) {
                Grounds.of(run.evaluate(claim))
                        .judge(run, name, () -> take.apply(keepAlive, key.toStringUtf8()), held -> {
                            assertThat(held.isPresent())
                                    .isEqualTo(run.expect(claim).reply().getHeld());
                            held.ifPresent(lock -> use(run, key, lock));
                        });
            }
        });
    }

    private static void use(Run run, ByteString key, HeldKey held) {
        long token = run.model().version(key, run.newest()).getRevision();
        assertThat(List.of(held.token(), held.isHeld())).isEqualTo(List.of(token, true));
        if (run.draw().oneIn(3)) {
            SdkWrites.execute(run, only(Typed.set(key, text("me"))));
        }
        String other = run.draw().textKey();
        new Form(run, "sdk HeldKey.guard", false)
                .write(
                        only(step(StepKind.DELETE, text(other)))
                                .addConditions(
                                        KeyCondition.newBuilder().setKey(key).setRevision(token)),
                        c -> c.delete(other, held.guard()),
                        c -> c.deleteAsync(other, held.guard()));
        held.close();
        run.expect(release(key, token));
        assertThat(held.ended()).succeedsWithin(Await.TIMEOUT);
        assertThat(held.isHeld()).isFalse();
        run.succeeded("sdk HeldKey.close");
    }

    /** Returns a short key that the user may write, after deleting it, or nothing. */
    private static Optional<String> freeKey(Run run) {
        String key = run.draw()
                .pick(run.draw().keys().stream().filter(ByteString::isValidUtf8).toList())
                .toStringUtf8();
        return SdkWrites.execute(run, only(step(StepKind.DELETE, text(key)))).isRefused()
                ? Optional.empty()
                : Optional.of(key);
    }

    private static void queue(Run run) throws Exception {
        String key = freeKey(run).orElse(null);
        if (key == null) {
            return;
        }
        Form.say(run, "sdk FencedLock.acquire", text(key), "twice");
        try (KeepAlive keepAlive = new KeepAlive(run.sdk(), TTL)) {
            HeldKey first = new FencedLock(keepAlive, key, "first")
                    .acquire(Await.TIMEOUT)
                    .orElseThrow();
            run.expect(claim(text(key), text("first")));
            FutureTask<Optional<HeldKey>> second =
                    new FutureTask<>(() -> new FencedLock(keepAlive, key, "me").acquire(Await.TIMEOUT));
            Thread.ofVirtual().start(second);
            Scan waiters =
                    Scan.of(KeyRange.prefix(run.cluster().usesTls(run.user()) ? key + ".waiters/" : "__tenure/"));
            Await.until("the second one waits", () -> run.sdk().scan(waiters).count() == 1);
            KeyEntry place = run.sdk().scan(waiters).entries().getFirst();
            run.expect(claim(text(place.key()), ByteString.EMPTY));
            String prefix = run.user().equals(User.ROOT) ? "" : key;
            try (CachedView view = new CachedView(run.sdk(), prefix)) {
                assertThat(view.snapshot().values())
                        .doesNotContainKey(place.key())
                        .containsEntry(key, "first");
            }
            assertThat(new FencedLock(keepAlive, key, "late").acquire(Duration.ZERO))
                    .isEmpty();
            first.close();
            HeldKey held = second.get().orElseThrow();
            Await.until("the queue is empty", () -> run.sdk().scan(waiters).count() == 0);
            run.expect(release(text(key), first.token()));
            run.expect(claim(text(key), text("me")));
            run.expect(release(text(place.key()), place.revision()));
            use(run, text(key), held);
            run.succeeded("sdk FencedLock.acquire");
        }
    }

    private static void elect(Run run) {
        freeKey(run).ifPresent(key -> {
            Form.say(run, "sdk Election.campaign", text(key));
            try (KeepAlive keepAlive = new KeepAlive(run.sdk(), TTL)) {
                Election election = new Election(keepAlive, key);
                assertThat(election.leader()).isEmpty();
                HeldKey held = election.campaign("me");
                run.expect(claim(text(key), text("me")));
                assertThat(election.leader()).hasValue("me");
                assertThat(election.observe().next().entries())
                        .extracting(KeyEntry::revision)
                        .containsExactly(held.token());
                use(run, text(key), held);
                List.of("campaign", "leader", "observe").forEach(method -> run.succeeded("sdk Election." + method));
            }
        });
    }

    /** Returns the keys of a prefix that are text, with their values if those are text too. */
    private static Map<String, String> texts(Run run, String prefix) {
        return Scans.all(run.model(), Scans.prefix(text(prefix)), run.newest()).stream()
                .filter(key -> key.getKey().isValidUtf8()
                        && key.getVersion().getValue().isValidUtf8())
                .collect(Collectors.toMap(
                        key -> key.getKey().toStringUtf8(),
                        key -> key.getVersion().getValue().toStringUtf8()));
    }

    private static void register(Run run) {
        freeKey(run).ifPresent(key -> {
            String prefix = key.substring(0, key.lastIndexOf('/') + 1);
            Form.say(run, "sdk Registry.register", text(key));
            try (KeepAlive keepAlive = new KeepAlive(run.sdk(), TTL)) {
                Registry registry = new Registry(keepAlive, prefix);
                Registry.Registration registration = registry.register(key.substring(prefix.length()), "me");
                run.expect(claim(text(key), text("me")));
                Map<String, String> expected = new TreeMap<>();
                texts(run, prefix).forEach((name, details) -> expected.put(name.substring(prefix.length()), details));
                if (expected.size()
                        == Scans.all(run.model(), Scans.prefix(text(prefix)), run.newest())
                                .size()) {
                    assertThat(registry.instances()).isEqualTo(expected);
                    run.succeeded("sdk Registry.instances");
                } else {
                    assertThatThrownBy(registry::instances).isInstanceOf(IllegalStateException.class);
                }
                registration.close();
                KeyVersion registered = run.model().version(text(key), run.lastRevision());
                if (run.sdk().history(KeyRange.key(key)).after(run.lastRevision()).stream()
                                .count()
                        > 1) {
                    // A registration gets its first renewal early, which a slow step can see.
                    run.expect(Effect.of(Map.of(text(key), registered)));
                }
                run.expect(release(text(key), registered.getRevision()));
                run.succeeded("sdk Registry.register");
            }
        });
    }

    private static void count(Run run) {
        String key = run.draw().textKey();
        long amount = run.draw().amount();
        TransactionRequest add =
                only(step(StepKind.ADD, text(key)).setAmount(amount)).build();
        Run.Verdict verdict = run.evaluate(add);
        Counter counter = new Counter(run.sdk(), key);
        Form.say(run, "sdk Counter.add", text(key), amount);
        if (!verdict.isRefused() && verdict.reply().getHeld()) {
            assertThat(counter.get()).isEqualTo(verdict.reply().getSteps(0).getNumber() - amount);
        }
        if (!verdict.isRefused() && !verdict.reply().getHeld()) {
            assertThatThrownBy(() -> counter.add(amount)).isInstanceOf(IllegalStateException.class);
        } else if (Grounds.of(verdict)
                .judge(
                        run,
                        "sdk Counter.add",
                        () -> counter.add(amount),
                        sum -> assertThat(sum)
                                .isEqualTo(run.expect(add).reply().getSteps(0).getNumber())
                                .isEqualTo(counter.get()))) {
            run.succeeded("sdk Counter.get");
        }
    }

    private static void cache(Run run) {
        String prefix = run.draw().prefix();
        KeySpan span = Scans.prefix(text(prefix));
        List<KeyEntry> heard = new CopyOnWriteArrayList<>();
        Form.say(run, "sdk CachedView", text(prefix));
        Grounds.ofSpan(run, span)
                .judge(run, "sdk CachedView.snapshot", () -> new CachedView(run.sdk(), prefix, heard::addAll), view -> {
                    try (view) {
                        CachedView.Snapshot listed = view.snapshot();
                        Map<String, String> atFirst = texts(run, prefix);
                        SdkWrites.execute(run, new Typed(run.draw()).drawPlain().clearConditions());
                        for (String key : new TreeMap<>(texts(run, prefix)).keySet()) {
                            SdkWrites.execute(
                                    run, only(Typed.set(text(key), run.draw().value())));
                        }
                        List<KeyState> due = SdkWatch.changes(run, span, run.present(), run.newest());
                        Await.until("the listener has all changes", () -> heard.size() >= due.size());
                        Map<String, String> expected = texts(run, prefix);
                        SdkWatch.compare(heard, due);
                        assertThat(view.snapshot().values()).isEqualTo(expected);
                        assertThat(listed.values()).as("an earlier snapshot").isEqualTo(atFirst);
                        String key = run.draw().textKey();
                        assertThat(view.get(key)).isEqualTo(Optional.ofNullable(expected.get(key)));
                        run.succeeded("sdk CachedView.get");
                    }
                });
    }
}
