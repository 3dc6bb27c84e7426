package io.tenure.manual;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Markdown page, read as GitHub renders it. */
public record Markdown(String text) {

    private static final Pattern FENCED_CODE =
            Pattern.compile("(?ms)^[ \\t]*(`{3,}|~{3,})([^\\n]*)\\n(.*?)^[ \\t]*\\1");
    private static final Pattern CODE_SPAN = Pattern.compile("(?<!`)(`++)(?:[^\\n]|\\n(?!\\n))+?(?<!`)\\1(?!`)");
    private static final Pattern HEADING = Pattern.compile("(?m)^ {0,3}#{1,6} +(.*?)(?: +#+)? *$");
    private static final Pattern HTML_ANCHOR = Pattern.compile("<\\w+ [^>]*?\\b(?:id|name)=\"([^\"]+)\"");
    private static final Pattern LINK = Pattern.compile(
            // an inline link or image, a link definition, an HTML attribute
            "(?m)(?:]\\(\\s*<?|^ {0,3}\\[[^]^\\n]+]: +<?|\\b(?:href|src)=\")([^\\s)>\"]+)");

    /** A fenced block. The code has neither its indentation nor its last line break. */
    public record Block(String language, String code) {}

    public List<String> lines() {
        return text.lines().toList();
    }

    /** Returns what follows a second-level heading, such as {@code "## Limits"}, up to the next one. */
    Markdown section(String heading) {
        return new Markdown(
                text.split(Pattern.quote("\n" + heading + "\n"), -1)[1].split("\n## ", -1)[0]);
    }

    public List<Block> blocks() {
        return FENCED_CODE
                .matcher(text)
                .results()
                .map(block ->
                        new Block(block.group(2), block.group(3).stripTrailing().stripIndent()))
                .toList();
    }

    public List<String> blocks(String language) {
        return blocks().stream()
                .filter(block -> block.language.equals(language))
                .map(Block::code)
                .toList();
    }

    /** Returns the first block in this language after the marker, with its last line break. */
    public String blockAfter(String marker, String language) {
        return new Markdown(text.substring(text.indexOf(marker)))
                        .blocks(language)
                        .get(0) + "\n";
    }

    /** Returns the contents of the code spans outside fenced blocks. */
    public List<String> codeSpans() {
        return CODE_SPAN
                .matcher(blank(FENCED_CODE, text))
                .results()
                .map(span -> span.group().replace("`", ""))
                .toList();
    }

    /** Returns the cells of all tables in one section. */
    public List<List<String>> tableRows(String heading) {
        return section(heading).lines().stream()
                .filter(line -> line.startsWith("| "))
                .map(line -> Arrays.stream(line.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
    }

    /** Returns the targets of all links and images. */
    public List<String> links() {
        return LINK.matcher(blank(CODE_SPAN, blank(FENCED_CODE, text)))
                .results()
                .map(link -> link.group(1))
                .toList();
    }

    /** Returns the fragments that a link to this page can name. A repeated heading gets the suffix -1, -2 and so on. */
    public Set<String> anchors() {
        String page = blank(FENCED_CODE, text);
        Set<String> anchors = new HashSet<>();
        for (Matcher heading = HEADING.matcher(page); heading.find(); ) {
            String slug = slug(heading.group(1));
            String anchor = slug;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = slug + "-" + repeat;
            }
        }
        HTML_ANCHOR.matcher(page).results().forEach(anchor -> anchors.add(anchor.group(1)));
        return anchors;
    }

    private static String slug(String heading) {
        return heading.replaceAll("]\\([^)]*\\)|</?a\\b[^>]*>", "")
                .strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{M}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    private static String blank(Pattern pattern, String text) {
        return pattern.matcher(text).replaceAll(match -> match.group().replaceAll("[^\\n]", "_"));
    }
}
