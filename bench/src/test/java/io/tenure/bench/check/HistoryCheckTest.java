package io.tenure.bench.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.check.Exchange.Answer;
import io.tenure.bench.check.Request.Guard;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HistoryCheckTest {
    private static final Version A = new Version(3, "a");
    private static final Version B = new Version(5, "b");
    private static final Version GONE = new Version(7, null);
    private static final Request TAKE_B = Request.set("b", Guard.ABSENT, Version.ABSENT);
    private static final Request SWAP = Request.set("b", Guard.REVISION, A);
    private static final Request DELETE = Request.delete(Guard.NONE, Version.ABSENT);
    private static final Exchange FIRST = at(10, Request.set("a", Guard.ABSENT, Version.ABSENT), Answer.CHANGED, A);

    @Test
    void theTruthPasses() {
        assertThat(check(
                        List.of(A, B, GONE),
                        at(11, Request.READ, Answer.FOUND, Version.ABSENT),
                        at(20, TAKE_B, Answer.DID_NOT_HOLD, A),
                        at(30, SWAP, Answer.CHANGED, B),
                        at(40, DELETE, Answer.CHANGED, GONE),
                        at(50, DELETE, Answer.FOUND, Version.ABSENT)))
                .isEmpty();
    }

    @Test
    void anUnknownWriteMayComeLateOrNever() {
        assertThat(check(List.of(A), at(20, SWAP, Answer.UNKNOWN, null))).isEmpty();
        assertThat(check(List.of(A, B), at(20, SWAP, Answer.UNKNOWN, null), at(30, Request.READ, Answer.FOUND, A)))
                .isEmpty();
    }

    @Test
    void unknownDeletionsGoWhereTheyFit() {
        assertThat(check(
                        List.of(A, new Version(4, null), B, GONE),
                        at(20, DELETE, Answer.UNKNOWN, null),
                        at(30, Request.delete(Guard.VALUE, A), Answer.UNKNOWN, null),
                        at(40, TAKE_B, Answer.CHANGED, B)))
                .isEmpty();
    }

    @Test
    void aLockHasTwoHolders() {
        assertThat(check(List.of(A, B), at(20, TAKE_B, Answer.CHANGED, B)))
                .singleElement()
                .asString()
                .contains("must not have changed");
    }

    @Test
    void aConditionFailsThatHeld() {
        assertThat(check(List.of(A), at(20, SWAP, Answer.DID_NOT_HOLD, null)))
                .singleElement()
                .asString()
                .contains("true of no version");
    }

    @Test
    void aConflictTellsAnotherRevision() {
        assertThat(check(List.of(A), at(20, TAKE_B, Answer.DID_NOT_HOLD, new Version(2, "a"))))
                .singleElement()
                .asString()
                .contains("true of no version");
    }

    @Test
    void aWriteThatWasDeniedTakesEffect() {
        assertThat(check(List.of(A, B), at(20, SWAP, Answer.DID_NOT_HOLD, null)))
                .singleElement()
                .asString()
                .contains("nobody was told");
        assertThat(check(List.of(A, B), at(20, SWAP, Answer.NOT_DONE, null)))
                .singleElement()
                .asString()
                .contains("nobody was told");
    }

    @Test
    void aWriteIsLost() {
        assertThat(check(List.of(A), at(20, SWAP, Answer.CHANGED, B)))
                .singleElement()
                .asString()
                .contains("is not in the log");
    }

    @Test
    void aWriteTakesEffectTwice() {
        assertThat(check(
                        List.of(A, B, new Version(6, "b")),
                        at(20, Request.set("b", Guard.NONE, A), Answer.UNKNOWN, null)))
                .singleElement()
                .asString()
                .contains("nobody was told");
    }

    @Test
    void twoDeleteTheSame() {
        assertThat(check(List.of(A, GONE), at(20, DELETE, Answer.CHANGED, GONE), at(21, DELETE, Answer.CHANGED, GONE)))
                .singleElement()
                .asString()
                .contains("shares its entry");
    }

    @Test
    void aDeletedKeyIsRead() {
        assertThat(check(List.of(A, GONE), at(20, DELETE, Answer.CHANGED, GONE), at(30, Request.READ, Answer.FOUND, A)))
                .singleElement()
                .asString()
                .contains("true of no version");
    }

    @Test
    void realTimeIsNotKept() {
        assertThat(check(List.of(A, B), at(0, SWAP, Answer.CHANGED, B)))
                .singleElement()
                .asString()
                .contains("began after");
        assertThat(check(List.of(A, B), at(20, Request.READ, Answer.FOUND, B), at(30, SWAP, Answer.UNKNOWN, null)))
                .singleElement()
                .asString()
                .contains("nobody was told");
    }

    private static Exchange at(long nanos, Request request, Answer answer, Version told) {
        return new Exchange(request, answer, told, nanos, nanos + 5);
    }

    private static List<String> check(List<Version> log, Exchange... besideFirst) {
        List<Exchange> history = new ArrayList<>(List.of(besideFirst));
        history.add(FIRST);
        Violations violations = new Violations();
        HistoryCheck.run("k", history, log, violations);
        return violations.list();
    }
}
