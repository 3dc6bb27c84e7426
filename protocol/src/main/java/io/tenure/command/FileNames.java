package io.tenure.command;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;

/** Converts UTF-8 file names to paths, whatever the locale of the process is. */
public final class FileNames {
    /** A path to the working directory that works even if the JVM cannot decode that directory's name. */
    private static final String HERE = "/proc/self/cwd";

    private FileNames() {}

    /**
     * The file of this name. In a locale without UTF-8 the path may not print as the name: say the name in messages.
     *
     * @throws java.nio.file.InvalidPathException if no file can have the name
     */
    public static Path path(String name) {
        boolean isAbsolute = name.startsWith("/");
        boolean isHereLost = !isAbsolute && LocaleCharset.mayMisread(System.getProperty("user.dir", ""));
        if (name.isEmpty() || (!isHereLost && !LocaleCharset.mayMiswrite(name))) {
            return Path.of(name);
        }
        // A URI is the only way to pass the JDK a file name as raw bytes.
        String folder = isAbsolute ? "" : isHereLost ? HERE + "/" : Path.of("").toAbsolutePath() + "/";
        return Path.of(URI.create("file://" + escaped(folder + name)));
    }

    /** Returns the absolute path, or the unchanged name if the working directory is unknown. */
    public static String inFull(String name) {
        String here = System.getProperty("user.dir", "");
        boolean isKnown = here.startsWith("/") && !LocaleCharset.mayMisread(here);
        return name.startsWith("/") || !isKnown ? name : here + (here.endsWith("/") ? "" : "/") + name;
    }

    private static String escaped(String name) {
        StringBuilder escaped = new StringBuilder();
        for (byte each : name.getBytes(StandardCharsets.UTF_8)) {
            escaped.append(each == '/' ? "/" : String.format(Locale.ROOT, "%%%02X", each & 0xFF));
        }
        return escaped.toString();
    }
}
