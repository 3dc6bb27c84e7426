package io.tenure.bench.harness.load;

import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** A report in Markdown, of text, tables and pictures. */
public final class ReportPage {
    private final StringJoiner blocks = new StringJoiner("\n");

    public void heading(int level, String text) {
        paragraph("#".repeat(level) + " " + text);
    }

    public void paragraph(String text) {
        blocks.add(text + "\n");
    }

    public void picture(String file, String text) {
        paragraph("![" + text + "](" + file + ")");
    }

    public void items(List<String> items) {
        blocks.add(items.stream().map(item -> "- " + item + "\n").collect(Collectors.joining()));
    }

    /** A table whose first column is text, and whose others are figures. */
    public void table(List<String> head, List<List<String>> rows) {
        blocks.add(row(head) + "|---|" + "---:|".repeat(head.size() - 1) + "\n"
                + rows.stream().map(ReportPage::row).collect(Collectors.joining()));
    }

    private static String row(List<String> cells) {
        return (cells.get(0).isEmpty() ? "|" : "| ") + String.join(" | ", cells) + " |\n";
    }

    public String markdown() {
        return blocks.toString();
    }
}
