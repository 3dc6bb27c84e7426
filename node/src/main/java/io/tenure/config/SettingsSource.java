package io.tenure.config;

import java.util.Map;
import java.util.TreeMap;

/** Where settings come from: the file's name as the operator gave it, and the line of each key. */
public final class SettingsSource {
    private final String fileName;
    private final Map<String, Integer> lines = new TreeMap<>();

    SettingsSource(String fileName) {
        this.fileName = fileName;
    }

    public String fileName() {
        return fileName;
    }

    /** Records the line on which a key, such as {@code members[1].peer}, appears. */
    void note(String key, int line) {
        lines.put(key, line);
    }

    /** The file and the line of a key, such as {@code node0.yaml:7}. */
    String locate(String key) {
        return fileName + ":" + lines.getOrDefault(key, 1);
    }

    /** Returns the error for an invalid value. {@code why} may be null if the reason is obvious. */
    public SettingsException refuse(String key, String value, String why, String allowed) {
        String what = key + ": " + SettingsException.quote(value) + " is not allowed" + (why == null ? "" : ": " + why);
        return SettingsException.at(fileName, lines.getOrDefault(key, 1), what, allowed);
    }
}
