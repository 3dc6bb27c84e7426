package io.tenure.generated.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyRange;
import io.tenure.generated.Call;
import io.tenure.generated.Run;
import io.tenure.generated.sdk.Grounds;
import io.tenure.generated.sdk.SdkReads;
import io.tenure.generated.sdk.Typed;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Scans;
import io.tenure.reference.Store;
import io.tenure.reference.User;
import io.tenure.reference.random.Arguments;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code kv revert}, with the rules of docs/history.md.
 *
 * @param isOwn whether it is the command that another one has printed, which names the sessions of that one
 */
public record Revert(Run run, KeySpan span, long to, long until, Set<String> flags, boolean isOwn) {
    public static final List<Call> ALL = List.of(new Call("kv revert", 5, Revert::draw));

    static final String ONLY_DELETED = "--only-deleted";
    private static final String WITH_TTL = "--with-ttl";
    private static final String PER_KEY = "--per-key";
    private static final String IN_PARTS = "--in-parts";
    static final String YES = "--yes";
    private static final Pattern PRINTED =
            Pattern.compile(" revert (.*)--to (\\d+) --until (\\d+) --session (\\S+) (.*--yes)");
    static final List<String> COUNTS = List.of(
            "created", "restored", "deleted", "rewritten", "conflicts", "alreadyReverted", "heldBack", "skippedTtl");

    private static void draw(Run run) {
        Arguments draw = run.draw();
        KeySpan span = KvReads.drawSpan(run);
        long one = Math.clamp(draw.revision(), run.historyStart(), run.present());
        long two = draw.oneIn(2) ? run.present() : Math.clamp(draw.revision(), run.historyStart(), run.present());
        long to =
                Math.max(run.historyStart(), Math.min(one, two) - draw.random().nextInt(4));
        // A later revert or expiry is no plain conflict. RevertSequencesTest has those.
        boolean isPlain = run
                .cluster()
                .sdk(User.ROOT)
                .history(KeyRange.all())
                .after(Math.max(one, two))
                .withOrigins(List.of())
                .stream()
                .noneMatch(change -> change.isUndo() || change.kind() == KeyChange.Kind.EXPIRED);
        Set<String> flags = new TreeSet<>();
        Map.of(ONLY_DELETED, 3, WITH_TTL, 2, PER_KEY, 3, IN_PARTS, 2).entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .filter(flag -> draw.oneIn(flag.getValue()))
                .forEach(flag -> flags.add(flag.getKey()));
        if (!draw.oneIn(6)) {
            flags.add(YES);
        }
        long until = isPlain ? Math.max(one, two) : run.present();
        KvCommand command = new KvCommand(run, "revert").maybeHex().select(span);
        to = command.state("--to", to, until);
        if (until != run.present() || draw.oneIn(2)) {
            command.state("--until", until, until);
        }
        if (Scans.all(run.model(), span, to).stream().anyMatch(key -> KvTransfers.endsSoon(run, key.getVersion()))) {
            flags.remove(WITH_TTL);
        }
        if (!run.user().mayWrite(span)) {
            flags.remove(IN_PARTS);
        }
        new Revert(run, span, to, until, flags, false).check(command);
    }

    /** Sometimes runs the command that another one has printed to undo its writes. */
    static void maybeUndo(Run run, KvCommand done, KeySpan span) {
        Matcher printed = PRINTED.matcher(
                done.name().equals("revert") && !done.isText()
                        ? done.lines().getLast().get("undo").asString()
                        : done.result().err());
        assertThat(printed.find())
                .as("%s has a command that undoes it", done.result())
                .isTrue();
        if (run.draw().oneIn(2)) {
            long to = Long.parseLong(printed.group(2));
            long until = Long.parseLong(printed.group(3));
            assertThat(run.model().history(span, to, until))
                    .isEqualTo(run.model().history(span, run.present(), run.newest()));
            new Revert(
                            run,
                            span,
                            to,
                            until,
                            new TreeSet<>(List.of(printed.group(5).split(" "))),
                            true)
                    .check(new KvCommand(run, "revert")
                            .paste(printed.group(1))
                            .option("--to", to)
                            .option("--until", until)
                            .option("--session", printed.group(4)));
        }
    }

