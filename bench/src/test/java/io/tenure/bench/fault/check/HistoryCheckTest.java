package io.tenure.bench.fault.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.fault.check.Exchange.Outcome;
import io.tenure.bench.fault.check.KeyRequest.Guard;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HistoryCheckTest {
    private static final Version A = new Version(3, "a");
    private static final Version B = new Version(5, "b");
    private static final Version GONE = new Version(7, null);
    private static final KeyRequest TAKE_B = KeyRequest.set("b", Guard.ABSENT, Version.ABSENT);
    private static final KeyRequest SWAP = KeyRequest.set("b", Guard.REVISION, A);
    private static final KeyRequest DELETE = KeyRequest.delete(Guard.NONE, Version.ABSENT);
    private static final Exchange FIRST = at(10, KeyRequest.set("a", Guard.ABSENT, Version.ABSENT), Outcome.CHANGED, A);

    @Test
    void aLinearizableHistoryPasses() {
        assertThat(check(
                        List.of(A, B, GONE),
                        at(11, KeyRequest.READ, Outcome.FOUND, Version.ABSENT),
                        at(20, TAKE_B, Outcome.CONDITION_FAILED, A),
                        at(30, SWAP, Outcome.CHANGED, B),
                        at(40, DELETE, Outcome.CHANGED, GONE),
                        at(50, DELETE, Outcome.FOUND, Version.ABSENT)))
                .isEmpty();
    }

    @Test
    void aWriteWithUnknownOutcomeMayApplyLateOrNever() {
        assertThat(check(List.of(A), at(20, SWAP, Outcome.UNKNOWN, null))).isEmpty();
        assertThat(check(List.of(A, B), at(20, SWAP, Outcome.UNKNOWN, null), at(30, KeyRequest.READ, Outcome.FOUND, A)))
                .isEmpty();
    }

    @Test
    void deletesWithUnknownOutcomeAreMatchedByTheirGuards() {
        assertThat(check(
                        List.of(A, new Version(4, null), B, GONE),
                        at(20, DELETE, Outcome.UNKNOWN, null),
                        at(30, KeyRequest.delete(Guard.VALUE, A), Outcome.UNKNOWN, null),
                        at(40, TAKE_B, Outcome.CHANGED, B)))
                .isEmpty();
    }

    @Test
    void setIfAbsentOverAnExistingValueIsReported() {
        assertThat(check(List.of(A, B), at(20, TAKE_B, Outcome.CHANGED, B)))
                .singleElement()
                .asString()
                .contains("must not have changed");
    }

    @Test
    void aWronglyFailedConditionIsReported() {
        assertThat(check(List.of(A), at(20, SWAP, Outcome.CONDITION_FAILED, null)))
                .singleElement()
                .asString()
                .contains("matches no version");
    }

    @Test
    void aConflictWithAWrongRevisionIsReported() {
        assertThat(check(List.of(A), at(20, TAKE_B, Outcome.CONDITION_FAILED, new Version(2, "a"))))
                .singleElement()
                .asString()
                .contains("matches no version");
    }

    @Test
    void aRefusedWriteThatTookEffectIsReported() {
        assertThat(check(List.of(A, B), at(20, SWAP, Outcome.CONDITION_FAILED, null)))
                .singleElement()
                .asString()
                .contains("no acknowledged or unknown write");
        assertThat(check(List.of(A, B), at(20, SWAP, Outcome.NOT_DONE, null)))
                .singleElement()
                .asString()
                .contains("no acknowledged or unknown write");
    }

    @Test
    void aLostWriteIsReported() {
        assertThat(check(List.of(A), at(20, SWAP, Outcome.CHANGED, B)))
                .singleElement()
                .asString()
                .contains("is not in the log");
    }

    @Test
    void aWriteAppliedTwiceIsReported() {
        assertThat(check(
                        List.of(A, B, new Version(6, "b")),
                        at(20, KeyRequest.set("b", Guard.NONE, A), Outcome.UNKNOWN, null)))
                .singleElement()
                .asString()
                .contains("no acknowledged or unknown write");
    }

    @Test
    void twoDeletesWithTheSameRevisionAreReported() {
        assertThat(check(
                        List.of(A, GONE), at(20, DELETE, Outcome.CHANGED, GONE), at(21, DELETE, Outcome.CHANGED, GONE)))
                .singleElement()
                .asString()
                .contains("shares its entry");
    }

    @Test
    void aStaleReadOfADeletedKeyIsReported() {
        assertThat(check(
                        List.of(A, GONE),
                        at(20, DELETE, Outcome.CHANGED, GONE),
                        at(30, KeyRequest.READ, Outcome.FOUND, A)))
                .singleElement()
                .asString()
                .contains("matches no version");
    }

    @Test
    void aViolationOfRealTimeOrderIsReported() {
        assertThat(check(List.of(A, B), at(0, SWAP, Outcome.CHANGED, B)))
                .singleElement()
                .asString()
                .contains("began after");
        assertThat(check(List.of(A, B), at(20, KeyRequest.READ, Outcome.FOUND, B), at(30, SWAP, Outcome.UNKNOWN, null)))
                .singleElement()
                .asString()
                .contains("no acknowledged or unknown write");
    }

    private static Exchange at(long nanos, KeyRequest request, Outcome outcome, Version observed) {
        return new Exchange(request, outcome, observed, nanos, nanos + 5);
    }

    private static List<String> check(List<Version> log, Exchange... besideFirst) {
        List<Exchange> history = new ArrayList<>(List.of(besideFirst));
        history.add(FIRST);
        Violations violations = new Violations();
        HistoryCheck.run("k", history, log, violations);
        return violations.list();
    }
}
