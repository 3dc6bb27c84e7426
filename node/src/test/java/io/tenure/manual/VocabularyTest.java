package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.ProductTexts.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The manual, messages and comments have the words that a user of etcd or Redis would search for. Only jargon words
 * that are wrong in every context are listed here. The licenses of libraries are not checked, nor are the reports in
 * bench/results, which record past runs.
 */
final class VocabularyTest {

    private static final String FORCE = "(?:un)?forc(?:e|es|ed|ing)";
    private static final String STORAGE = "(?:disks?|logs?|files?|index|writes?|entry|entries|majority)";

    /** Matches literals too, because they may contain comment markers. */
    private static final Pattern LITERAL_OR_COMMENT =
            Pattern.compile("(?s)\"{3}.*?\"{3}|\"(?:\\\\.|[^\"\\\\])*+\"|'\\\\?.'|/\\*.*?\\*/|(?://[^\n]*\\s*)+");

    private static final Pattern MARKUP = Pattern.compile("(?m)^ *(?://|\\*)|\\{@\\w+ [^}\n]*}|@param \\w+");

    private static final List<Rule> RULES = List.of(
            new Rule("under way", "in flight, in progress"),
            new Rule("hundredths?", "p99, the slowest 1%"),
            new Rule("mend(?:s|ed|ing)?", "repair"),
            new Rule("rot(?:s|ted|ten|ting)?", "corruption, corrupt"),
            new Rule("anew", "again"),
            new Rule("of late", "recently"),
            new Rule("processor time", "CPU time"),
            new Rule("switch of formats?", "format upgrade"),
            new Rule("(?:stands?|stood|standing) still", "pause, stall"),
            new Rule("folders?", "directory"),
            new Rule("way out", "to recover"),
            new Rule("torn ends?", "torn write"),
            new Rule("planted bugs?", "mutant"),
            new Rule(FORCE + "(?: \\w+){0,2} " + STORAGE, "fsync, synced"),
            new Rule(STORAGE + "(?: \\w+){0,2} (?:un)?forced", "fsync, synced"));

    /** Nearly all texts are fine, and one search for all words is much faster than one for each rule. */
    private static final Pattern ANY_RULE = new Rule(
                    RULES.stream().map(Rule::words).collect(Collectors.joining("|", "(?=[a-z])(?:", ")")), "")
            .pattern();

    /** Matches whole words across line breaks, but not a part of a variable, option, path or other name. */
    private record Rule(String words, Pattern pattern, String replacement) {
        Rule(String words, String replacement) {
            this(
                    words,
                    Pattern.compile("(?i)(?<![\\w$/.{-])" + words.replace(" ", "\\s+") + "(?![\\w=/(]|\\.\\w)"),
                    replacement);
        }
    }

    @Test
    void docsUseNoBannedJargon() {
        assertCommonWords(Repository.files("(?!deploy/licenses/).*\\.md").stream()
                .map(page -> new Text(page, 1, new Markdown(Repository.read(page)).withoutCodeSpans()))
                .toList());
    }

    @Test
    void messagesUseNoBannedJargon() {
        assertCommonWords(ProductTexts.ALL.literals());
    }

    @Test
    void commentsUseNoBannedJargon() {
        assertCommonWords(Repository.files("(protocol|client|node)/src/main/java/.*\\.java").stream()
                .flatMap(file -> comments(file, Repository.read(file)))
                .toList());
    }

    @Test
    void commentsAreCheckedAcrossLinesButCodeIsNot() {
        String source = """
                String folder = '"' + "// anew"; // It is under
                // way.
                /** @param folder the {@code folder}, as of
                 * late */
                """;
        assertThat(comments("A.java", source).flatMap(text -> findings(text).stream()))
                .containsExactly(
                        "A.java:1: \"under way\"; write: in flight, in progress",
                        "A.java:3: \"of late\"; write: recently");
    }

    @Test
    void scriptsSettingsAndAlertsUseNoBannedJargon() {
        assertCommonWords(Repository.files("deploy/(?!licenses/|.*/test/).*(?<!\\.md)").stream()
                .map(file -> new Text(file, 1, Repository.read(file)))
                .toList());
    }

    @Test
    void bannedWordsAreFlaggedInProseButNotInsideIdentifiers() {
        assertThat(findings(new Text("a.md", 1, "Fine.\nA write is under\nway, and then forced to disk.")))
                .containsExactly(
                        "a.md:2: \"under way\"; write: in flight, in progress",
                        "a.md:3: \"forced to disk\"; write: fsync, synced");
        assertThat(findings(new Text("a.sh", 1, "rotate $folder io.tenure.folder --force the file; we recommend it")))
                .isEmpty();
    }

    private static Stream<Text> comments(String file, String source) {
        return LITERAL_OR_COMMENT
                .matcher(source)
                .results()
                .filter(token -> token.group().startsWith("/"))
                .map(comment -> new Text(file, 1 + lineBreaks(source, comment.start()), prose(comment.group())));
    }

    /**
     * Removes comment markers and the names in Javadoc tags. A folder of keys is a group in a listing, not a directory.
     */
    private static String prose(String comment) {
        String prose = MARKUP.matcher(comment).replaceAll(" ");
        return prose.matches("(?s).*\\bkeys?\\b.*") ? prose.replace("folder", "group") : prose;
    }

    private static long lineBreaks(String text, int end) {
        return text.chars().limit(end).filter(letter -> letter == '\n').count();
    }

    private static void assertCommonWords(List<Text> texts) {
        assertThat(texts).isNotEmpty();
        assertThat(texts.stream().flatMap(text -> findings(text).stream()))
                .as("words that users would not search for")
                .isEmpty();
    }

    private static List<String> findings(Text text) {
        if (!ANY_RULE.matcher(text.content()).find()) {
            return List.of();
        }
        List<String> findings = new ArrayList<>();
        for (Rule rule : RULES) {
            for (Matcher found = rule.pattern().matcher(text.content()); found.find(); ) {
                findings.add("%s:%d: \"%s\"; write: %s"
                        .formatted(
                                text.file(),
                                text.line() + lineBreaks(text.content(), found.start()),
                                found.group().replaceAll("\\s+", " "),
                                rule.replacement()));
            }
        }
        return findings;
    }
}
