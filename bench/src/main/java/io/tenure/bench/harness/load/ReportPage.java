package io.tenure.bench.harness.load;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A report of text, tables and pictures that can be rendered as Markdown or HTML. */
public final class ReportPage {
    private static final String STYLE =
            "body{font:15px/1.5 sans-serif;max-width:75em;margin:2em auto;padding:0 1em;color:#222}"
                    + "table{border-collapse:collapse;margin:1em 0}td,th{border:1px solid #ccc;padding:.25em"
                    + " .7em;text-align:right}"
                    + "td:first-child,th:first-child{text-align:left}th{background:#f3f3f3}img{max-width:100%}";

    private final List<Block> blocks = new ArrayList<>();

    private sealed interface Block {}

    private record Heading(int level, String text) implements Block {}

    private record Paragraph(String text) implements Block {}

    private record Picture(String file, String text) implements Block {}

    private record Items(List<String> items) implements Block {}

    private record Table(List<String> head, List<List<String>> rows) implements Block {}

    public void heading(int level, String text) {
        blocks.add(new Heading(level, text));
    }

    public void paragraph(String text) {
        blocks.add(new Paragraph(text));
    }

    public void picture(String file, String text) {
        blocks.add(new Picture(file, text));
    }

    public void items(List<String> items) {
        blocks.add(new Items(List.copyOf(items)));
    }

    /** A table whose first column is text, and whose others are figures. */
    public void table(List<String> head, List<List<String>> rows) {
        blocks.add(new Table(List.copyOf(head), List.copyOf(rows)));
    }

    public String markdown() {
        return blocks.stream().map(ReportPage::markdown).collect(Collectors.joining("\n"));
    }

    private static String markdown(Block block) {
        return switch (block) {
            case Heading heading -> "#".repeat(heading.level) + " " + heading.text + "\n";
            case Picture picture -> "![" + picture.text + "](" + picture.file + ")\n";
            case Items items ->
                items.items.stream().map(item -> "- " + item + "\n").collect(Collectors.joining());
            case Table table ->
                row(table.head) + "|---|" + "---:|".repeat(table.head.size() - 1) + "\n"
                        + table.rows.stream().map(ReportPage::row).collect(Collectors.joining());
            case Paragraph paragraph -> paragraph.text + "\n";
        };
    }

    private static String row(List<String> cells) {
        return (cells.get(0).isEmpty() ? "|" : "| ") + String.join(" | ", cells) + " |\n";
    }

    public String html(String title) {
        return "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>" + escape(title)
                + "</title>\n<style>" + STYLE + "</style>\n"
                + blocks.stream().map(ReportPage::html).collect(Collectors.joining("\n")) + "\n</html>\n";
    }

    private static String html(Block block) {
        return switch (block) {
            case Heading heading -> "<h" + heading.level + ">" + escape(heading.text) + "</h" + heading.level + ">";
            case Picture picture -> "<img src=\"" + escape(picture.file) + "\" alt=\"" + escape(picture.text) + "\">";
            case Items items ->
                "<ul>"
                        + items.items.stream()
                                .map(item -> "<li>" + escape(item) + "</li>")
                                .collect(Collectors.joining())
                        + "</ul>";
            case Table table ->
                "<table>\n" + row("th", table.head)
                        + table.rows.stream().map(row -> row("td", row)).collect(Collectors.joining()) + "</table>";
            case Paragraph paragraph -> "<p>" + escape(paragraph.text) + "</p>";
        };
    }

    private static String row(String tag, List<String> cells) {
        return "<tr>"
                + cells.stream()
                        .map(cell -> "<" + tag + ">" + escape(cell) + "</" + tag + ">")
                        .collect(Collectors.joining())
                + "</tr>\n";
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
