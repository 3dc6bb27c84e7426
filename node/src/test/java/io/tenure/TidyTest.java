package io.tenure;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Repository;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the style rules that no compiler checks. Each failure names the file and the line. */
@Tag("rules")
final class TidyTest {

    private static final int METHOD_LINES_MAX = 70;

    private static final Pattern UNFINISHED = Pattern.compile("\\b(?:TO" + "DO|FIX" + "ME)\\b");
    private static final Pattern SLEEP = Pattern.compile("\\bThread\\s*\\.\\s*sleep\\b|\\bimport static .*\\.sleep;");
    private static final Pattern EMPTY_NAME =
            Pattern.compile("\\b(?:class|interface|enum|record)\\s+(\\w*(?:Manager|Impl|Utils?|Helper|Context))\\b");
    private static final Pattern CODE_IN_A_PAGE = Pattern.compile("`([A-Z][a-z]\\w*)(?:\\.(\\w+))?[^`]*`");
    private static final Pattern TYPE = Pattern.compile("\\b(?:class|interface|enum|record)\\s+\\w+");
    private static final Pattern BODY = Pattern.compile("[)\\w>\\]]\\s*$");
    private static final Pattern NOISE = Pattern.compile(
            // text blocks, strings, characters, comments
            "\"\"\".*?(?<!\\\\)\"\"\"|\"(?:[^\"\\\\\\n]|\\\\.)*+\"|'(?:[^'\\\\\\n]|\\\\.)++'|//[^\\n]*+"
                    + "|/\\*.*?\\*/",
            Pattern.DOTALL);

    /** A source file's text, and a copy without comments and strings that keeps the line numbers. */
    private record Source(Path path, List<String> lines, List<String> code) {

        boolean isProduct() {
            return path.toString().replace('\\', '/').contains("/src/main/java/");
        }

        /** A package may have classes in several modules. */
        String packagePath() {
            return path.getParent().toString().replace('\\', '/').replaceFirst(".*?/java/", "");
        }

        String at(int line) {
            return path + ":" + (line + 1);
        }
    }

    private static final List<Source> SOURCES = sources();

    @Test
    void methodsAreShort() {
        List<String> complaints = new ArrayList<>();
        for (Source source : SOURCES) {
            longMethods(source, complaints);
        }
        assertThat(complaints)
                .as("methods of more than %d lines", METHOD_LINES_MAX)
                .isEmpty();
    }

    @Test
    void packagesAreDescribed() {
        List<String> described = SOURCES.stream()
                .filter(source -> source.path.endsWith("package-info.java"))
                .map(Source::packagePath)
                .toList();
        assertThat(SOURCES.stream()
                        .filter(Source::isProduct)
                        .map(Source::packagePath)
                        .distinct())
                .as("packages, each of which needs a package-info.java")
                .isSubsetOf(described);
    }

    /**
     * A class that a page names must be declared or quoted in the code, and a member must occur in the source of its
     * class.
     */
    @Test
    void internalDocsNameOnlyCodeThatExists() {
        Map<String, String> textByType = new HashMap<>();
        for (Source source : SOURCES) {
            String text = String.join("\n", source.lines);
            Matcher names = Pattern.compile(TYPE + "|\"[A-Z]\\w+\"").matcher(text);
            while (names.find()) {
                String name = names.group().replaceAll("\\w+\\s+|\"", "");
                textByType.merge(name, text, String::concat);
            }
        }
        List<String> complaints = new ArrayList<>();
        for (String page : Repository.files("(ARCHITECTURE|docs/internals/(?!etcd|profiles|testing).*)\\.md")) {
            Matcher named = CODE_IN_A_PAGE.matcher(Repository.read(page));
            while (named.find()) {
                String text = textByType.getOrDefault(named.group(1), "");
                String member = named.group(2) == null ? named.group(1) : named.group(2);
                if (!Pattern.compile("\\b" + member + "\\b").matcher(text).find()) {
                    complaints.add(page + " names " + named.group());
                }
            }
        }
        assertThat(complaints).isEmpty();
    }

