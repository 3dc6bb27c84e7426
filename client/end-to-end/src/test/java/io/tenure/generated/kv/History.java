package io.tenure.generated.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.generated.Run;
import io.tenure.generated.sdk.Grounds;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Scans;
import io.tenure.reference.Store;
import io.tenure.reference.random.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * {@code kv history}. Which changes share a row of its table is a guess, so each row only has to be true, and the rows
 * together have to account for every change.
 *
 * @param changes those that it must list, the newest first
 */
record History(Run run, KvCommand command, List<PastChange> changes, boolean isDeletedOnly) {
    private static final int ROWS_DEFAULT = 20;
    private static final int BULK_CHANGES_MIN = 3;
    private static final Pattern BULK = Pattern.compile("(?s)(\\d+) keys from .*");
    private static final Pattern REPEATED = Pattern.compile("(?s)(.*) \\((\\d+) times\\)");

    private record Row(long before, long revision, String kind, String text) {
        boolean isBulk() {
            return BULK.matcher(text).matches();
        }

        String undo() {
            return "--to " + (isBulk() ? before : revision - 1) + " --until " + revision + " --only-deleted";
        }
    }

    static void draw(Run run) {
        Arguments draw = run.draw();
        KeySpan span = draw.oneIn(5) ? Scans.only(draw.presentKey()) : KvReads.drawSpan(run);
        boolean isOneKey = span.equals(Scans.only(span.getStart()));
        KvCommand command = new KvCommand(run, "history").maybeHex().select(span);
        long until = draw.oneIn(2)
                ? run.newest()
                : command.state("--until", Math.max(run.historyStart() + 1, draw.revision()), run.present());
        boolean hasSince = !draw.oneIn(3);
        long since = 0;
        if (hasSince && draw.oneIn(3)) {
            command.option("--since", Times.drawDuration(draw, 24 * draw.ttlMillis()) + (draw.oneIn(2) ? " ago" : ""));
        } else if (hasSince) {
            since = command.state("--since", Math.min(until - 1, draw.revision()), until - 1);
        }
        boolean isText = command.drawText(2);
        boolean isGrouped = !command.drawFlag("--each", 4) && isText;
        boolean isDeletedOnly = command.drawFlag("--deleted", 4);
        int limit = KvReads.drawLimit(run, command, hasSince ? Integer.MAX_VALUE : ROWS_DEFAULT);
        if (!command.run(Grounds.ofSpan(run, span).orInvalid(until > run.newest()))) {
            return;
        }
        List<PastChange> changes =
                run.model().history(span, Math.max(since, run.historyStart()), until).reversed().stream()
                        .filter(change -> !isDeletedOnly || change.getKind() == PastChange.Kind.DELETED)
                        .filter(change -> !isGrouped || isOneKey || change.getKind() != PastChange.Kind.TTL_CHANGED)
                        .toList();
        History history = new History(run, command, changes, isDeletedOnly);
        List<Row> earlier = isText
                ? history.checkTable(span.getStart(), limit, isGrouped)
                : history.checkLines(span.getStart(), limit);
        // Whether the value before these changes can be read depends on where the history begins.
        long before = changes.isEmpty() ? until : changes.getLast().getRevision() - 1;
        if (!isOneKey || isDeletedOnly || (!isGrouped && changes.size() >= limit)) {
            assertThat(earlier).isEmpty();
        } else if (since >= run.historyStart()
                && changes.size() < limit
                && !Grounds.ofPast(run, span, before).mayBeGone()) {
            assertThat(earlier)
                    .as("%s", command.result())
                    .hasSize(run.model().version(span.getStart(), before).hasValue() ? 1 : 0);
        }
    }

    /** Returns the rows with a key's earlier value. */
    private List<Row> checkLines(ByteString key, int limit) {
        List<Row> earlier = command.lines().stream()
                .filter(line -> line.get("change").asString().equals("earlier"))
                .map(line -> new Row(0, line.get("revision").asLong(), "earlier", ""))
                .toList();
        List<Map<String, Object>> lines = new ArrayList<>();
        changes.stream().limit(limit).forEach(change -> lines.add(line(change, kindOf(change))));
        earlier.forEach(row -> lines.add(line(asWrite(key, row.revision()), row.kind())));
        command.require(0, lines);
        return earlier;
    }

    private List<Row> checkTable(ByteString key, int limit, boolean isGrouped) {
        command.require(0);
        List<String> lines = command.result().out().lines().toList();
        List<Row> rows = new ArrayList<>();
        List<Row> earlier = new ArrayList<>();
        for (String line : lines.stream().skip(1).toList()) {
            String[] cells = line.split(" +", -1);
            Row row = new Row(
                    cells[1].equals("-") ? 0 : Long.parseLong(cells[1]),
                    Long.parseLong(cells[2]),
                    cells[3],
                    line.substring(lines.getFirst().indexOf("KEY")));
            (row.kind().equals("earlier") ? earlier : rows).add(row);
        }
        earlier.forEach(row -> assertThat(row.text()).matches(pattern(asWrite(key, row.revision()))));
        assertThat(rows).hasSizeLessThanOrEqualTo(limit);
        checkUndoCommands(
                isGrouped
                        ? rows.stream()
                                .filter(row -> row.kind().equals("deleted"))
                                .toList()
                        : List.of());
        int listed = IntStream.range(0, rows.size())
                .map(i -> isGrouped
                        ? count(rows.get(i))
                        : count(rows.get(i), rows.get(i).text(), 1, changes.subList(i, i + 1)))
                .sum();
        assertThat(listed)
                .as("the changes in %s", command.result())
                .isBetween(rows.size() < limit ? changes.size() : limit, changes.size());
        return earlier;
    }

