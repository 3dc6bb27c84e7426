package io.tenure.sim.world;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Gives simulated machines the data directories of a cluster that version 0.10.0 has written, before they start. */
public final class StoredCluster {
    /** The number of members in each stored cluster. */
    public static final int NODES = 3;

    private static final String STORED = "/folders/9e81d175/";

    private StoredCluster() {}

    /** Installs the stored cluster of this format. Its members have different snapshots, and the last one lags. */
    static void install(World world, int format) {
        for (int id = 0; id < NODES; id++) {
            SimNode node = world.node(id);
            createDataDir(node);
            node.disk.replaceDirectory(node.directory, filesOf("format-" + format + "/logs_node_" + id));
        }
        commit(world, logOf("format-" + format));
    }

    /** Tells the invariants which entries the old cluster has committed. */
    public static void commit(World world, List<Entry> log) {
        log.forEach(world.committed()::addOld);
    }

    /** Returns the whole log of node 0 in a stored cluster. */
    public static List<Entry> logOf(String cluster) {
        Map<String, byte[]> files = filesOf(cluster + "/logs_node_0");
        ByteBuffer records = ByteBuffer.wrap(files.get("logs.idx"));
        List<Entry> log = new ArrayList<>();
        for (int at = 0; at < records.capacity(); at += IndexRecord.LENGTH) {
            IndexRecord record = new IndexRecord();
            record.readFrom(records, at);
            LineParser parser = new LineParser();
            parser.parse(files.get("logs.txt"), (int) record.offset(), record.length());
            log.add(parser.entry(record.session(), record.number()));
        }
        return log;
    }

    /** Creates a data directory with these entries, of a node that has voted for node 0 in their last term. */
    public static void writeLog(World world, int id, List<Entry> log) {
        SimNode node = world.node(id);
        HardState vote = new HardState(log.get(log.size() - 1).term(), 0, 0);
        try (Journal journal = Journal.open(
                node.disk.mount(),
                node.directory,
                new DirectoryIdentity(node.settings.clusterId(), id),
                JournalLimits.DEFAULT,
                new SplittableRandom(id),
                (index, entry, committed, tagLost) -> {})) {
            journal.write(List.of(new Persist(1, vote, 0, 1, log, null)));
            journal.syncIndex();
        }
        world.timeline().runUntil(node.disk.endNanos());
        node.disk.onProcessDeath();
    }

    private static void createDataDir(SimNode node) {
        node.disk.replaceDirectory(Disk.parent(node.directory), Map.of());
    }

    private static Map<String, byte[]> filesOf(String directory) {
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> paths = Files.list(
                Path.of(StoredCluster.class.getResource(STORED + directory).toURI()))) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                files.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
        return files;
    }
}
