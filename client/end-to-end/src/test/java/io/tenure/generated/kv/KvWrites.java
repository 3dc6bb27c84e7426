package io.tenure.generated.kv;

import static io.tenure.generated.sdk.Typed.only;
import static io.tenure.generated.sdk.Typed.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.cli.KvRun;
import io.tenure.generated.Call;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.generated.sdk.Grounds;
import io.tenure.generated.sdk.SdkRecipes;
import io.tenure.generated.sdk.SdkWrites;
import io.tenure.generated.sdk.Typed;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Scans;
import io.tenure.reference.random.Arguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands that write keys. */
public final class KvWrites {
    public static final List<Call> ALL = List.of(
            new Call("kv set", 2, KvWrites::set),
            new Call("kv mset", 1, KvWrites::setMany),
            new Call("kv add", 1, KvWrites::add),
            new Call("kv expire", 1, KvWrites::expire),
            new Call("kv delete", 1, KvWrites::delete),
            new Call("kv delete-prefix", 2, KvWrites::deletePrefix),
            new Call("kv txn", 3, KvWrites::transact),
            new Call("kv lock", 1, KvWrites::lock));

    private KvWrites() {}

    /** Often adds the options for conditions, which apply to the key of each step. */
    private static void drawCondition(Run run, KvCommand command, TransactionRequest.Builder txn) {
        Map<KeyCondition.TestCase, KeyCondition.Builder> byKind = new EnumMap<>(KeyCondition.TestCase.class);
        while (run.draw().random().nextInt(5) < 3) {
            KeyCondition.Builder condition =
                    new Typed(run.draw()).drawCondition(txn.getSteps(0).getKey());
            byKind.put(condition.getTestCase(), condition);
        }
        if (byKind.values().stream().anyMatch(each -> each.hasPresent() && !each.getPresent())) {
            byKind.remove(KeyCondition.TestCase.VALUE);
        }
        txn.getStepsList()
                .forEach(step -> byKind.values().forEach(each -> txn.addConditions(each.setKey(step.getKey()))));
        byKind.forEach((kind, condition) -> {
            switch (kind) {
                case PRESENT -> command.flag(condition.getPresent() ? "--if-present" : "--if-absent", true);
                case VALUE -> command.option("--if-value", condition.getValue());
                default -> command.option("--if-revision", condition.getRevision());
            }
        });
    }

    private static void set(Run run) throws IOException {
        KeyStep.Builder set = Typed.set(run.draw().key(), run.draw().value());
        KvCommand command = new KvCommand(run, "set").maybeHex().add(set.getKey());
        if (run.draw().oneIn(4)) {
            command.option("--file", command.file(set.getValue(), true))
                    .flag("--raw", !set.getValue().isValidUtf8());
        } else {
            command.add(set.getValue());
        }
        if (run.draw().oneIn(2)) {
            command.option(
                    "--ttl",
                    Times.drawDuration(
                            run.draw(),
                            set.setMillisFromNow(run.draw().ttlMillis()).getMillisFromNow()));
        }
        TransactionRequest.Builder txn = only(set);
        drawCondition(run, command, txn);
        if (txn.getConditionsCount() > 0
                || set.hasMillisFromNow()
                || !set.getKey().isValidUtf8()
                || !set.getValue().isValidUtf8()) {
            check(run, command, txn);
        } else if (send(run, command, txn.build()) != null && !command.isText()) {
            command.require(0, List.of(command.object("key", set.getKey(), "outcome", "done")));
        }
    }

    private static void setMany(Run run) {
        KvCommand command = new KvCommand(run, "mset").maybeHex();
        TransactionRequest.Builder txn = TransactionRequest.newBuilder();
        for (int left = run.draw().count(Cluster.SIZES.changedKeysMax()); left > 0; left--) {
            KeyStep.Builder set = Typed.set(run.draw().key(), run.draw().value());
            command.add(set.getKey(), set.getValue());
            txn.addSteps(set);
        }
        check(run, command, txn);
    }

    private static void add(Run run) {
        KeyStep.Builder add =
                step(StepKind.ADD, run.draw().key()).setAmount(run.draw().amount());
        KvCommand command = new KvCommand(run, "add").maybeHex().add(add.getKey());
        TransactionRequest.Builder txn = only(add);
        drawCondition(run, command, txn);
        check(run, add.getAmount() == 1 ? command : command.add(add.getAmount()), txn);
    }

