package io.tenure.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Corrupts a node's files by flipping a bit or making a sector unreadable. Only data that the node has recorded as
 * synced is chosen. Corruption beyond that looks like a torn write and loses acknowledged entries, which
 * {@link Forgetting} covers.
 */
final class BitRot {
    private static final Pattern COMMITTED = Pattern.compile("(?m)^committed (\\d+)$");
    private static final int RECORD_BYTES = 48;
    private static final List<String> METADATA = List.of("metadata.txt", "metadata.copy.txt");
    private static final String CONFIGURATION = "configuration.txt";
    private static final String TEXT = "logs.txt";
    private static final String INDEX = "logs.idx";

    /** One in this many corruptions destroys a whole sector. The others flip a bit. */
    private static final int SECTORS_ONE_IN = 4;

    private record Place(String file, int bytes) {}

    private final SimNode node;
    private final RandomGenerator random;

    BitRot(SimNode node, RandomGenerator random) {
        this.node = node;
        this.random = random;
    }

    /** One injected corruption, with the file's content up to and including the corrupt bytes. */
    static final class Turned {
        private final String file;
        private final byte[] upTo;
        private final String what;

        private Turned(String file, byte[] upTo, String what) {
            this.file = file;
            this.upTo = upTo;
            this.what = what;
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
    Turned turn(boolean isDown) {
        boolean isSector = random.nextInt(SECTORS_ONE_IN) == 0;
        List<Place> places = places();
        if (isSector && isDown) {
            add(places, INDEX, bytes(INDEX).length);
        }
        if (places.isEmpty()) {
            return null;
        }
        Place place = places.get(random.nextInt(places.size()));
        int at = random.nextInt(place.bytes);
        int sector = at / SimInode.SECTOR_BYTES;
        // A running node still appends to the last sector of both files, which a real disk would have to read or
        // rewrite first.
        boolean goesOn = place.file.equals(TEXT) || (place.file.equals(INDEX) && !isDown);
        boolean isShared = goesOn && (sector + 1) * SimInode.SECTOR_BYTES > place.bytes;
        if (isSector && !isShared) {
            return loseSector(place.file, sector);
        }
        int bit = random.nextInt(8);
        node.disk.inode(node.folder + '/' + place.file).turnBit(at, bit);
        return new Turned(place.file, Arrays.copyOf(bytes(place.file), at + 1), "bit " + bit + " of byte " + at);
    }

    private Turned loseSector(String file, int sector) {
        node.disk.inode(node.folder + '/' + file).loseSector(sector);
        byte[] bytes = bytes(file);
        int end = Math.min((sector + 1) * SimInode.SECTOR_BYTES, bytes.length);
        return new Turned(file, Arrays.copyOf(bytes, end), "sector " + sector);
    }

    /** Returns whether the corrupt bytes are still on disk, even in a renamed file. */
    boolean isThere(Turned turned) {
        String kind = turned.file.substring(turned.file.length() - 3);
        for (String name : node.disk.durableNames(node.folder)) {
            // A log segment may have been rolled. Other files are skipped, because they could start with the same bytes
            // by chance.
            boolean mayBeIt = name.equals(turned.file)
                    || (name.startsWith("logs") && turned.file.startsWith("logs") && name.endsWith(kind));
            byte[] bytes = mayBeIt ? bytes(name) : new byte[0];
            int end = turned.upTo.length;
            boolean isDropped = name.startsWith("logs-") && firstIndex(name) <= node.logStart()[0];
            if (!isDropped && bytes.length >= end && Arrays.equals(bytes, 0, end, turned.upTo, 0, end)) {
                return true;
            }
        }
        return false;
    }

    /** Flips a bit in each copy of the metadata. */
    void turnBitsOfMetadata() {
        for (String name : METADATA) {
            node.disk.inode(node.folder + '/' + name).turnBit(random.nextInt(bytes(name).length), random.nextInt(8));
        }
    }

    /** Loses one of the last sectors of the log. */
    void loseEndOfLog() {
        int sectors = (bytes(TEXT).length + SimInode.SECTOR_BYTES - 1) / SimInode.SECTOR_BYTES;
        if (sectors > 0) {
            loseSector(TEXT, Math.max(0, sectors - 1 - random.nextInt(3)));
        }
    }

    /** Truncates the log within the part that the node has recorded as synced. Returns false if that part is empty. */
    boolean cutEndOfLog() {
        List<Place> places = new ArrayList<>();
        addCurrent(places, node.logStart()[0]);
        if (places.isEmpty() || !places.get(0).file.equals(TEXT)) {
            return false;
        }
        node.disk.inode(node.folder + '/' + TEXT).cutShort(random.nextInt(places.get(0).bytes));
        return true;
    }

    private List<Place> places() {
        List<Place> places = new ArrayList<>();
        List<String> names = node.disk.durableNames(node.folder);
        long start = node.logStart()[0];
        for (String name : names) {
            boolean rolledOrSnapshot = name.startsWith("logs-") || name.equals("snapshot.txt");
            boolean dropped = name.startsWith("logs-") && firstIndex(name) <= start;
            if (rolledOrSnapshot && !dropped) {
                add(places, name, bytes(name).length);
            }
        }
        if (names.containsAll(METADATA)) {
            METADATA.forEach(name -> add(places, name, bytes(name).length));
        }
        add(places, CONFIGURATION, bytes(CONFIGURATION).length);
        if (names.contains(TEXT) && names.contains(INDEX)) {
            addCurrent(places, start);
        }
        return places;
    }

    /** Adds the part of the current log segment that the persisted commit index covers. */
    private void addCurrent(List<Place> places, long start) {
        long before = start;
        for (String name : node.disk.durableNames(node.folder)) {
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
        add(places, TEXT, end);
        add(places, INDEX, (int) Math.min(lines * RECORD_BYTES, bytes(INDEX).length));
    }

    private static void add(List<Place> places, String file, int bytes) {
        if (bytes > 0) {
            places.add(new Place(file, bytes));
        }
    }

    private byte[] bytes(String name) {
        byte[] bytes = node.disk.durableContent(node.folder + '/' + name);
        return bytes == null ? new byte[0] : bytes;
    }

    private static long firstIndex(String rolled) {
        return Long.parseLong(rolled.substring("logs-".length(), rolled.length() - ".txt".length()));
    }
}
