package io.tenure.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every mutant still matches the source, compiles, and names a test that exists. {@code node/mutants.sh} runs those
 * tests.
 */
final class MutantPatchesTest {
    private static final Checkout CHECKOUT = Checkout.current();
    private static final MutantCompiler COMPILER = new MutantCompiler();

    static List<String> names() {
        return CHECKOUT.mutantNames();
    }

    @AfterAll
    static void close() throws IOException {
        COMPILER.close();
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

    @Tag("full")
    @ParameterizedTest(name = "{0}")
    @MethodSource("names")
    void compiles(String name, @TempDir Path classes) throws IOException {
        COMPILER.compile(CHECKOUT.mutant(name).applyTo(CHECKOUT.mainFiles()), classes);
        assertThat(classes).isNotEmptyDirectory();
    }

    @Test
    void noTwoMutantsBreakTheSameRule() {
        assertThat(names()).map(name -> CHECKOUT.mutant(name).rule()).doesNotHaveDuplicates();
    }
}