    private static void expire(Run run) {
        KeyStep.Builder expire = step(
                StepKind.EXPIRE,
                run.draw().oneIn(4) ? run.draw().key() : run.draw().presentKey());
        String time = run.draw().oneIn(3)
                ? "never"
                : Times.drawDuration(
                        run.draw(),
                        expire.setMillisFromNow(run.draw().ttlMillis()).getMillisFromNow());
        KvCommand command = new KvCommand(run, "expire").maybeHex().add(expire.getKey(), time);
        TransactionRequest.Builder txn = only(expire);
        drawCondition(run, command, txn);
        check(run, command, txn.addConditions(Typed.exists(expire.getKey(), true)));
    }

    private static void delete(Run run) {
        KvCommand command = new KvCommand(run, "delete").maybeHex();
        TransactionRequest.Builder txn = TransactionRequest.newBuilder();
        Stream.generate(run.draw()::key)
                .limit(run.draw().count(Cluster.SIZES.changedKeysMax()))
                .forEach(key -> {
                    command.add(key);
                    txn.addSteps(step(StepKind.DELETE, key));
                });
        drawCondition(run, command, txn);
        check(run, command, txn);
    }

    private static void transact(Run run) {
        KvCommand command = new KvCommand(run, "txn").maybeHex();
        TransactionRequest.Builder txn = new Typed(run.draw()).drawPlain();
        for (KeyCondition condition : txn.getConditionsList()) {
            switch (condition.getTestCase()) {
                case PRESENT -> command.add(condition.getPresent() ? "if-present" : "if-absent", condition.getKey());
                case VALUE -> command.add("if-value", condition.getKey(), condition.getValue());
                default -> command.add("if-revision", condition.getKey(), condition.getRevision());
            }
        }
        for (KeyStep step : txn.getStepsList()) {
            String verb = step.getKind().name();
            command.add(
                    run.draw().oneIn(4) ? verb.replace("DELETE", "del") : verb.toLowerCase(Locale.ROOT), step.getKey());
            switch (step.getKind()) {
                case SET, APPEND -> command.add(step.getValue());
                case ADD -> command.add(step.getAmount());
                case EXPIRE ->
                    command.add(
                            step.hasMillisFromNow()
                                    ? Times.drawDuration(run.draw(), step.getMillisFromNow())
                                    : "never");
                default -> {}
            }
        }
        check(run, command, txn);
    }

    /**
     * Runs a command that is one transaction, and compares its output if that is text. With a request ID it is run
     * again, which must change nothing. Returns null if it was refused.
     */
    private static TransactionReply send(Run run, KvCommand command, TransactionRequest txn) {
        boolean mayAsk = run.draw().oneIn(4) && !run.evaluate(txn).isRefused();
        long session = mayAsk ? SdkWrites.openSession(run) : 0;
        // A refused retry ends as unknown, and the write that has opened the session may cause that.
        if (session != 0 && !run.evaluate(txn).isRefused()) {
            command.option("--ask", session + "." + run.newest() + ".2");
        }
        command.drawText();
        if (!command.run(Grounds.of(run.evaluate(txn)))) {
            return null;
        }
        TransactionReply reply = run.expect(txn).reply();
        if (command.isText()) {
            requireText(command, txn, reply);
        }
        if (session != 0 && reply.getChanged()) {
            KvRun again = command.again();
            assertThat(again.exitCode()).as("%s", again).isZero();
            if (command.name().equals("add")) {
                long sum = reply.getSteps(0).getNumber();
                assertThat(again.out()).containsPattern("(^|\"sum\":)" + sum + "\\b");
            }
        }
        return reply;
    }

    private static void requireText(KvCommand command, TransactionRequest txn, TransactionReply reply) {
        Stream<String> lines = IntStream.range(0, reply.getStepsCount()).mapToObj(i -> switch (txn.getSteps(i)
                .getKind()) {
            case GET -> command.printed(reply.getSteps(i).getPrevious().getValue(), false);
            case DELETE -> reply.getSteps(i).getChanged() ? "1" : "0";
            case ADD, APPEND -> Long.toString(reply.getSteps(i).getNumber());
            default -> "OK";
        });
        boolean isOneLine = reply.getHeld() && (command.name().equals("mset") || txn.getStepsCount() == 0);
        command.requireText(reply.getHeld() ? 0 : 4, isOneLine ? Stream.of("OK") : lines);
        if (!reply.getHeld()) {
            KeyVersion found = reply.getFailedKey();
            assertThat(command.result().err())
                    .contains(found.hasValue() ? "' has revision " + found.getRevision() + " and " : "' is absent");
            if (found.hasValue() && found.getValue().toStringUtf8().matches("[\\w.-]{0,50}")) {
                assertThat(command.result().err()).endsWith("value '" + command.spell(found.getValue()) + "'\n");
            }
            assertThat(command.result().err().contains("64-bit"))
                    .isEqualTo(reply.getFailedAt() >= txn.getConditionsCount());
        }
    }

