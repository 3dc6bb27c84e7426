package io.tenure.storage.snapshot;

import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Configuration;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The lines that formats 3 to 6 add to the header of a snapshot. An instance reads them one at a time.
 *
 * <pre>
 * format6Index 21             from format 6 on
 * format5Index 20             from format 5 on
 * format4Index 18             from format 4 on
 * upgradeIndex 17
 * restoredAt 0
 * members 19 2 uid=...        the index and term of the configuration and its text, or "members none"
 * users 1
 * USER alice ... 0            as in the log, but with term 0
 * </pre>
 */
final class ThirdFormatHeader {
    private static final String SIXTH = "format6Index ";
    private static final String FIFTH = "format5Index ";
    private static final String FOURTH = "format4Index ";
    private static final String UPGRADE = "upgradeIndex ";
    private static final String RESTORED = "restoredAt ";
    private static final String MEMBERS = "members ";
    private static final String NO_MEMBERS = MEMBERS + "none";
    private static final String USERS = "users ";
    private static final Pattern NUMBER = Pattern.compile("0|[1-9]\\d{0,17}");
    private static final int FIXED_LINES = 4;

    private final SortedMap<String, String> users = new TreeMap<>();
    private final int format;
    private int linesRead;
    private long sixthIndex;
    private long fifthIndex;
    private long fourthIndex;
    private long upgradeIndex;
    private long restoredAt;
    private Configuration configuration;
    private long userCount;

    ThirdFormatHeader(int format) {
        this.format = format;
    }

    static String textOf(SnapshotHeader header) {
        ClusterState cluster = header.cluster();
        StringBuilder text = new StringBuilder();
        if (cluster.sixthIndex() > 0) {
            text.append(SIXTH).append(cluster.sixthIndex()).append('\n');
        }
        if (cluster.fifthIndex() > 0) {
            text.append(FIFTH).append(cluster.fifthIndex()).append('\n');
        }
        if (cluster.fourthIndex() > 0) {
            text.append(FOURTH).append(cluster.fourthIndex()).append('\n');
        }
        text.append(UPGRADE).append(cluster.upgradeIndex()).append('\n');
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
        if (format >= Format.SIXTH && sixthIndex == 0) {
            sixthIndex = number(text, SIXTH, 1, lastIndex);
            return;
        }
        if (format >= Format.FIFTH && fifthIndex == 0) {
            fifthIndex = number(text, FIFTH, 1, sixthIndex > 0 ? sixthIndex : lastIndex);
            return;
        }
        if (format >= Format.FOURTH && fourthIndex == 0) {
            fourthIndex = number(text, FOURTH, 1, fifthIndex > 0 ? fifthIndex : lastIndex);
            return;
        }
        switch (linesRead++) {
            case 0 -> upgradeIndex = number(text, UPGRADE, 1, fourthIndex > 0 ? fourthIndex : lastIndex);
            case 1 -> restoredAt = number(text, RESTORED, 0, lastIndex);
            case 2 -> configuration = text.equals(NO_MEMBERS) ? null : configuration(text, lastIndex);
            case 3 -> userCount = number(text, USERS, 0, Integer.MAX_VALUE);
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

    ClusterState cluster() {
        return new ClusterState(
                upgradeIndex,
                fourthIndex,
                fifthIndex,
                sixthIndex,
                configuration,
                Collections.unmodifiableSortedMap(users));
    }
}
