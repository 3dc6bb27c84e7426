package io.tenure.generated.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.Conflict;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.StepResult;
import io.tenure.client.Transaction;
import io.tenure.client.Versioned;
import io.tenure.client.WriteResult;
import io.tenure.generated.Call;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.User;
import io.tenure.reference.random.Arguments;
import io.tenure.reference.random.RandomTransactions;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Generated transactions through {@code execute}, also with the steps that only the ports of a node build. */
public final class SdkTransactions {
    public static final List<Call> ALL = List.of(
            new Call("sdk execute", 25, run -> execute(run, new RandomTransactions(run.draw()).next())),
            new Call("sdk execute on one key", 20, run -> execute(run, new RandomTransactions(run.draw()).onOneKey())),
            new Call("sdk execute fill", 15, SdkTransactions::fill),
            new Call("sdk executeAsync together", 8, SdkTransactions::together),
            new Call("sdk execute expiry", 1, SdkTransactions::expire));

    private record Sent(String name, TransactionRequest meaning, CompletableFuture<WriteResult> result) {
        /** Waits for the result, which is empty after a refusal. */
        Optional<WriteResult> outcome() {
            try {
                return Optional.of(result.join());
            } catch (CompletionException e) {
                assertThat(e.getCause() instanceof OutcomeUnknownException retry ? retry.getCause() : e.getCause())
                        .isInstanceOf(InvalidRequestException.class);
                return Optional.empty();
            }
        }

        /** Whether this write is refused, or changes nothing for the same reason, in the model's state. */
        boolean fits(Run run) {
            Run.Verdict verdict = run.evaluate(meaning);
            TransactionReply expected = verdict.reply();
            return outcome()
                    .map(actual -> !verdict.isRefused()
                            && !expected.getChanged()
                            && actual.conflict().map(Conflict::position).orElse(-1)
                                    == (expected.getHeld() ? -1 : expected.getFailedAt()))
                    .orElse(verdict.isRefused());
        }
    }

    private SdkTransactions() {}

    public static void execute(Run run, TransactionRequest request) throws ReflectiveOperationException {
        Constructor<Transaction> ofWire = Transaction.class.getDeclaredConstructor(TransactionRequest.class);
        ofWire.setAccessible(true);
        Transaction transaction = ofWire.newInstance(request);
        run.say("client.execute(" + EtcdReply.describe(request) + ")");
        check(run, "sdk execute", request, () -> run.sdk().execute(transaction));
    }

    /** Makes a call that means this transaction, and compares its result or its refusal. */
    public static Run.Verdict check(Run run, String name, TransactionRequest meaning, Supplier<WriteResult> call) {
        WriteResult result;
        try {
            result = Grounds.refusedAtOnce(call);
        } catch (InvalidRequestException e) {
            Run.Verdict verdict = run.evaluate(meaning);
            assertThat(e instanceof DeniedException ? verdict.isDenied() : verdict.isInvalid())
                    .as("the model agrees with %s", e)
                    .isTrue();
            return verdict;
        }
        Run.Verdict verdict = run.expect(meaning);
        TransactionReply expected = verdict.reply();
        assertThat(verdict.isRefused())
                .as("%s was accepted, but the model says %s", result, verdict)
                .isFalse();
        if (name.matches("sdk (set|setBytes|ask)(Async)?")
                && result.steps().isEmpty()
                && meaning.getConditionsCount() == 0) {
            expected = expected.toBuilder().clearSteps().build(); // A plain SET has no steps.
        }
        assertThat(List.of(result.held(), result.changed(), result.steps().size()))
                .as("held, changed and the number of steps")
                .isEqualTo(List.of(expected.getHeld(), expected.getChanged(), expected.getStepsCount()));
        if (!result.held()) {
            assertThat(result.conflict().orElseThrow().position())
                    .as("the failed position")
                    .isEqualTo(expected.getFailedAt());
            compare(result.conflict().orElseThrow().found(), expected.getFailedKey());
            return verdict;
        } else if (result.changed()) {
            assertThat(result.revision()).as("the revision").isEqualTo(run.lastRevision());
            assertThat(result.index()).as("the index").isBetween(run.lastRevision(), run.newest());
        }
        for (int i = 0; i < expected.getStepsCount(); i++) {
            compare(run, i, result.steps().get(i), expected.getSteps(i));
        }
        run.succeeded(name);
        return verdict;
    }

