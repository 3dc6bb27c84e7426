package io.tenure.mutants;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mutant counts as killed only if its own test has failed because of it. */
@Tag("full")
final class MutantRunnerTest {
    private static final String KILLER = "PaperTest#halfOfTheVotesElectNobody";
    private static final String MAJORITY = "return half.length / 2 + 1;";

    @TempDir
    private Path work;

    @Test
    void aMutantThatFailsItsTestIsKilled() throws Exception {
        assertThat(run(MAJORITY, "return half.length / 2;", Duration.ofMinutes(2)))
                .contains("example: killed by " + KILLER)
                .endsWith("exit code 0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            return half.length / 2 + 1; | return 1 + half.length / 2;    | passes
            return half.length / 2 + 1; | return nothing;                | does not compile
            return half.length / 2 + 1; | throw new NoSuchMethodError(); | fails for another reason
            sorted                 | other                          | must occur once in Quorum
            record HardState       | record Other                   | occurs 0 times; it occurs in HardState
            """)
    void aMutantSurvivesUnlessItMakesItsOwnTestFail(String snippet, String replacement, String reason)
            throws Exception {
        assertThat(run(snippet, replacement, Duration.ofMinutes(2)))
                .contains("example: SURVIVED", reason)
                .endsWith("exit code 1");
    }

    @Test
    void aTestTimeoutDoesNotCountAsKillingTheMutant() throws Exception {
        assertThat(run(MAJORITY, "return half.length / 2;", Duration.ZERO))
                .contains("example: SURVIVED", "did not end")
                .endsWith("exit code 1");
    }

    @Test
    void aSimulatorScriptKillsAMutantOnlyByViolatingTheExpectedInvariant() {
        Killer killer = Killer.parse("Script.FIGURE_8 LeaderCompleteness");
        assertThat(killer.accepts(new AssertionError("VIOLATED LeaderCompleteness: entry 2")))
                .isTrue();
        assertThat(killer.accepts(new AssertionError("VIOLATED Progress: no leader")))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"NoSuchTest#runs", "PaperTest#noSuchMethod", "MutantRunnerTest#run", "Script.NO_SUCH_SCRIPT Progress"})
    void aMutantMustNameAnExistingTest(String killer) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Killer.parse(killer).checkExists(Checkout.current()));
    }

    @ParameterizedTest
    @CsvSource({
        "Rule: r/Killed by: A#b",
        "Rule: r/Killed by: --seeds 1000//In: A/- a",
        "Rule: r/Killed by: A#b//In: A/+ a",
        "Rule: r/Killed by: A#b//In: A/-/+ a",
        "Killed by: A#b//In: A/- a"
    })
    void aMalformedFileIsRefused(String lines) {
        assertThatIllegalArgumentException().isThrownBy(() -> Mutant.parse(lines.replace('/', '\n')));
    }

    @Test
    void aSnippetIgnoresFormattingAndCommentsButMatchesWholeWords() {
        Snippet snippet = new Snippet("a && b");
        assertThat(snippet.findIn("if (a // why\n    && b) {")).containsExactly(new Snippet.Range(4, 21));
        assertThat(snippet.findIn("/* a && b */ \"a && b\"; data && b")).isEmpty();
    }

    private String run(String snippet, String replacement, Duration limit) throws IOException, InterruptedException {
        String text = "Rule: r\nKilled by: " + KILLER + "\n\nIn: Quorum\n- " + snippet + "\n+ " + replacement;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (MutantRunner runner = new MutantRunner(Checkout.current(), work, limit)) {
            PrintStream out = new PrintStream(output, true, UTF_8);
            int exitCode = runner.runAll(List.of("example"), name -> Mutant.parse(text), false, out);
            return output.toString(UTF_8) + "exit code " + exitCode;
        }
    }
}
