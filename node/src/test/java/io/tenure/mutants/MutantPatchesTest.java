package io.tenure.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every mutant still matches the source, and names a test that exists. {@code node/mutants.sh} compiles the mutants and
 * runs those tests.
 */
@Tag("rules")
final class MutantPatchesTest {
    private static final Checkout CHECKOUT = Checkout.current();

    static List<String> names() {
        return CHECKOUT.mutantNames();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("names")
    void eachMutantAppliesToTheSourceAndNamesAnExistingTest(String name) {
        Mutant mutant = CHECKOUT.mutant(name);
        assertThat(mutant.applyTo(CHECKOUT.mainFiles()))
                .as(name)
                .isNotEmpty()
                .allSatisfy((file, text) -> assertThat(text.equals(Checkout.read(file)))
                        .as("%s is unchanged", file)
                        .isFalse());
        mutant.killer().checkExists(CHECKOUT);
    }

    @Test
    void noTwoMutantsBreakTheSameRule() {
        assertThat(names()).map(name -> CHECKOUT.mutant(name).rule()).doesNotHaveDuplicates();
    }
}
