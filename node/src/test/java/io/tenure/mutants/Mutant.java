package io.tenure.mutants;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One known bug. {@code docs/internals/testing.md} describes the file format. Every method throws an
 * {@link IllegalArgumentException} if the mutant is malformed or no longer matches the source.
 *
 * @param rule what the product guarantees, and the bug breaks
 * @param explored the invariant that the explorer must report, followed by its scope; empty if the explorer does not
 *     run
 */
record Mutant(String rule, Killer killer, List<String> explored, List<Edit> edits) {
    private static final Pattern HEADER = Pattern.compile("Rule: (.+)\nKilled by: (.+)(?:\nExplored: (.+))?");
    private static final Pattern EDIT = Pattern.compile("In: (\\w+)((?:\n-.*)+)((?:\n\\+.*)*)");

    /** Replaces a snippet that occurs exactly once in the classes of that simple name. */
    record Edit(String className, Snippet snippet, String replacement) {}

    static Mutant parse(String text) {
        List<String> paragraphs = List.of(text.replace("\r", "").strip().split("\n\n+", -1));
        Matcher header = HEADER.matcher(paragraphs.get(0));
        if (!header.matches() || paragraphs.size() == 1) {
            throw new IllegalArgumentException(
                    "expected the lines \"Rule:\", \"Killed by:\" and optionally \"Explored:\", then an empty line and an edit");
        }
        List<Edit> edits = new ArrayList<>();
        for (String paragraph : paragraphs.subList(1, paragraphs.size())) {
            Matcher edit = EDIT.matcher(paragraph);
            if (!edit.matches()) {
                throw new IllegalArgumentException(
                        "expected \"In: CLASS\", lines that begin with \"-\", then lines that begin with \"+\", but found:\n"
                                + paragraph);
            }
            edits.add(new Edit(edit.group(1), new Snippet(code(edit.group(2))), code(edit.group(3))));
        }
        List<String> explored =
                header.group(3) == null ? List.of() : List.of(header.group(3).split(" +"));
        return new Mutant(header.group(1), Killer.parse(header.group(2)), explored, edits);
    }

    private static String code(String markedLines) {
        return markedLines.replaceAll("\n[-+]", "\n").strip();
    }

    /** Returns the mutated text of each file that changes. The files themselves are only read. */
    Map<Path, String> applyTo(List<Path> files) {
        Map<Path, String> mutated = new HashMap<>();
        for (Edit edit : edits) {
            int occurrences = 0;
            for (Path file : files) {
                if (Checkout.className(file).equals(edit.className())) {
                    String text = mutated.containsKey(file) ? mutated.get(file) : Checkout.read(file);
                    for (Snippet.Range range : edit.snippet().findIn(text)) {
                        occurrences++;
                        mutated.put(
                                file,
                                text.substring(0, range.start()) + edit.replacement() + text.substring(range.end()));
                    }
                }
            }
            if (occurrences != 1) {
                throw new IllegalArgumentException("\"%s\" must occur once in %s, but occurs %d times%s"
                        .formatted(edit.snippet().text(), edit.className(), occurrences, hint(edit, files)));
            }
        }
        return mutated;
    }

    /** Names the other classes that contain the snippet, which helps after a class was renamed or split. */
    private static String hint(Edit edit, List<Path> files) {
        List<String> others = files.stream()
                .filter(file -> !Checkout.className(file).equals(edit.className())
                        && !edit.snippet().findIn(Checkout.read(file)).isEmpty())
                .map(Checkout::className)
                .toList();
        return others.isEmpty() ? "" : "; it occurs in " + String.join(", ", others);
    }
}
