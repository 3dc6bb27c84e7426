package io.tenure.bench.fault.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A tmpfs mount that is made full by shrinking it to its contents. It needs Linux and root. Not thread-safe. */
final class SmallDisk implements NodeDisk, AutoCloseable {
    private static final long SIZE_BYTES = 1L << 30;
    private static final int ATTEMPTS_MAX = 100;

    private final Path folder;

    private SmallDisk(Path folder) {
        this.folder = folder;
    }

    static SmallDisk mount(Path folder) throws IOException {
        Files.createDirectories(folder);
        run("mount", "-t", "tmpfs", "-o", "size=" + SIZE_BYTES, "tenure-chaos", folder.toString());
        return new SmallDisk(folder);
    }

    /** Tries a mount on {@code folder}, which is created and deleted again. */
    static boolean isPossible(Path folder) throws IOException {
        try {
            mount(folder).close();
            return true;
        } catch (IOException e) {
            return false; // This is not Linux, or the user is not root.
        } finally {
            Files.delete(folder);
        }
    }

    @Override
    public void fill(int blocksLeft) throws IOException {
        deleteHistory();
        IOException refusal = null;
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            try {
                resize(usedBytes() + blocksLeft * BLOCK_BYTES);
                return;
            } catch (IOException e) {
                refusal = e; // The node has written more since the usage was read.
            }
        }
        throw refusal;
    }

    /**
     * Deletes the nodes' history files. A node would otherwise delete them itself, and its disk would not stay full.
     */
    private void deleteHistory() throws IOException {
        for (File node : Objects.requireNonNull(folder.toFile().listFiles())) {
            for (File file : Objects.requireNonNullElse(new File(node, "history").listFiles(), new File[0])) {
                Files.deleteIfExists(file.toPath());
            }
        }
    }

    @Override
    public void free() throws IOException {
        resize(SIZE_BYTES);
    }

    private long usedBytes() throws IOException {
        FileStore store = Files.getFileStore(folder);
        return store.getTotalSpace() - store.getUnallocatedSpace();
    }

    private void resize(long bytes) throws IOException {
        run("mount", "-o", "remount,size=" + bytes, folder.toString());
    }

    /** Unmounts the disk, and keeps its contents in an ordinary directory with the same name. */
    void closeAndKeep() throws IOException {
        Path copy = folder.resolveSibling(folder.getFileName() + ".kept");
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted(Comparator.naturalOrder()).toList()) {
                Files.copy(path, copy.resolve(folder.relativize(path)));
            }
        }
        close();
        Files.delete(folder);
        Files.move(copy, folder);
    }

    /** Unmounts the disk, which discards its contents. */
    @Override
    public void close() throws IOException {
        run("umount", folder.toString());
    }

    /** Unmounts the disk lazily. The shutdown hook uses this, because nodes may still have files open. */
    void abandon() {
        try {
            run("umount", "-l", folder.toString());
        } catch (IOException e) {
            System.err.println(e.getMessage());
        }
    }

    private static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", List.of(command)) + ": " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
