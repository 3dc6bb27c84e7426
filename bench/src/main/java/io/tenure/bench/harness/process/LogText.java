package io.tenure.bench.harness.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The text of a node's log: the rolled segments {@code logs-<first index>.txt}, followed by {@code logs.txt}.
 *
 * @param firstIndex the index of the first line; earlier entries have been compacted
 */
public record LogText(long firstIndex, String text) {
    private static final Pattern SEGMENT = Pattern.compile("logs-(\\d+)\\.txt");
    private static final Pattern LOG_START = Pattern.compile("(?m)^logStart (\\d+) ");

    /** Creates a log that starts at index 1. */
    public LogText(String text) {
        this(1, text);
    }

    /** Reads the log in a node's data directory. */
    public static LogText read(Path folder) throws IOException {
        Map<Long, Path> files = segments(folder);
        long first = firstIndex(folder, files);
        StringBuilder text = new StringBuilder();
        for (Path file : files.values()) {
            text.append(Files.readString(file, StandardCharsets.UTF_8));
        }
        Path current = folder.resolve("logs.txt");
        if (Files.exists(current)) {
            text.append(Files.readString(current, StandardCharsets.UTF_8));
        }
        return new LogText(first, text.toString());
    }

    /** Returns the index of the last complete line, without loading the whole log into memory. */
    public static long lastIndex(Path folder) throws IOException {
        Map<Long, Path> files = segments(folder);
        long lines = firstIndex(folder, files) - 1;
        List<Path> all = new ArrayList<>(files.values());
        Path current = folder.resolve("logs.txt");
        if (Files.exists(current)) {
            all.add(current);
        }
        byte[] buffer = new byte[1 << 16];
        for (Path file : all) {
            try (InputStream in = Files.newInputStream(file)) {
                for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                    for (int i = 0; i < read; i++) {
                        lines += buffer[i] == '\n' ? 1 : 0;
                    }
                }
            }
        }
        return lines;
    }

    private static long firstIndex(Path folder, Map<Long, Path> segments) throws IOException {
        return segments.isEmpty()
                ? logStart(folder) + 1
                : segments.keySet().iterator().next();
    }

    /** Returns the rolled log segments of a data directory, by the index of their first entry. */
    public static Map<Long, Path> segments(Path folder) throws IOException {
        Map<Long, Path> files = new TreeMap<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path path : entries.toList()) {
                Matcher name = SEGMENT.matcher(path.getFileName().toString());
                if (name.matches()) {
                    files.put(Long.parseLong(name.group(1)), path);
                }
            }
        }
        return files;
    }

    /** Returns the index of the last compacted entry, according to the node's metadata. */
    private static long logStart(Path folder) throws IOException {
        Path metadata = folder.resolve("metadata.txt");
        Matcher line = LOG_START.matcher(Files.exists(metadata) ? Files.readString(metadata) : "");
        return line.find() ? Long.parseLong(line.group(1)) : 0;
    }

    /** Returns the complete lines. A line that is still being written is left out. */
    public List<String> lines() {
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    /** Returns the index of the last complete line. */
    public long lastIndex() {
        return firstIndex - 1 + text.chars().filter(c -> c == '\n').count();
    }

    /** The lines that set one key; {@link LogLine} reads writes of every kind. */
    public List<String> sets() {
        return lines().stream().filter(line -> line.startsWith("SET ")).toList();
    }
}
