package io.tenure.bench.release;

import io.tenure.bench.readme.Readme;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of commands on a page, and the output that the page shows for it.
 *
 * @param shown the lines of the {@code text} block that follows the commands; empty if there is none
 */
record PageStep(String commands, List<String> shown) {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(sh|text)\n(.*?)^ *```$");

    static List<PageStep> of(String page) throws IOException {
        List<PageStep> steps = new ArrayList<>();
        Matcher block = BLOCK.matcher(String.join("\n", Readme.read(page).lines()));
        while (block.find()) {
            List<String> lines = block.group(2)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
            if (block.group(1).equals("sh")) {
                steps.add(new PageStep(String.join("\n", lines), List.of()));
            } else {
                steps.add(new PageStep(steps.remove(steps.size() - 1).commands(), lines));
            }
        }
        return steps;
    }

    String program() {
        return commands.split("\\s", 2)[0];
    }

    /**
     * Whether each shown line begins a different line of the output. Numbers and the order may differ, because any node can be the
     * leader, and so may the quotes that redis-cli prints only on a terminal.
     */
    boolean isShownIn(String output) {
        List<String> printed =
                new ArrayList<>(output.lines().map(PageStep::normalized).toList());
        return shown.stream()
                .map(PageStep::normalized)
                .allMatch(line -> printed.stream()
                        .filter(each -> (each + " ").startsWith(line + " "))
                        .findFirst()
                        .map(printed::remove)
                        .orElse(false));
    }

    private static String normalized(String line) {
        return line.replace("\"", "").replaceAll("\\b\\d+\\b", "0").replaceAll("\\s+", " ");
    }
}
