package io.tenure.sim.faults;

import io.tenure.sim.world.SimInode;
import io.tenure.sim.world.SimNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Corrupts a node's files by flipping a bit or making a sector unreadable. Only data that the node has recorded as
 * synced is chosen. Corruption beyond that looks like a torn write and loses acknowledged entries, which
 * {@link StateLossFaults} covers.
 */
final class FileCorruptor {
    private static final Pattern COMMITTED = Pattern.compile("(?m)^committed (\\d+)$");
    private static final int RECORD_BYTES = 48;
    private static final List<String> METADATA = List.of("metadata.txt", "metadata.copy.txt");
    private static final String CONFIGURATION = "configuration.txt";
    private static final String TEXT = "logs.txt";
    private static final String INDEX = "logs.idx";

    /** One in this many corruptions destroys a whole sector. The others flip a bit. */
    private static final int SECTORS_ONE_IN = 4;

    private record FilePrefix(String file, int bytes) {}

    private final SimNode node;
    private final RandomGenerator random;

    FileCorruptor(SimNode node, RandomGenerator random) {
        this.node = node;
        this.random = random;
    }

    /** One injected corruption, with the file's content up to and including the corrupt bytes. */
    static final class Corruption {
        private final String file;
        private final SimInode inode;
        private final byte[] upTo;
        private final String what;

        private Corruption(SimNode node, String file, byte[] upTo, String what) {
            this.inode = node.disk.inode(node.directory + '/' + file);
            this.file = file;
            this.upTo = upTo;
            this.what = what;
        }

        boolean isBeingDeletedBy(SimNode node) {
            return node.disk.isBeingDeleted(node.directory, inode);
        }

        boolean isOfMetadata() {
            return file.startsWith("metadata") || file.equals(CONFIGURATION);
        }

        @Override
        public String toString() {
            return what + " of " + file;
        }
    }

    /**
     * Flips a bit or destroys a sector. Returns null if no file is suitable.
     *
     * @param isDown whether the node is stopped; a restart reads more of the files than a scrub does
     */
    Corruption corrupt(boolean isDown) {
        boolean isSector = random.nextInt(SECTORS_ONE_IN) == 0;
        List<FilePrefix> prefixes = prefixes();
        if (isSector && isDown) {
            add(prefixes, INDEX, bytes(INDEX).length);
        }
        if (prefixes.isEmpty()) {
            return null;
        }
        FilePrefix prefix = prefixes.get(random.nextInt(prefixes.size()));
        int at = random.nextInt(prefix.bytes);
        int sector = at / SimInode.SECTOR_BYTES;
        // A running node still appends to the last sector of the log and its index, so that sector must stay readable.
        boolean goesOn = prefix.file.equals(TEXT) || (prefix.file.equals(INDEX) && !isDown);
        boolean isShared = goesOn && (sector + 1) * SimInode.SECTOR_BYTES > prefix.bytes;
        if (isSector && !isShared) {
            return loseSector(prefix.file, sector);
        }
        int bit = random.nextInt(8);
        node.disk.inode(node.directory + '/' + prefix.file).flipBit(at, bit);
        return new Corruption(
                node, prefix.file, Arrays.copyOf(bytes(prefix.file), at + 1), "bit " + bit + " of byte " + at);
    }

    private Corruption loseSector(String file, int sector) {
        node.disk.inode(node.directory + '/' + file).loseSector(sector);
        byte[] bytes = bytes(file);
        int end = Math.min((sector + 1) * SimInode.SECTOR_BYTES, bytes.length);
        return new Corruption(node, file, Arrays.copyOf(bytes, end), "sector " + sector);
    }