    private static void check(Run run, KvCommand command, TransactionRequest.Builder txn) {
        TransactionReply reply = send(run, command, txn.build());
        if (reply == null || command.isText()) {
            return;
        }
        Map<String, Object> conflict = null;
        if (!reply.getHeld()) {
            int step = reply.getFailedAt() - txn.getConditionsCount();
            conflict = KvReads.found(
                    command,
                    step < 0
                            ? txn.getConditions(reply.getFailedAt()).getKey()
                            : txn.getSteps(step).getKey(),
                    reply.getFailedKey());
            conflict.put("position", reply.getFailedAt());
        }
        List<Map<String, Object>> results = IntStream.range(0, reply.getStepsCount())
                .mapToObj(i -> result(command, txn.getSteps(i), reply.getSteps(i)))
                .toList();
        command.require(
                reply.getHeld() ? 0 : 4,
                List.of(command.object(
                        "key",
                        txn.getStepsCount() == 1 ? txn.getSteps(0).getKey() : null,
                        "outcome",
                        reply.getHeld() ? "done" : "did not hold",
                        "changed",
                        reply.getChanged(),
                        "revision",
                        reply.getChanged() ? run.lastRevision() : null,
                        "conflict",
                        conflict,
                        "results",
                        results)));
    }

    private static Map<String, Object> result(KvCommand command, KeyStep step, StepReply reply) {
        Map<String, Object> result = command.object("key", step.getKey(), "revision", reply.getRevision());
        switch (step.getKind()) {
            case GET -> result.putAll(KvReads.found(command, step.getKey(), reply.getPrevious()));
            case DELETE -> result.put("deleted", reply.getChanged());
            case ADD -> result.put("sum", reply.getNumber());
            case APPEND -> result.put("length", reply.getNumber());
            default -> {}
        }
        return result;
    }

    private static void deletePrefix(Run run) {
        ByteString prefix = run.draw().oneIn(5)
                ? run.draw().pick(run.draw().keys())
                : Arguments.text(run.draw().prefix());
        KeySpan span = Scans.prefix(prefix);
        KvCommand command = new KvCommand(run, "delete-prefix").maybeHex().add(prefix);
        boolean lacksAll = !command.drawFlag("--all", 2) && prefix.isEmpty();
        boolean isDryRun = command.drawFlag("--dry-run", 5);
        command.drawText();
        if (command.run((isDryRun ? Grounds.ofSpan(run, span) : Grounds.of(run.evaluate(Typed.deleting(span))))
                .orInvalid(lacksAll))) {
            int count = Scans.all(run.model(), span, run.present()).size();
            command.requireNumber(isDryRun ? "wouldDelete" : "deleted", count);
            if (!isDryRun && !run.expect(Typed.deleting(span)).effect().keys().isEmpty()) {
                Revert.maybeUndo(run, command, span);
            }
        }
    }

    /** The command saves the fencing token. The lock's value names the process, so it comes from the history. */
    private static void lock(Run run) throws IOException {
        ByteString key = Arguments.text(run.draw().textKey().replaceFirst("^-", ""));
        Path token = run.cluster().directory().resolve("fencing-token");
        KvCommand command = new KvCommand(run, "lock")
                .flag(key.toStringUtf8(), true)
                .option("--wait", 0)
                .option("--ttl", "1d")
                .add("sh", "-c", "printf %s $TENURE_FENCING_TOKEN > \"$0\"", token);
        Run.Verdict verdict = run.evaluate(SdkRecipes.claim(key, ByteString.EMPTY));
        if (command.run(Grounds.of(verdict))) {
            command.require(verdict.reply().getHeld() ? 0 : 4);
            if (verdict.reply().getHeld()) {
                long revision = Long.parseLong(Files.readString(token));
                run.expect(SdkRecipes.claim(
                        key,
                        Arguments.text(
                                run.sdk().at(revision).get(key.toStringUtf8()).orElseThrow())));
                assertThat(revision).isEqualTo(run.lastRevision());
                run.expect(SdkRecipes.release(key, revision));
            }
        }
    }
}