    private void check(KvCommand command) {
        run.allowOldTtls();
        command.drawText();
        boolean listsEach = command.drawFlag("--each", 3);
        flags.forEach(flag -> command.flag(flag, true));
        Map<ByteString, String> outcomes = outcomes();
        List<KeyStep> steps = outcomes.keySet().stream()
                .filter(key -> COUNTS.indexOf(outcomes.get(key)) < COUNTS.indexOf("conflicts"))
                .map(this::restoring)
                .toList();
        TransactionRequest whole =
                TransactionRequest.newBuilder().addAllSteps(steps).build();
        boolean writes = flags.contains(YES) && !steps.isEmpty();
        Run.Verdict verdict = run.evaluate(whole);
        Grounds earlier = Grounds.ofPast(run, span, to);
        Grounds later = Grounds.ofPast(run, span, until);
        Grounds grounds = Grounds.ofSpan(run, span)
                .orGone(
                        !outcomes.isEmpty() && (earlier.isGone() || later.isGone()),
                        earlier.mayBeGone() || later.mayBeGone());
        if (!command.run(grounds.orDenied(writes && verdict.isDenied())
                .orInvalid(writes && verdict.isInvalid() && !flags.contains(IN_PARTS)))) {
            return;
        }
        if (writes && verdict.isInvalid()) {
            command.expectInParts(steps);
        } else if (writes) {
            run.expect(whole);
        }
        new RevertOutput(this, command, listsEach).check(outcomes);
        if (writes && !isOwn) {
            maybeUndo(run, command, span);
        }
    }

    private boolean selects(PastChange change) {
        return !flags.contains(ONLY_DELETED) || change.getKind() == PastChange.Kind.DELETED;
    }

    /** Returns what happens to each key, as the name of its count. */
    private Map<ByteString, String> outcomes() {
        List<PastChange> changes = run.model().history(span, to, until);
        Map<ByteString, String> outcomes = new TreeMap<>(Store.ORDER);
        changes.stream()
                .filter(this::selects)
                .forEach(change -> outcomes.compute(change.getKey(), (key, _) -> outcome(key)));
        Set<ByteString> blocked = outcomes.keySet().stream()
                .filter(key -> List.of("conflicts", "alreadyReverted").contains(outcomes.get(key)))
                .collect(Collectors.toCollection(HashSet::new));
        // The keys of a transaction stay together, unless it has only deleted keys.
        List<List<PastChange>> transactions =
                changes.stream().collect(Collectors.groupingBy(PastChange::getRevision)).values().stream()
                        .filter(txn -> !flags.contains(PER_KEY)
                                && txn.size() > 1
                                && txn.stream().anyMatch(this::selects))
                        .filter(txn -> !txn.stream()
                                .allMatch(change -> List.of(PastChange.Kind.DELETED, PastChange.Kind.EXPIRED)
                                        .contains(change.getKind())))
                        .toList();
        for (int round = 0; round < transactions.size(); round++) {
            transactions.stream()
                    .filter(txn ->
                            txn.stream().anyMatch(change -> !selects(change) || blocked.contains(change.getKey())))
                    .forEach(txn -> txn.forEach(change -> blocked.add(change.getKey())));
        }
        outcomes.replaceAll((key, outcome) ->
                blocked.contains(key) && COUNTS.indexOf(outcome) < COUNTS.indexOf("conflicts") ? "heldBack" : outcome);
        return outcomes;
    }

    /** Returns null if the key needs no write. */
    private String outcome(ByteString key) {
        KeyVersion before = run.model().version(key, to);
        KeyVersion after = run.model().version(key, until);
        KeyVersion now = run.model().version(key, run.newest());
        boolean wasPermanent = before.hasValue() && before.getDeadlineMillis() == 0;
        boolean isSame = looksSame(before, after) && before.getDeadlineMillis() == after.getDeadlineMillis();
        boolean mayBeHeld = after.getDeadlineMillis() != 0 && !wasPermanent && !isOwn;
        if ((isSame && !(isOwn && wasPermanent)) || (flags.contains(ONLY_DELETED) && !before.hasValue())) {
            return null;
        } else if ((before.getDeadlineMillis() != 0 || after.getDeadlineMillis() != 0)
                && (mayBeHeld || !flags.contains(WITH_TTL))) {
            return "skippedTtl";
        } else if (run.model().history(Scans.only(key), to, run.newest()).stream()
                .anyMatch(change -> change.getRevision() > until || !selects(change))) {
            return looksSame(before, now) ? "alreadyReverted" : "conflicts";
        }
        return isSame ? "rewritten" : !before.hasValue() ? "deleted" : after.hasValue() ? "restored" : "created";
    }

    private static boolean looksSame(KeyVersion one, KeyVersion two) {
        return one.hasValue() == two.hasValue()
                && one.getValue().equals(two.getValue())
                && (one.getDeadlineMillis() == 0) == (two.getDeadlineMillis() == 0);
    }

    private KeyStep restoring(ByteString key) {
        KeyVersion before = run.model().version(key, to);
        KeyStep.Builder step = before.hasValue() ? Typed.set(key, before.getValue()) : Typed.step(StepKind.DELETE, key);
        return (before.getDeadlineMillis() == 0 ? step : step.setMillisFromNow(SdkReads.leftMillis(run, before)))
                .build();
    }
}