    /** Returns whether the corrupt bytes are still on disk, even in a renamed file. */
    boolean isThere(Corruption corruption) {
        String kind = corruption.file.substring(corruption.file.length() - 3);
        for (String name : node.disk.durableNames(node.directory)) {
            // A log segment may have been rolled. Other files are skipped, because they could start with the same bytes
            // by chance.
            boolean mayBeIt = name.equals(corruption.file)
                    || (name.startsWith("logs") && corruption.file.startsWith("logs") && name.endsWith(kind));
            byte[] bytes = mayBeIt ? bytes(name) : new byte[0];
            int end = corruption.upTo.length;
            boolean isDropped = name.startsWith("logs-") && firstIndex(name) <= node.logStart()[0];
            if (!isDropped && bytes.length >= end && Arrays.equals(bytes, 0, end, corruption.upTo, 0, end)) {
                return true;
            }
        }
        return false;
    }

    /** Flips a bit in each copy of the metadata. */
    void corruptMetadata() {
        for (String name : METADATA) {
            node.disk.inode(node.directory + '/' + name).flipBit(random.nextInt(bytes(name).length), random.nextInt(8));
        }
    }

    /** Loses one of the last sectors of the log. */
    void loseEndOfLog() {
        int sectors = (node.activeText().length + SimInode.SECTOR_BYTES - 1) / SimInode.SECTOR_BYTES;
        if (sectors > 0) {
            loseSector(TEXT, Math.max(0, sectors - 1 - random.nextInt(3)));
        }
    }

    /** Truncates the log within the part that the node has recorded as synced. Returns false if that part is empty. */
    boolean cutEndOfLog() {
        List<FilePrefix> prefixes = new ArrayList<>();
        addCurrent(prefixes, node.logStart()[0]);
        if (prefixes.isEmpty() || !prefixes.get(0).file.equals(TEXT)) {
            return false;
        }
        node.disk.inode(node.directory + '/' + TEXT).cutShort(random.nextInt(prefixes.get(0).bytes));
        return true;
    }

    private List<FilePrefix> prefixes() {
        List<FilePrefix> prefixes = new ArrayList<>();
        List<String> names = node.disk.durableNames(node.directory);
        long start = node.logStart()[0];
        for (String name : names) {
            boolean rolledOrSnapshot = name.startsWith("logs-") || name.equals("snapshot.txt");
            boolean dropped = name.startsWith("logs-") && firstIndex(name) <= start;
            if (rolledOrSnapshot && !dropped) {
                add(prefixes, name, bytes(name).length);
            }
        }
        if (names.containsAll(METADATA)) {
            METADATA.forEach(name -> add(prefixes, name, bytes(name).length));
        }
        add(prefixes, CONFIGURATION, bytes(CONFIGURATION).length);
        if (names.contains(TEXT) && names.contains(INDEX)) {
            addCurrent(prefixes, start);
        }
        return prefixes;
    }

    /** Adds the part of the current log segment that the persisted commit index covers. */
    private void addCurrent(List<FilePrefix> prefixes, long start) {
        long before = start;
        for (String name : node.disk.durableNames(node.directory)) {
            if (name.startsWith("logs-") && name.endsWith(".idx") && firstIndex(name) > start) {
                before += bytes(name).length / RECORD_BYTES;
            }
        }
        Matcher committed = COMMITTED.matcher(node.durableMetadata());
        long entries = committed.find() ? Long.parseLong(committed.group(1)) - before : 0;
        byte[] text = bytes(TEXT);
        int end = 0;
        long lines = 0;
        for (int i = 0; i < text.length && lines < entries; i++) {
            if (text[i] == '\n') {
                lines++;
                end = i + 1;
            }
        }
        add(prefixes, TEXT, end);
        add(prefixes, INDEX, (int) Math.min(lines * RECORD_BYTES, bytes(INDEX).length));
    }

    private static void add(List<FilePrefix> prefixes, String file, int bytes) {
        if (bytes > 0) {
            prefixes.add(new FilePrefix(file, bytes));
        }
    }

    private byte[] bytes(String name) {
        byte[] bytes = node.disk.durableContent(node.directory + '/' + name);
        return bytes == null ? new byte[0] : bytes;
    }

    private static long firstIndex(String rolled) {
        return Long.parseLong(rolled.substring("logs-".length(), rolled.length() - ".txt".length()));
    }
}
