package io.tenure.manual;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Markdown page, read as GitHub renders it. */
record Markdown(String text) {

    private static final Pattern FENCED_CODE = Pattern.compile("(?ms)^[ \\t]*(`{3,}|~{3,}).*?^[ \\t]*\\1");
    private static final Pattern CODE_SPAN = Pattern.compile("(?<!`)(`++)(?:[^\\n]|\\n(?!\\n))+?(?<!`)\\1(?!`)");
    private static final Pattern HEADING = Pattern.compile("(?m)^ {0,3}#{1,6} +(.*?)(?: +#+)? *$");
    private static final Pattern HTML_ANCHOR = Pattern.compile("<\\w+ [^>]*?\\b(?:id|name)=\"([^\"]+)\"");
    private static final Pattern LINK = Pattern.compile(
            // an inline link or image, a link definition, an HTML attribute
            "(?m)(?:]\\(\\s*<?|^ {0,3}\\[[^]^\\n]+]: +<?|\\b(?:href|src)=\")([^\\s)>\"]+)");

    /** Returns the targets of all links and images. */
    List<String> links() {
        return LINK.matcher(blank(CODE_SPAN, blank(FENCED_CODE, text)))
                .results()
                .map(link -> link.group(1))
                .toList();
    }

    /** Returns the fragments that a link to this page can name. A repeated heading gets the suffix -1, -2 and so on. */
    Set<String> anchors() {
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

    /** Returns the page with its line numbers intact, but without code spans, which name classes, packages and files. */
    String withoutCodeSpans() {
        return blank(CODE_SPAN, text.replaceAll("(?m)^[ \\t]*```.*$", ""));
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
