package io.tenure.storage.format;

import io.tenure.storage.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code members.txt}, {@code configuration.txt}, {@code time.txt} and {@code founding.txt} of a running node. The
 * scrub verifies them, and the thread that writes them repairs them from memory, so a repair never overwrites a newer
 * version.
 */
public record StateFiles(MembersFile members, ConfigurationFile configuration, TimeFile time, FoundingFile founding) {
    /** The files in the data directory of node {@code self}. Only {@code configuration.txt} is read. */
    public static StateFiles of(Disk disk, String directory, int self) {
        return new StateFiles(
                new MembersFile(disk, directory, self),
                ConfigurationFile.read(disk, directory),
                new TimeFile(disk, directory),
                new FoundingFile(disk, directory));
    }

    /** Returns the path and the problem of each file that is corrupt, unreadable or missing. Any thread may call it. */
    public List<String> verify() {
        List<String> problems = new ArrayList<>();
        for (ChecksummedFile file : files()) {
            String problem = file.verify();
            if (problem != null) {
                problems.add(file.path() + ": " + problem);
            }
        }
        return problems;
    }

    /** Repairs the files that {@link #verify} reported. Only the thread that writes them may call it. */
    public void repair() throws IOException {
        for (ChecksummedFile file : files()) {
            file.repair();
        }
    }

    private List<ChecksummedFile> files() {
        return List.of(members.file(), configuration.file(), time.file(), founding.file());
    }
}
