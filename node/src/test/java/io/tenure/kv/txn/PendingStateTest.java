package io.tenure.kv.txn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.Applier;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Entry;
import io.tenure.raft.RaftLog;
import io.tenure.stage.Inbox;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.LineParser;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PendingStateTest {
    private static final byte[] KEY = {'k'};
    private static final String LEASE = "LEASE 0000000000000007 2000";

    private final RaftLog log = new RaftLog();
    private final StateMachine store = new StateMachine();
    private final Applier applier =
            new Applier(store, () -> 0, unused(), unused(), unused(), (firstIndex, entries, leader) -> {});
    private long nowNanos;

    /** Each clock reading advances time by a millisecond. */
    private final TurnBudget budget = new TurnBudget(() -> nowNanos += 1_000_000);

    private final PendingState pendingState =
            new PendingState(log, store, budget, new RenewalNotes(() -> 0, 0), LeaseEnding.KEY_BYTES_MAX);

    /** A new leader whose applier lags can have all three entries unapplied. */
    @Test
    void aKeyFromBeforeTheFormatUpgradeSurvivesAPendingExpire() {
        append("SET k old 0", "FORMAT 2 0", "EXPIRE k 900 0");
        assertThat(pendingState.catchUp()).isTrue();

        applier.apply(1, List.of(log.entry(1), log.entry(2)));

        assertThat(pendingState.catchUp()).isTrue();
        assertThat(pendingState.hasRevisionWithoutDeadline(KEY, 0)).as("absent").isFalse();
        KeyState found = pendingState.find(KEY).state();
        assertThat(UTF_8.decode(pendingState.value(KEY)).toString()).isEqualTo("old");
        assertThat(found.revision).isEqualTo(2);
        assertThat(found.deadlineMillis).isEqualTo(900);
    }

    /** The key may have expired, which only the full evaluation checks. */
    @Test
    void aKeyWithATtlDoesNotUseTheCompareAndSetFastPath() {
        append("FORMAT 2 0", "SET k 1 0");
        applier.apply(1, List.of(log.entry(1)));
        assertThat(pendingState.catchUp()).isTrue();
        assertThat(pendingState.hasRevisionWithoutDeadline(KEY, 2)).isTrue();

        append("EXPIRE k 900 0");
        assertThat(pendingState.catchUp()).isTrue();
        assertThat(pendingState.hasRevisionWithoutDeadline(KEY, 2)).isFalse();
    }

    @Test
    void aTtlRenewalThatIsNotAppliedYetKeepsAKeyFromExpiring() {
        append("FORMAT 2 0", "SET k v UNTIL 900 0", "EXPIRE k 2000 0");
        applier.apply(1, List.of(log.entry(1), log.entry(2)));
        assertThat(pendingState.catchUp()).isTrue();

        assertThat(pendingState.isOverdue(ByteString.copyFrom(KEY), 1999)).isFalse();
        assertThat(pendingState.isOverdue(ByteString.copyFrom(KEY), 2000)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"799, true", "800, false"})
    void theOutlastsConditionSucceedsOnlyBelowTheRemainingTtl(long millis, boolean succeeds) throws TooLargeException {
        append("FORMAT 2 0", "SET k v UNTIL 900 0");
        applier.apply(1, List.of(log.entry(1), log.entry(2)));
        assertThat(pendingState.catchUp()).isTrue();
        TransactionRequest request = TransactionRequest.newBuilder()
                .addConditions(KeyCondition.newBuilder()
                        .setKey(ByteString.copyFrom(KEY))
                        .setOutlastsMillis(millis))
                .build();
        TransactionEvaluator evaluator = new TransactionEvaluator(request, pendingState, 2000, 100);
        budget.beginTurn();

        assertThat(evaluator.proceed(budget)).isTrue();
        assertThat(evaluator.result().held()).isEqualTo(succeeds);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET k %s 0", "TXN DEL other SET k %s 0"})
    void aLongEntryIsParsedIncrementally(String line) {
        append("FORMAT 2 0");
        applier.apply(1, List.of(log.entry(1)));
        append(line.formatted("\\xff".repeat(1 << 18)), "EXPIRE k 900 0");
        int turns = 0;
        do {
            budget.beginTurn();
            turns++;
        } while (!pendingState.prepare(List.of(ByteString.copyFrom(KEY))) && turns < 1000);

        assertThat(turns).isBetween(10, 20);
        assertThat(pendingState.catchUp()).isTrue();
        assertThat(pendingState.valueLength(KEY)).isEqualTo(1 << 18);
        assertThat(pendingState.find(KEY).state().revision).isEqualTo(2);
        assertThat(pendingState.find(KEY).state().deadlineMillis).isEqualTo(900);
    }

    @Test
    void aLongTransactionIsEvaluatedIncrementally() throws TooLargeException {
        append("FORMAT 2 0", "SET k start 0");
        applier.apply(1, List.of(log.entry(1), log.entry(2)));
        assertThat(pendingState.catchUp()).isTrue();
        KeyStep.Builder append = KeyStep.newBuilder()
                .setKind(StepKind.APPEND)
                .setKey(ByteString.copyFrom(KEY))
                .setValue(ByteString.copyFromUtf8("x"));
        TransactionEvaluator evaluator = new TransactionEvaluator(
                TransactionRequest.newBuilder()
                        .addAllSteps(Collections.nCopies(1000, append.build()))
                        .build(),
                pendingState,
                2000,
                0);
        int turns = 0;
        do {
            budget.beginTurn();
        } while (!evaluator.proceed(budget) && ++turns < 1000);

        assertThat(turns).isBetween(3, 10);
        assertThat(evaluator.result().steps().get(999).number()).isEqualTo(1005);
        assertThat(KeyValue.value(evaluator.changes().get(0).keyValue())).isEqualTo("start" + "x".repeat(1000));
    }

    /** Reading stops while the applier lags far behind, and goes on as soon as that has moved. */
    @Test
    void theEndOfALeaseFindsAKeyThatWasReadAfterThePreparation() {
        append("FORMAT 2 0", "FORMAT 3 0", "FORMAT 4 0", "FORMAT 5 0", "FORMAT 6 0");
        applier.apply(1, LongStream.rangeClosed(1, 5).mapToObj(log::entry).toList());
        assertThat(pendingState.prepareAll()).isTrue();

        append("SET k v " + LEASE + " 0");

        assertThat(pendingState.catchUp()).isTrue();
        assertThat(LeaseEnding.changes(pendingState, LeaseKeys.of(7), false, budget))
                .map(change -> ByteString.copyFrom(KeyValue.keyBytes(change.keyValue())))
                .containsExactly(ByteString.copyFrom(KEY), LeaseKeys.of(7));
    }

    @Test
    void theEndOfALeaseLeavesTheRestToASweepIfItMustSkipTooManyDeletedKeys() {
        append("FORMAT 2 0", "FORMAT 3 0", "FORMAT 4 0", "FORMAT 5 0", "FORMAT 6 0");
        applier.apply(1, LongStream.rangeClosed(1, 5).mapToObj(log::entry).toList());
        for (int i = 0; i <= LeaseEnding.SKIPPED_KEYS_MAX; i++) {
            append("SET k" + i + " v " + LEASE + " 0", "DEL k" + i + " 0");
        }
        append("SET z v " + LEASE + " 0");
        assertThat(pendingState.catchUp()).isTrue();
        List<KeyInterval> left = List.of(KeyInterval.ofKey(new byte[] {'z'}));

        LineEncoder encoder = new LineEncoder();
        encoder.append(LeaseEnding.changes(pendingState, LeaseKeys.of(7), false, budget), 1, log.lastIndex() + 1, 0);
        Entry part = encoder.finish().getFirst();
        log.append(part);

        assertThat(pendingState.catchUp()).isTrue();
        assertThat(pendingState.hasKeyOfEndedLease(() -> left)).as("unapplied").isTrue();
        assertThat(part.keyHash()).isEqualTo(Entry.MANY_KEYS);
        assertThat(part.keyHashes()).as("it concerns all keys").isEmpty();

        applier.apply(
                6,
                LongStream.rangeClosed(6, log.lastIndex()).mapToObj(log::entry).toList());

        assertThat(pendingState.catchUp()).isTrue();
        assertThat(store.appliedIndex()).isEqualTo(log.lastIndex());
        assertThat(pendingState.hasKeyOfEndedLease(() -> left)).as("applied").isTrue();
        assertThat(LeaseEnding.changes(pendingState, LeaseKeys.of(7), false, budget))
                .map(change -> ByteString.copyFrom(KeyValue.keyBytes(change.keyValue())))
                .containsExactly(ByteString.copyFromUtf8("z"), LeaseKeys.of(7));
    }

    /** The applier runs concurrently, so the store may already have some entries of the overlay. */
    @Test
    void aSetThatWasAppliedMeanwhileAddsOnlyOneVersion() {
        append("FORMAT 2 0", "FORMAT 6 0");
        applier.apply(1, List.of(log.entry(1), log.entry(2)));
        append("SET k 1 0", "SET k 2 0", "SET k 3 0");
        assertThat(pendingState.prepareAll()).isTrue();

        applier.apply(3, List.of(log.entry(3), log.entry(4)));

        assertThat(pendingState.counts(KEY)).isEqualTo(new PendingKeys.Counts(3, 3));
    }

    /** A new leader reads the end of its log to expire keys, even before it has applied the conversion. */
    @Test
    void writesThatWerePendingBeforeTheConversionAddNoVersion() {
        append("SET k 1 0", "SET k 2 0", "FORMAT 2 0", "FORMAT 6 0", "SET k 3 0");
        assertThat(pendingState.catchUp()).isTrue();
        applier.apply(1, List.of(log.entry(1), log.entry(2), log.entry(3), log.entry(4)));

        assertThat(pendingState.prepareAll()).isTrue();
        assertThat(pendingState.catchUp()).isTrue();
        assertThat(pendingState.counts(KEY)).isEqualTo(new PendingKeys.Counts(3, 2));
    }

    private void append(String... lines) {
        LineParser parser = new LineParser();
        for (String line : lines) {
            byte[] bytes = (line + "\n").getBytes(UTF_8);
            parser.parse(bytes, 0, bytes.length);
            log.append(parser.entry(1, log.lastIndex() + 1));
        }
    }

    private static <T> Inbox<T> unused() {
        return new Inbox<>(2, () -> {});
    }
}
