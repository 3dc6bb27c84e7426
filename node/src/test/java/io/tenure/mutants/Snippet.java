package io.tenure.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A piece of Java source. It is compared token by token, so that formatting and comments do not matter. */
record Snippet(String text) {
    private static final Pattern TOKEN = Pattern.compile(
            // comments, text blocks, strings, characters, words, symbols
            "//[^\\n]*+|/\\*.*?\\*/|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)++'|\\w++|\\S",
            Pattern.DOTALL);

    /** The offsets of an occurrence in a source; the end is exclusive. */
    record Range(int start, int end) {}

    Snippet {
        if (tokens(text).isEmpty()) {
            throw new IllegalArgumentException("an edit needs code to replace, in lines that begin with \"-\"");
        }
    }

    List<Range> findIn(String source) {
        List<String> wanted = tokens(text).stream().map(MatchResult::group).toList();
        List<MatchResult> tokens = tokens(source);
        List<String> words = tokens.stream().map(MatchResult::group).toList();
        List<Range> found = new ArrayList<>();
        for (int first = 0, end = wanted.size(); end <= words.size(); first++, end++) {
            if (words.subList(first, end).equals(wanted)) {
                found.add(
                        new Range(tokens.get(first).start(), tokens.get(end - 1).end()));
            }
        }
        return found;
    }

    private static List<MatchResult> tokens(String source) {
        return TOKEN.matcher(source)
                .results()
                .filter(token ->
                        !token.group().startsWith("//") && !token.group().startsWith("/*"))
                .toList();
    }
}
