package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;

/** Deletes data directories, and checks their file systems. */
public final class Directories {
    private static final Set<String> MEMORY = Set.of("tmpfs", "ramfs", "devtmpfs", "zram");

    private Directories() {}

    /** Deletes a directory recursively, if it exists. */
    public static void remove(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> all = Files.walk(folder)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    /** Returns the type of the directory's file system. */
    public static String fileSystem(Path folder) throws IOException {
        return Files.getFileStore(folder).type();
    }

    /** Returns whether this type of file system is in memory, so that fsync reaches no disk. */
    public static boolean isMemory(String fileSystem) {
        return MEMORY.contains(fileSystem);
    }

    /**
     * Returns why a directory is unsuitable for measuring fsync, or an empty string if it is suitable.
     *
     * @param option the command-line option that selects another directory
     */
    public static String diskProblem(Path folder, String option) throws IOException {
        if (!Files.isDirectory(folder)) {
            return "there is no directory " + folder;
        }
        String type = fileSystem(folder);
        return isMemory(type)
                ? folder + " is on " + type + ": an fsync costs nothing there, and figures would mean nothing; name a"
                        + " directory on a disk with " + option
                : "";
    }
}
