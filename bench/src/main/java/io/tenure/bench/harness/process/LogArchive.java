package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Preserves rolled log segments before the nodes delete them, so that the whole log can be checked against the clients'
 * history. A background thread hard-links new segments into a directory next to each data directory.
 */
public final class LogArchive implements AutoCloseable {
    private static final long STEP_MILLIS = 100;

    private final ProcessCluster cluster;
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "log-archive");
        thread.setDaemon(true);
        return thread;
    });
    /** For each archived file that is a copy and not a link, the file key of its original. */
    private final Map<Path, Object> copied = new HashMap<>();

    private IOException failure;

    /** Starts the background thread. */
    public LogArchive(ProcessCluster cluster) {
        this.cluster = cluster;
        var _ = watch.scheduleWithFixedDelay(this::step, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void step() {
        try {
            for (int id : cluster.idsEver()) {
                keep(cluster.dataFolder(id), folder(id));
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    /**
     * Replaces the archived link to a file with a copy. Call this before corrupting the file.
     *
     * @throws IOException if copying fails, or the background thread has failed
     */
    public synchronized void beforeCorruption(Path file) throws IOException {
        step();
        if (failure != null) {
            throw failure;
        }
        for (int id : cluster.ids()) {
            Path link = folder(id).resolve(file.getFileName());
            if (file.getParent().equals(cluster.dataFolder(id)) && Files.exists(link) && Files.isSameFile(file, link)) {
                Path copy = link.resolveSibling("copy");
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                Files.move(copy, link, StandardCopyOption.ATOMIC_MOVE);
                copied.put(link, key(file));
            }
        }
    }

    private void keep(Path from, Path to) throws IOException {
        if (!Files.isDirectory(from)) {
            return;
        }
        Files.createDirectories(to);
        for (Path file : LogText.segments(from).values()) {
            Path link = to.resolve(file.getFileName());
            try {
                if (!isKept(file, link)) {
                    Files.deleteIfExists(link);
                    Files.createLink(link, file);
                    copied.remove(link);
                }
            } catch (NoSuchFileException e) {
                return; // The node has just renamed or deleted the segment. The next scan continues.
            }
        }
    }

    private boolean isKept(Path file, Path link) throws IOException {
        return Files.exists(link) && (Files.isSameFile(file, link) || key(file).equals(copied.get(link)));
    }

    /** Returns an identity that distinguishes this file from a later file with the same name. */
    private static Object key(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    private Path folder(int id) {
        return cluster.dataFolder(id).resolveSibling("archive_" + id);
    }

    /**
     * Stops archiving, and merges the nodes' current logs and the archived segments into the whole log.
     *
     * @param problems receives a message for each difference between nodes, and for missing entries
     * @throws IOException if a file cannot be read, or the background thread has failed
     */
    public synchronized LogText whole(List<String> problems) throws IOException {
        watch.shutdown();
        step();
        if (failure != null) {
            throw failure;
        }
        MergedLog whole = new MergedLog();
        for (int id : cluster.ids()) {
            LogText log = cluster.log(id);
            whole.add("node " + id, log.firstIndex(), log.lines());
        }
        for (int id : cluster.idsEver()) {
            Path kept = folder(id);
            if (Files.isDirectory(kept)) {
                for (Map.Entry<Long, Path> segment : LogText.segments(kept).entrySet()) {
                    whole.addArchived(segment.getKey(), lines(segment.getValue()));
                }
            }
        }
        whole.fillGaps();
        problems.addAll(whole.problems());
        return whole.text();
    }

    /** Tolerates invalid UTF-8, because the file may be corrupt. */
    private static List<String> lines(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    @Override
    public void close() {
        watch.shutdownNow();
    }
}
