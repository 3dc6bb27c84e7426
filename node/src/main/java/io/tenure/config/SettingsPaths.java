package io.tenure.config;

import io.tenure.command.FileNames;
import java.io.File;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** Reads paths. It refuses unexpanded shell syntax, such as {@code ~}, unless that very path exists. */
final class SettingsPaths {
    private static final Pattern PATH = Pattern.compile("[^\\p{Cntrl}]*[^\\p{Cntrl}\\s][^\\p{Cntrl}]*");

    private static final Pattern DESCRIPTOR = Pattern.compile("/dev/stdin|/(dev|proc/self)/fd/\\d+");
    private static final Pattern HOME = Pattern.compile("~[^/]*(/.*)?");
    private static final Pattern VARIABLE = Pattern.compile("\\$[A-Za-z_{(].*|%[A-Za-z_]+%.*");
    private static final Pattern CURLY_QUOTE = Pattern.compile("[\u2018-\u201F\u00AB\u00BB]");

    private SettingsPaths() {}

    /** Reads {@code dataDir}, which is relative to the working directory; null if there is none. */
    static String dataDir(SettingsSection top) {
        String written = top.matching("dataDir", false, PATH, "the path of a directory");
        if (written != null && !Files.exists(FileNames.path(written))) {
            refuseShellSyntax(top, "dataDir", written);
        }
        // The storage layer splits paths at slashes, which Windows accepts too.
        return written == null ? null : written.replace(File.separatorChar, '/');
    }

    /**
     * Reads the path of a required file, and resolves it against the directory of the settings file. Settings from
     * standard input or a shell's pipe have no directory, so their paths are relative to the working directory.
     */
    static String file(SettingsSection section, String key) {
        // A private key that was pasted in place of its path must not appear in the error message.
        if (section.contains(key, "-----BEGIN")) {
            throw section.refuse(key, "PEM text", null, "the path of a PEM file");
        }
        String written = section.matching(key, true, PATH, "the path of a PEM file");
        String settings = section.source().fileName();
        int directoryChars = Math.max(settings.lastIndexOf('/'), settings.lastIndexOf(File.separatorChar)) + 1;
        String resolved =
                new File(written).isAbsolute() || DESCRIPTOR.matcher(settings).matches()
                        ? written
                        : settings.substring(0, directoryChars) + written;
        if (!Files.exists(FileNames.path(resolved))) {
            refuseShellSyntax(section, key, written);
        }
        return resolved;
    }

    private static void refuseShellSyntax(SettingsSection section, String key, String path) {
        if (HOME.matcher(path).matches()) {
            String home = System.getProperty("user.home");
            String written = path.startsWith("~/") ? home + path.substring(1) : "the full path, such as " + home;
            throw section.refuse(key, path, "~ is not expanded in settings", written);
        }
        if (VARIABLE.matcher(path).find()) {
            throw section.refuse(key, path, "variables are not expanded in settings", "the full path");
        }
        if (CURLY_QUOTE.matcher(path).find()) {
            throw section.refuse(key, path, "a curly quote", "\" and ', or none");
        }
    }
}
