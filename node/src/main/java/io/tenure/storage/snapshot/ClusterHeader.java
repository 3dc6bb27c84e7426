package io.tenure.storage.snapshot;

import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Configuration;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The lines that formats 3 to 6 add to the header of a snapshot. An instance reads them one at a time. The writer gives
 * all four upgrades the index of the last one.
 *
 * <pre>
 * format6Index 21             from format 6 on
 * format5Index 21             from format 5 on
 * format4Index 21             from format 4 on
 * upgradeIndex 21
 * restoredAt 0
 * members 19 2 uid=...        the index and term of the configuration and its text, or "members none"
 * users 1
 * USER alice ... 0            as in the log, but with term 0
 * </pre>
 */
final class ClusterHeader {
    /** The lines with the indexes of the upgrades to formats 6, 5, 4 and 3. */
    private static final List<String> UPGRADES =
            List.of("format6Index ", "format5Index ", "format4Index ", "upgradeIndex ");

    private static final String RESTORED = "restoredAt ";
    private static final String MEMBERS = "members ";
    private static final String NO_MEMBERS = MEMBERS + "none";
    private static final String USERS = "users ";
    private static final Pattern NUMBER = Pattern.compile("0|[1-9]\\d{0,17}");
    private static final int FIXED_LINES = 3;

    private final SortedMap<String, String> users = new TreeMap<>();
    private final int format;
    private int nextUpgrade;
    private int linesRead;
    private long sinceIndex;

    /** The index in the last line of {@link #UPGRADES} that was read. An older upgrade cannot have a higher one. */
    private long upgradeIndex;

    private long restoredAt;
    private Configuration configuration;
    private long userCount;

    ClusterHeader(int format) {
        this.format = format;
        nextUpgrade = Format.LATEST - format;
    }

    static String textOf(SnapshotHeader header) {
        ClusterState cluster = header.cluster();
        StringBuilder text = new StringBuilder();
        for (String upgrade : UPGRADES) {
            text.append(upgrade).append(header.format().sinceIndex()).append('\n');
        }
        text.append(RESTORED).append(header.restoredAt()).append('\n');
        text.append(
                cluster.configuration() == null
                        ? NO_MEMBERS
                        : MEMBERS + ConfigurationText.withPosition(cluster.configuration()));
        text.append('\n').append(USERS).append(cluster.users().size()).append('\n');
        cluster.users()
                .values()
                .forEach(user -> text.append(Operation.USER.word())
                        .append(' ')
                        .append(user)
                        .append(" 0\n"));
        return text.toString();
    }

    boolean isComplete() {
        return linesRead >= FIXED_LINES + userCount;
    }

    /**
     * Reads the next line, with its line feed, of a snapshot that ends at {@code lastIndex}.
     *
     * @throws IllegalArgumentException if it is not the line that is expected
     */
    void read(byte[] bytes, int from, int to, long lastIndex) {
        String text = new String(bytes, from, to - from - 1, StandardCharsets.UTF_8);
        if (nextUpgrade < UPGRADES.size()) {
            upgradeIndex = number(text, UPGRADES.get(nextUpgrade++), 1, sinceIndex > 0 ? upgradeIndex : lastIndex);
            sinceIndex = Math.max(sinceIndex, upgradeIndex);
            return;
        }
        switch (linesRead++) {
            case 0 -> restoredAt = number(text, RESTORED, 0, lastIndex);
            case 1 -> configuration = text.equals(NO_MEMBERS) ? null : configuration(text, lastIndex);
            case 2 -> userCount = number(text, USERS, 0, Integer.MAX_VALUE);
            default -> readUser(bytes, from, to);
        }
    }

    private void readUser(byte[] bytes, int from, int to) {
        LineParser parser = new LineParser();
        parser.parse(bytes, from, to - from);
        if (parser.operation() != Operation.USER || parser.term() != 0) {
            throw new IllegalArgumentException("expected \"USER <name> <fields> 0\"");
        }
        String name = ClusterState.nameOf(parser.text());
        if (!users.tailMap(name).isEmpty()) {
            throw new IllegalArgumentException("the name is not greater than the previous name");
        }
        users.put(name, parser.text());
    }

    private static Configuration configuration(String text, long lastIndex) {
        Configuration parsed = ConfigurationText.parseWithPosition(after(text, MEMBERS));
        if (parsed.position().index() > lastIndex) {
            throw new IllegalArgumentException("the members are from after entry " + lastIndex);
        }
        return parsed;
    }

    private static long number(String text, String word, long min, long max) {
        String digits = after(text, word);
        long number = NUMBER.matcher(digits).matches() ? Long.parseLong(digits) : -1;
        if (number < min || number > max) {
            throw new IllegalArgumentException("expected \"" + word + "<n>\", with n in " + min + ".." + max);
        }
        return number;
    }

    private static String after(String text, String word) {
        if (!text.startsWith(word)) {
            throw new IllegalArgumentException("expected \"" + word.strip() + '"');
        }
        return text.substring(word.length());
    }

    long restoredAt() {
        return restoredAt;
    }

    ClusterState cluster(long revisionsIndex) {
        return new ClusterState(
                new StorageFormat(format, revisionsIndex, sinceIndex),
                configuration,
                Collections.unmodifiableSortedMap(users));
    }
}