    @Test
    void commentLinesOutsideJavaFitIn120Columns() {
        Pattern comment = Pattern.compile("(?m)^ *(?:(?:#|//|/?\\*+) .*|<!--(?s:.*?)-->)");
        List<String> complaints = new ArrayList<>();
        for (String file : Repository.files(".*\\.(sh|bash|js|py|proto|ya?ml)|.*pom\\.xml|(\\.ci|deploy)/[^.]*")) {
            comment.matcher(Repository.read(file))
                    .results()
                    .flatMap(match -> match.group().lines())
                    .filter(line -> line.length() > 120)
                    .forEach(line -> complaints.add(file + ": " + line.strip()));
        }
        assertThat(complaints).isEmpty();
    }

    @Test
    void noSourceFileHasAMarkerForUnfinishedWork() {
        assertThat(found(UNFINISHED, Source::lines)).as("unfinished places").isEmpty();
    }

    @Test
    void noTestCallsThreadSleep() {
        assertThat(found(SLEEP, source -> source.isProduct() ? List.of() : source.code))
                .as("sleeps in tests; wait for the event instead")
                .isEmpty();
    }

    @Test
    void noTypeNameHasAVagueSuffix() {
        assertThat(found(EMPTY_NAME, Source::code))
                .as("type names that say nothing")
                .isEmpty();
    }

    private static List<String> found(Pattern pattern, Function<Source, List<String>> linesOf) {
        List<String> complaints = new ArrayList<>();
        for (Source source : SOURCES) {
            List<String> lines = linesOf.apply(source);
            for (int i = 0; i < lines.size(); i++) {
                if (pattern.matcher(lines.get(i)).find()) {
                    complaints.add(source.at(i) + " " + source.lines.get(i).strip());
                }
            }
        }
        return complaints;
    }

    /** Counts each pair of braces directly inside a type as a method. */
    private static void longMethods(Source source, List<String> complaints) {
        List<Boolean> opened = new ArrayList<>(); // for each open brace: is it a type's?
        StringBuilder statement = new StringBuilder();
        int methodDepth = -1;
        int methodLine = 0;
        for (int i = 0; i < source.code.size(); i++) {
            for (char c : source.code.get(i).toCharArray()) {
                switch (c) {
                    case '{' -> {
                        boolean type = TYPE.matcher(statement).find();
                        boolean inType = !opened.isEmpty() && opened.get(opened.size() - 1);
                        if (methodDepth < 0
                                && !type
                                && inType
                                && BODY.matcher(statement).find()) {
                            methodDepth = opened.size();
                            methodLine = i;
                        }
                        opened.add(type);
                        statement.setLength(0);
                    }
                    case '}' -> {
                        opened.remove(opened.size() - 1);
                        int length = i - methodLine + 1;
                        if (opened.size() == methodDepth) {
                            if (length > METHOD_LINES_MAX) {
                                complaints.add(source.at(methodLine) + " has " + length + " lines");
                            }
                            methodDepth = -1;
                        }
                        statement.setLength(0);
                    }
                    case ';' -> statement.setLength(0);
                    default -> statement.append(c);
                }
            }
            statement.append(' ');
        }
    }

    private static List<Source> sources() {
        List<Source> sources = new ArrayList<>();
        for (String file : Repository.files("(?!bench/peers/)[^/]+(/[^/]+)?/src/.*\\.java")) {
            String text = Repository.read(file);
            sources.add(new Source(
                    Path.of(file),
                    text.lines().toList(),
                    withoutNoise(text).lines().toList()));
        }
        assertThat(sources).isNotEmpty();
        return sources;
    }

    private static String withoutNoise(String text) {
        return NOISE.matcher(text)
                .replaceAll(noise -> Matcher.quoteReplacement("\n".repeat((int)
                        noise.group().chars().filter(c -> c == '\n').count())));
    }
}