    private static void compare(Run run, int position, StepResult actual, StepReply expected) {
        assertThat(List.of(
                        actual.skipped(),
                        actual.changed(),
                        actual.revision(),
                        actual.number(),
                        actual.lease().orElse(0),
                        actual.previous().isPresent()))
                .as("skipped, changed, revision, number, lease and previous of step %d", position)
                .isEqualTo(List.of(
                        expected.getSkipped(),
                        expected.getChanged(),
                        expected.getRevision(),
                        expected.getNumber(),
                        expected.getLease(),
                        expected.hasPrevious()));
        actual.previous().ifPresent(previous -> compare(previous, expected.getPrevious()));
        long leftMillis = expected.getDeadlineMillis() == 0 ? 0 : expected.getDeadlineMillis() - run.nowMillis();
        assertThat(actual.timeToLive().orElse(Duration.ZERO))
                .as("the TTL of step %d", position)
                .matches(ttl -> Run.isAbout(ttl.toMillis(), leftMillis), "about " + leftMillis + " ms");
    }

    public static void compare(Versioned actual, KeyVersion expected) {
        assertThat(actual.bytes().map(ByteString::copyFrom).orElse(null))
                .isEqualTo(expected.hasValue() ? expected.getValue() : null);
        assertThat(actual.revision()).as("the revision").isEqualTo(expected.getRevision());
    }

    /** Keeps most keys in existence, with as large a transaction as possible, whose changes are of mixed kinds. */
    static void fill(Run run) {
        run.actAs(User.ROOT);
        Arguments draw = run.draw();
        List<ByteString> keys = new ArrayList<>(draw.allKeys());
        Collections.shuffle(keys, draw.random());
        TransactionRequest.Builder txn = TransactionRequest.newBuilder();
        for (ByteString key : keys.subList(0, draw.sizes().changedKeysMax())) {
            StepKind kind = draw.version(key).hasValue()
                    ? draw.pick(List.of(StepKind.SET, StepKind.DELETE, StepKind.EXPIRE))
                    : StepKind.SET;
            KeyStep.Builder step = kind == StepKind.SET ? Typed.set(key, draw.value()) : Typed.step(kind, key);
            txn.addSteps(kind != StepKind.DELETE && draw.oneIn(3) ? step.setMillisFromNow(draw.ttlMillis()) : step);
        }
        SdkWrites.execute(run, txn);
    }

    /** The leader evaluates writes that are in flight together against entries that it has not applied yet. */
    private static void together(Run run) {
        Typed typed = new Typed(run.draw().repetitive());
        List<Supplier<Sent>> writes = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            boolean isPlain = run.draw().oneIn(3);
            String key = typed.draw().textKey();
            TransactionRequest.Builder meaning =
                    isPlain ? Typed.only(Typed.set(Arguments.text(key), Arguments.text("" + i))) : typed.drawAny();
            // Whether the same TTL changes a key again would depend on the real time.
            for (KeyStep.Builder step : meaning.getStepsBuilderList()) {
                if (step.hasMillisFromNow()) {
                    step.setMillisFromNow(
                            step.getMillisFromNow() + Duration.ofDays(100L * i).toMillis());
                }
            }
            String value = "" + i;
            Transaction transaction = typed.of(meaning);
            String name = isPlain ? "sdk setAsync" : "sdk executeAsync";
            Form.say(run, name, meaning.build());
            writes.add(() -> new Sent(
                    name,
                    meaning.build(),
                    isPlain ? run.sdk().setAsync(key, value) : run.sdk().executeAsync(transaction)));
        }
        List<Sent> unchanged =
                new ArrayList<>(writes.stream().map(Supplier::get).toList());
        List<Sent> changed = unchanged.stream()
                .filter(sent -> sent.outcome().map(WriteResult::changed).orElse(false))
                .sorted(Comparator.comparingLong(sent -> sent.result.join().index()))
                .toList();
        // The others do not say which state they have seen.
        unchanged.removeIf(sent -> changed.contains(sent) || sent.fits(run));
        for (Sent done : changed) {
            check(run, done.name, done.meaning, done.result::join);
            unchanged.removeIf(sent -> sent.fits(run));
        }
        assertThat(unchanged).as("the results that no state explains").isEmpty();
    }

    private static void expire(Run run) throws ReflectiveOperationException {
        ByteString key = run.draw().pick(run.draw().keys());
        KeyStep.Builder set =
                KeyStep.newBuilder().setKind(StepKind.SET).setKey(key).setMillisFromNow(20);
        execute(run, TransactionRequest.newBuilder().addSteps(set).build());
        if (run.user().mayWrite(key)) {
            run.expectExpiry(key);
        }
    }
}
