package io.tenure;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code BUGS_OF_OTHER_SYSTEMS.md} names only tests that exist, and lists every scenario test. */
@Tag("rules")
final class BugsOfOtherSystemsTest {
    private static final Pattern ROW = Pattern.compile("\\| (\\d+) \\|[^|]+\\|([^|]+)\\|");
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");
    private static final Pattern TEST = Pattern.compile("@(?:ParameterizedTest|Test|Property)\\b[^;]*?void (\\w+)\\(");

    /** Text of each source file of tests, by the name of its class. */
    private final Map<String, String> tests = new TreeMap<>();

    private final Path folder = Repository.ROOT.resolve("node/src/test");
    private final List<MatchResult> rows = ROW.matcher(read(folder.resolve("BUGS_OF_OTHER_SYSTEMS.md")))
            .results()
            .toList();

    BugsOfOtherSystemsTest() {
        for (String file : Repository.files(".*/src/test/java/.*\\.java")) {
            tests.put(Path.of(file).getFileName().toString().replace(".java", ""), Repository.read(file));
        }
    }

    @Test
    void everyListedTestScriptAndMutantExists() {
        for (MatchResult row : rows) {
            List<String> names = NAME.matcher(row.group(2))
                    .results()
                    .map(name -> name.group(1))
                    .toList();
            assertThat(names).as("item %s", row.group(1)).isNotEmpty().allMatch(this::exists);
        }
    }

    @Test
    void everyScenarioTestIsListed() {
        List<String> named = rows.stream()
                .flatMap(row -> NAME.matcher(row.group(2)).results())
                .map(name -> name.group(1))
                .toList();
        tests.forEach((name, text) -> {
            if (name.endsWith("ScenarioTest")) {
                Matcher test = TEST.matcher(text);
                assertThat(test.results().map(each -> name + '.' + each.group(1)))
                        .as(name)
                        .isNotEmpty()
                        .allMatch(named::contains);
            }
        });
    }

    private boolean exists(String name) {
        if (name.endsWith(".mutant")) {
            return Files.exists(folder.resolve("mutants").resolve(name));
        }
        int dot = name.indexOf('.');
        String text = tests.get(dot < 0 ? name : name.substring(0, dot));
        if (text == null || dot < 0) {
            return text != null;
        }
        String member = name.substring(dot + 1);
        return name.startsWith("Script.")
                ? Pattern.compile("(?m)^    " + member + "( \\{|\\()")
                        .matcher(text)
                        .find()
                : TEST.matcher(text).results().anyMatch(test -> test.group(1).equals(member));
    }

    private static String read(Path path) {
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
