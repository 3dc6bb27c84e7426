package io.tenure.deploy.release;

import io.tenure.deploy.readme.Readme;
import io.tenure.manual.Markdown;
import java.util.ArrayList;
import java.util.List;

/**
 * One block of commands on a page, and the output that the page shows for it.
 *
 * @param shown the lines of the {@code text} block that follows the commands; empty if there is none
 */
record PageStep(String commands, List<String> shown) {
    static List<PageStep> of(String page) {
        List<PageStep> steps = new ArrayList<>();
        for (Markdown.Block block : Readme.read(page).blocks()) {
            List<String> lines = block.code()
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
            if (block.language().equals("sh")) {
                steps.add(new PageStep(String.join("\n", lines), List.of()));
            } else if (block.language().equals("text")) {
                steps.add(new PageStep(steps.remove(steps.size() - 1).commands(), lines));
            }
        }
        return steps;
    }

    String program() {
        return commands.split("\\s", 2)[0];
    }

    /**
     * Whether each shown line begins a different line of the output. Numbers and the order may differ, because any node
     * can be the leader, and so may the quotes that redis-cli prints only on a terminal.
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
