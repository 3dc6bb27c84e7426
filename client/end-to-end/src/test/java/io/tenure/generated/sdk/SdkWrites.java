package io.tenure.generated.sdk;

import static io.tenure.generated.sdk.Typed.only;
import static io.tenure.generated.sdk.Typed.step;
import static io.tenure.reference.random.Arguments.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.Condition;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyHistory;
import io.tenure.client.KeyRange;
import io.tenure.client.RequestId;
import io.tenure.client.Scan;
import io.tenure.client.Transaction;
import io.tenure.client.WriteTrace;
import io.tenure.generated.Call;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Scans;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The methods of the client that write. */
public final class SdkWrites {
    public static final List<Call> ALL = Stream.of(
                    Form.both("set", SdkWrites::set),
                    Form.both("setBytes", SdkWrites::setBytes),
                    Form.both("setExpiring", SdkWrites::setExpiring),
                    Form.both("setAll", SdkWrites::setAll),
                    Form.both("expire", SdkWrites::expire),
                    Form.both("delete", SdkWrites::delete),
                    Form.both("deleteBytes", SdkWrites::deleteBytes),
                    Form.both("add", SdkWrites::add),
                    Form.both("execute", SdkWrites::execute),
                    Form.both("execute", SdkWrites::executeUnlessWritten),
                    Form.both("renew", SdkWrites::renew),
                    Form.both("ask", SdkWrites::ask),
                    Stream.of(new Call("sdk deleteAll", 3, SdkWrites::deleteAll)))
            .flatMap(calls -> calls)
            .toList();

    private static final long KEPT_MILLIS = 60_000;

    private SdkWrites() {}

    private static void set(Form form) {
        String key = form.draw().textKey();
        String value = form.draw().textValue();
        TransactionRequest.Builder meaning = only(Typed.set(text(key), text(value)));
        if (form.draw().oneIn(2)) {
            form.write(meaning, c -> c.set(key, value), c -> c.setAsync(key, value));
        } else {
            Condition condition = addCondition(form, meaning);
            form.write(meaning, c -> c.set(key, value, condition), c -> c.setAsync(key, value, condition));
        }
    }

    private static Condition addCondition(Form form, TransactionRequest.Builder meaning) {
        Typed typed = new Typed(form.draw());
        return typed.of(
                meaning.addConditions(typed.drawCondition(form.draw().key())).getConditions(0));
    }

    private static void setBytes(Form form) {
        KeyStep.Builder set = Typed.set(form.draw().key(), form.draw().value());
        byte[] key = set.getKey().toByteArray();
        byte[] value = set.getValue().toByteArray();
        form.write(only(set), c -> c.setBytes(key, value), c -> c.setBytesAsync(key, value));
    }

    private static void setExpiring(Form form) {
        String key = form.draw().textKey();
        String value = form.draw().textValue();
        Duration ttl = Duration.ofMillis(form.draw().ttlMillis());
        form.write(
                only(Typed.set(text(key), text(value)).setMillisFromNow(ttl.toMillis())),
                c -> c.setExpiring(key, value, ttl),
                c -> c.setExpiringAsync(key, value, ttl));
    }

    private static void setAll(Form form) {
        Map<String, String> values = new LinkedHashMap<>();
        IntStream.range(0, form.draw().count(Cluster.SIZES.changedKeysMax() + 1))
                .forEach(_ -> values.put(form.draw().textKey(), form.draw().textValue()));
        TransactionRequest.Builder meaning = TransactionRequest.newBuilder();
        values.forEach((key, value) -> meaning.addSteps(Typed.set(text(key), text(value))));
        form.write(meaning, c -> c.setAll(values), c -> c.setAllAsync(values));
    }

    private static void expire(Form form) {
        String key = SdkReads.likelyKey(form.draw());
        Duration ttl = Duration.ofMillis(form.draw().ttlMillis());
        form.write(
                only(step(StepKind.EXPIRE, text(key)).setMillisFromNow(ttl.toMillis()))
                        .addConditions(Typed.exists(text(key), true)),
                c -> c.expire(key, ttl),
                c -> c.expireAsync(key, ttl));
    }

