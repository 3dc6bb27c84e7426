package io.tenure.config;

import io.tenure.command.FileNames;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** Reads {@code dataDir}. It refuses unexpanded shell syntax, such as {@code ~}, unless that very path exists. */
final class SettingsDataDir {
    private static final Pattern FOLDER = Pattern.compile("[^\\p{Cntrl}]*[^\\p{Cntrl}\\s][^\\p{Cntrl}]*");
    private static final String ALLOWED = "the path of a directory";

    private static final Pattern HOME = Pattern.compile("~[^/]*(/.*)?");
    private static final Pattern VARIABLE = Pattern.compile("\\$[A-Za-z_{(].*|%[A-Za-z_]+%.*");
    private static final Pattern CURLY_QUOTE = Pattern.compile("[\u2018-\u201F\u00AB\u00BB]");

    private SettingsDataDir() {}

    /** The path as the file has it; null if there is none. */
    static String read(SettingsSection top) {
        String folder = top.matching("dataDir", false, FOLDER, ALLOWED);
        if (folder == null || Files.exists(FileNames.path(folder))) {
            return folder;
        }
        if (HOME.matcher(folder).matches()) {
            String home = System.getProperty("user.home");
            String written = folder.startsWith("~/") ? home + folder.substring(1) : "the full path, such as " + home;
            throw top.refuse("dataDir", folder, "~ is not expanded in settings", written);
        }
        if (VARIABLE.matcher(folder).find()) {
            throw top.refuse("dataDir", folder, "variables are not expanded in settings", "the full path");
        }
        if (CURLY_QUOTE.matcher(folder).find()) {
            throw top.refuse("dataDir", folder, "a curly quote", "\" and ', or none");
        }
        return folder;
    }
}