    /** Each printed command must undo a listed deletion, and the newest bulk deletion must have one. */
    private void checkUndoCommands(List<Row> deletions) {
        List<String> printed = command.result()
                .err()
                .lines()
                .filter(line -> line.startsWith("  kv "))
                .map(line -> line.substring(line.lastIndexOf("--to ")))
                .toList();
        assertThat(printed).isSubsetOf(deletions.stream().map(Row::undo).toList());
        deletions.stream()
                .filter(Row::isBulk)
                .findFirst()
                .ifPresent(row -> assertThat(printed).contains(row.undo()));
    }

    /** Requires that a row is true, and returns how many changes it stands for. */
    private int count(Row row) {
        List<PastChange> within = changes.stream()
                .filter(change -> change.getRevision() > row.before() && change.getRevision() <= row.revision())
                .toList();
        List<PastChange> ofKind = within.stream()
                .filter(change -> kindOf(change).equals(row.kind()))
                .toList();
        Matcher bulk = BULK.matcher(row.text());
        if (!bulk.matches()) {
            assertThat(ofKind)
                    .as("%s", row)
                    .filteredOn(change -> change.getRevision() == row.revision())
                    .hasSizeLessThan(BULK_CHANGES_MIN);
            Matcher repeated = REPEATED.matcher(row.text());
            return repeated.matches()
                    ? count(row, repeated.group(1), Integer.parseInt(repeated.group(2)), within)
                    : count(row, row.text(), 1, within);
        }
        int count = Integer.parseInt(bulk.group(1));
        List<ByteString> keys =
                ofKind.stream().map(PastChange::getKey).sorted(Store.ORDER).toList();
        assertThat(ofKind).extracting(PastChange::getRevision).as("%s", row).contains(row.before() + 1, row.revision());
        assertThat(count).as("%s", row).isBetween(BULK_CHANGES_MIN, keys.size());
        assertThat(IntStream.rangeClosed(0, keys.size() - count)
                        .boxed()
                        .flatMap(first -> keys.stream()
                                .skip(first + count - 1)
                                .map(last -> count + " keys from " + command.field(keys.get(first)) + " to "
                                        + command.field(last))))
                .contains(row.text());
        return count;
    }

    private int count(Row row, String text, int times, List<PastChange> within) {
        List<PastChange> named = within.stream()
                .filter(change -> kindOf(change).equals(row.kind()) && text.matches(pattern(change)))
                .toList();
        assertThat(named)
                .extracting(PastChange::getRevision)
                .as("%s in %s", row, command.result())
                .hasSizeBetween(times, isDeletedOnly ? Integer.MAX_VALUE : times)
                .contains(row.before() + 1, row.revision());
        assertThat(within)
                .as("%s hides no other change of its key", row)
                .filteredOn(change -> change.getKey().equals(named.getFirst().getKey()))
                .isEqualTo(named);
        return times;
    }

    private String pattern(PastChange change) {
        boolean hasTtl = change.getDeadlineMillis() != 0;
        String lifetime = change.getLease() != 0
                ? " (with the lease " + KvReads.leaseOf(change.getLease()) + ")"
                : hasTtl ? " (with a TTL)" : "";
        return Pattern.quote(command.field(change.getKey()))
                + switch (change.getKind()) {
                    case WRITTEN -> " = " + command.preview(change.getValue()) + Pattern.quote(lifetime);
                    case TTL_CHANGED -> Pattern.quote(hasTtl ? " (new TTL)" : " (TTL removed)");
                    default -> "";
                };
    }

    private PastChange asWrite(ByteString key, long revision) {
        KeyVersion version = run.model().version(key, revision);
        assertThat(version.hasValue()).as("%s is present at %d", key, revision).isTrue();
        return PastChange.newBuilder()
                .setKind(PastChange.Kind.WRITTEN)
                .setKey(key)
                .setRevision(revision)
                .setValue(version.getValue())
                .setDeadlineMillis(version.getDeadlineMillis())
                .setLease(version.getLease())
                .build();
    }

    private static String kindOf(PastChange change) {
        return switch (change.getKind()) {
            case WRITTEN -> "set";
            case DELETED -> "deleted";
            case EXPIRED -> "expired";
            default -> "ttl";
        };
    }

    private Map<String, Object> line(PastChange change, String kind) {
        return command.object(
                "revision",
                change.getRevision(),
                "change",
                kind,
                "key",
                change.getKey(),
                "value",
                change.getKind() == PastChange.Kind.WRITTEN ? change.getValue() : null,
                "hasTtl",
                change.getDeadlineMillis() != 0,
                "lease",
                KvReads.leaseOf(change.getLease()));
    }
}
