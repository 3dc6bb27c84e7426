package io.tenure.bench.fault.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.fault.check.Version;
import io.tenure.bench.fault.check.Violations;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CounterLoadTest {
    private static final Version ONE = new Version(3, "1");
    private static final Version TWO = new Version(5, "2");

    @Test
    void aCounterThatEqualsTheSumOfItsIncrementsPassesTheCheck() {
        assertThat(check(List.of(ONE, TWO), TWO, ONE)).isEmpty();
    }

    @Test
    void twoIncrementsThatReturnTheSameValueAreReported() {
        assertThat(check(List.of(ONE, TWO), ONE, ONE))
                .singleElement()
                .asString()
                .contains("returned twice");
        assertThat(check(List.of(ONE, TWO), ONE, new Version(5, "1")))
                .singleElement()
                .asString()
                .contains("returned twice");
    }

    @Test
    void aDuplicatedIncrementIsReported() {
        assertThat(check(List.of(ONE, TWO), TWO)).singleElement().asString().contains("is logged as 2 after 1");
    }

    @Test
    void aLostIncrementIsReported() {
        assertThat(check(List.of(ONE, new Version(5, "1")), ONE, TWO))
                .singleElement()
                .asString()
                .contains("addition 2 in the log");
    }

    private static List<String> check(List<Version> log, Version... observed) {
        Violations violations = new Violations();
        CounterLoad counter = new CounterLoad("n", violations);
        List.of(observed).forEach(counter::recordSum);
        counter.verify(Map.of("n", log));
        return violations.list();
    }
}
