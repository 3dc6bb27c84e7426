package io.tenure.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns a bit in a file of a node, or loses a sector. A bit turns in what is known there to have been forced, since above that
 * nobody can tell rot from the torn end of a write; nor is a sector of the text lost above that, as the node would have forgotten
 * what it acknowledged ({@link Forgetting} does so).
 */
final class BitRot {
    private static final Pattern COMMITTED = Pattern.compile("(?m)^committed (\\d+)$");
    private static final int RECORD_BYTES = 48;
    private static final List<String> METADATA = List.of("metadata.txt", "metadata.copy.txt");
    private static final String CONFIGURATION = "configuration.txt";
    private static final String TEXT = "logs.txt";
    private static final String INDEX = "logs.idx";

    /** So many times rot is a bit, and once a sector. */
    private static final int SECTORS_ONE_IN = 4;

    private record Place(String file, int bytes) {}

    private final SimNode node;
    private final RandomGenerator random;

    BitRot(SimNode node, RandomGenerator random) {
        this.node = node;
        this.random = random;
    }

    /** What has turned: the file up to there, as it is since. */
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
     * Turns one, or loses a sector; null if there is nothing that could rot.
     *
     * @param isDown whether the node's next start will read everything; its scrub looks no further than to what is known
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
        // Who runs goes on in the last sector of either file. A disk would have to read it first, or write it whole.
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

    /** Whether the platter still has that, under whatever name. */
    boolean isThere(Turned turned) {
        String kind = turned.file.substring(turned.file.length() - 3);
        for (String name : node.disk.durableNames(node.folder)) {
            // A log may have been rolled; other files may begin as the rotten one does by chance.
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

    /** Turns one in each copy of the metadata. */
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

    /** Cuts the log short, below what is known there to have been forced; false if nothing is. */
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

    /** Of the current pair, what the noted commit length covers. */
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