    private static void delete(Form form) {
        String key = SdkReads.likelyKey(form.draw());
        TransactionRequest.Builder meaning = only(step(StepKind.DELETE, text(key)));
        if (form.draw().oneIn(2)) {
            form.write(meaning, c -> c.delete(key), c -> c.deleteAsync(key));
        } else {
            Condition condition = addCondition(form, meaning);
            form.write(meaning, c -> c.delete(key, condition), c -> c.deleteAsync(key, condition));
        }
    }

    private static void deleteBytes(Form form) {
        ByteString key = form.draw().key();
        form.write(
                only(step(StepKind.DELETE, key)),
                c -> c.deleteBytes(key.toByteArray()),
                c -> c.deleteBytesAsync(key.toByteArray()));
    }

    private static void add(Form form) {
        String key = form.draw().textKey();
        long amount = form.draw().amount();
        form.write(
                only(step(StepKind.ADD, text(key)).setAmount(amount)),
                c -> c.add(key, amount),
                c -> c.addAsync(key, amount));
    }

    private static void execute(Form form) {
        Typed typed = new Typed(form.draw());
        TransactionRequest.Builder meaning = typed.drawAny();
        form.write(meaning, c -> c.execute(typed.of(meaning)), c -> c.executeAsync(typed.of(meaning)));
    }

    private static void executeUnlessWritten(Form form) {
        Typed typed = new Typed(form.draw());
        List<KeySpan> spans = Stream.generate(() -> form.draw().oneIn(2)
                        ? Scans.prefix(text(form.draw().prefix()))
                        : form.draw().span())
                .filter(span -> !Grounds.ofSpan(form.run(), span).isInvalid())
                .limit(form.draw().oneIn(2) ? 1 : 2)
                .toList();
        long revision = Scans.all(
                                form.run().model(),
                                form.draw().pick(spans),
                                form.run().present())
                        .stream()
                        .mapToLong(key -> key.getVersion().getRevision())
                        .max()
                        .orElse(1)
                + form.draw().around(0);
        TransactionRequest.Builder meaning = typed.drawAny();
        Transaction guarded = typed.of(meaning)
                .unlessWrittenAfter(revision, spans.stream().map(typed::of).toList());
        KeyStep.Builder test = meaning.addStepsBuilder().setKind(StepKind.IF).setElseCount(1);
        spans.forEach(span -> test.addConditionsBuilder()
                .setKey(span.getStart())
                .getComparisonBuilder()
                .setField(Comparison.Field.REVISION)
                .setOperator(Comparison.Operator.LESS)
                .setNumber(revision + 1)
                .setEnd(Typed.deleting(span).getSteps(0).getEnd()));
        meaning.addStepsBuilder().setKind(StepKind.FAIL);
        form.write(meaning, c -> c.execute(guarded), c -> c.executeAsync(guarded));
    }

    /** A short TTL makes the key a kept one, whose further renewals commit nothing. It is deleted before it expires. */
    private static void renew(Form form) {
        Run run = form.run();
        ByteString key = form.draw().presentKey();
        // Leaving a lease is a write, which never keeps a key.
        boolean keeps = form.draw().oneIn(2) && form.draw().version(key).getLease() == 0;
        TransactionRequest.Builder meaning = only(step(StepKind.EXPIRE, key)
                .setKeeps(true)
                .setMillisFromNow(keeps ? KEPT_MILLIS : form.draw().ttlMillis()));
        Transaction renewal = new Typed(form.draw()).of(meaning);
        if (form.write(meaning, c -> c.renew(renewal), c -> c.renewAsync(renewal))
                        .effect()
                        .keys()
                        .isEmpty()
                || !keeps) {
            return;
        }
        run.model().correctDeadline(key, -KEPT_MILLIS);
        long revision = run.newest();
        assertThat(form.call(c -> c.renew(renewal), c -> c.renewAsync(renewal))
                        .steps()
                        .getFirst()
                        .skipped())
                .isFalse();
        assertThat(run.sdk().scan(Scan.of(KeyRange.key(key.toByteArray()))).entries())
                .singleElement()
                .matches(KeyEntry::isKept);
        assertThat(run.sdk().history(KeyRange.key(key.toByteArray())).after(revision).stream())
                .isEmpty();
        execute(run, only(step(StepKind.DELETE, key)));
    }

