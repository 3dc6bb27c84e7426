package io.tenure.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Fuzzes a settings file. It must parse, or be refused with a one-line error that gives the file, the line and the
 * allowed values.
 */
public final class SettingsTarget {
    private static final Pattern REFUSAL = Pattern.compile(
            "node\\.yaml:[1-9][0-9]*: \\P{Cntrl}+(; allowed: | is not a setting; |\\. Otherwise, add )\\P{Cntrl}+");

    private SettingsTarget() {}

    public static void run(byte[] input) {
        try {
            Settings settings = Settings.parse("node.yaml", SettingsFile.decode("node.yaml", input));
            settings.toParameters();
            settings.summary();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (SettingsException e) {
            String message = e.getMessage();
            if (!REFUSAL.matcher(message).matches()) {
                throw new AssertionError("an unhelpful error message: " + message, e);
            }
            int line = Integer.parseInt(message.substring(10, message.indexOf(':', 10)));
            int lines = new String(input, StandardCharsets.UTF_8).split("\\R|\u0085|\u2028|\u2029", -1).length;
            if (line > lines) {
                throw new AssertionError("line " + line + " of " + lines + ": " + message, e);
            }
        }
    }
}