    /** Runs a transaction that prepares or ends a call. */
    public static Run.Verdict execute(Run run, TransactionRequest.Builder meaning) {
        Transaction transaction = new Typed(run.draw()).of(meaning);
        return new Form(run, "sdk execute", false)
                .write(meaning, c -> c.execute(transaction), c -> c.executeAsync(transaction));
    }

    /** Writes a key in a new session, and returns that session, whose next number is 2. It is 0 after a refusal. */
    public static long openSession(Run run) {
        try (WriteTrace trace = run.sdk().traceWrites()) {
            return execute(run, only(Typed.set(run.draw().key(), run.draw().value())))
                            .isRefused()
                    ? 0
                    : trace.sessions().getFirst();
        }
    }

    /** The first request with an ID is a write, and the second one only gets its result. */
    private static void ask(Form form) {
        Run run = form.run();
        long session = openSession(run);
        if (session == 0) {
            return;
        }
        Typed typed = new Typed(form.draw());
        boolean isPlain = form.draw().oneIn(3);
        String key = form.draw().textKey();
        TransactionRequest.Builder meaning = isPlain ? only(Typed.set(text(key), text("v"))) : typed.drawAny();
        long birth = run.newest();
        RequestId id = isPlain
                ? new RequestId(session, birth, 2, key, "v")
                : new RequestId(session, birth, 2, typed.of(meaning));
        // A refused retry ends as unknown, because the first attempt may have been applied.
        if (run.evaluate(meaning.build()).isRefused()
                || form.write(meaning, c -> c.ask(id), c -> c.askAsync(id))
                        .effect()
                        .keys()
                        .isEmpty()) {
            return;
        }
        Form.say(run, form.name(), id);
        assertThat(form.call(c -> c.ask(id), c -> c.askAsync(id)).revision())
                .as("the revision of the retried write")
                .isEqualTo(run.lastRevision());
        KeyHistory history = run.cluster().admin().history(KeyRange.all()).after(run.present());
        assertThat(history.withOrigins(List.of(session)).stream())
                .isNotEmpty()
                .allMatch(KeyChange::isInSession)
                .allMatch(
                        change -> change.user().orElse("root").equals(run.user().name()));
        assertThat(history.withOrigins(List.of(session + 1)).stream()).noneMatch(KeyChange::isInSession);
        run.succeeded("sdk traceWrites");
    }

    /** It often fills the range first, so that the keys leave in parts, and then reads the past between those. */
    private static void deleteAll(Run run) {
        boolean fills = run.draw().oneIn(2);
        KeySpan span =
                fills ? Scans.prefix(text(run.draw().prefix())) : run.draw().span();
        for (ByteString key : run.draw().allKeys()) {
            if (fills && Scans.contains(span, key) && !run.draw().version(key).hasValue()) {
                execute(run, only(Typed.set(key, run.draw().value())));
            }
        }
        long first = run.newest() + 1;
        Form.say(run, "sdk deleteAll", span);
        Grounds.of(run.evaluate(Typed.deleting(span)))
                .judge(
                        run,
                        "sdk deleteAll",
                        () -> run.sdk().deleteAll(new Typed(run.draw()).of(span)),
                        count -> assertThat(count)
                                .isEqualTo(run.expect(Typed.deleting(span))
                                        .effect()
                                        .keys()
                                        .size()));
        for (long revision : run.model().changes(first - 1, run.newest() - 1).keySet()) {
            SdkReads.scanPast(run, run.draw().oneIn(2) ? span : run.draw().span(), revision);
        }
    }
}
