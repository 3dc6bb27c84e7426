package io.tenure.generated.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Scans;
import io.tenure.reference.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Compares the counts, the rows and the exit code of a revert, as text or as JSON. */
record RevertOutput(Revert revert, KvCommand command, boolean listsEach) {
    private static final int LISTED_MAX = 2;

    /** An outcome with its name in JSON, the word of its rows if it has any, and the pattern of its count in text. */
    private record Count(String name, String action, String pattern) {}

    private static final Count CONFLICTS = new Count("conflicts", "conflict", "^conflicts: (\\d+)");
    private static final Count HELD_BACK = new Count("heldBack", "hold", "^held back: (\\d+)");
    private static final Count SKIPPED = new Count("skippedTtl", "skip", "^skipped: (\\d+)");
    private static final Count OMITTED = new Count("omitted", "omit", "^omitted: (\\d+)");
    private static final List<Count> WRITES = List.of(
            new Count("created", "create", ": (\\d+) created"),
            new Count("restored", "restore", ", (\\d+) restored"),
            new Count("deleted", "delete", ", (\\d+) deleted"));
    private static final List<Count> OTHERS = List.of(
            CONFLICTS,
            HELD_BACK,
            SKIPPED,
            OMITTED,
            new Count("rewritten", "", "^unchanged: (\\d+)"),
            new Count("alreadyReverted", "", "^already reverted: (\\d+)"));

    /** Takes the name of the count for each key that differs between the two states. */
    void check(Map<ByteString, String> outcomes) {
        boolean isPreview = !revert.flags().contains(Revert.YES);
        List<ByteString> passing = passingKeys();
        for (Count count : Stream.concat(WRITES.stream(), OTHERS.stream()).toList()) {
            List<ByteString> keys = new ArrayList<>(outcomes.keySet());
            keys.removeIf(key -> !outcomes.get(key).equals(count.name()));
            long least = count.equals(OMITTED)
                    ? passing.stream().filter(this::isCertainlyOmitted).count()
                    : keys.size();
            if (count.equals(SKIPPED)) {
                // The time of a lease can pass between the two states.
                Scans.all(model(), revert.span(), revert.to()).stream()
                        .filter(key -> key.getVersion().getDeadlineMillis() != 0 && !keys.contains(key.getKey()))
                        .forEach(key -> keys.add(key.getKey()));
            }
            keys.addAll(List.of(SKIPPED, HELD_BACK, OMITTED).contains(count) ? passing : List.of());
            int number = number(count);
            assertThat((long) number)
                    .as("%s of %s in %s", count.name(), outcomes, command.result())
                    .isBetween(least, (long) keys.size());
            boolean isListed = !count.action().isEmpty() && (listsEach || isPreview || !WRITES.contains(count));
            assertThat(rows(count))
                    .as("%s in %s", count.action(), command.result())
                    .hasSize(!isListed ? 0 : listsEach ? number : Math.min(number, LISTED_MAX))
                    .doesNotHaveDuplicates()
                    .allMatch(row -> keys.stream().anyMatch(key -> row.matches(pattern(count, key))));
        }
        command.require(!isPreview && number(CONFLICTS) + number(HELD_BACK) > 0 ? 6 : 0);
        int writes = WRITES.stream().mapToInt(this::number).sum();
        String until = revert.until() == revert.run().present() ? "\\d+" : Long.toString(revert.until());
        assertThat(command.result().out())
                .containsPattern(
                        command.isText()
                                ? "(?m)^%s %d keys? from revision %s to %d:"
                                        .formatted(isPreview ? "would revert" : "reverted", writes, until, revert.to())
                                : "\"to\":%d,\"until\":%s,\"preview\":%b".formatted(revert.to(), until, isPreview));
        if (!command.isText() || (isPreview && writes > 0)) {
            String again = command.isText()
                    ? command.result().out().lines().toList().getLast()
                    : command.lines().getLast().get("command").asString();
            assertThat(again).containsPattern("--to " + revert.to() + " --until " + until + " ");
            for (String flag : List.of(Revert.ONLY_DELETED, "--with-ttl", "--per-key")) {
                assertThat(again.contains(flag))
                        .as("%s in %s", flag, again)
                        .isEqualTo(revert.flags().contains(flag));
            }
        }
    }

    private Store model() {
        return revert.run().model();
    }

    /** Returns the deleted keys that are in neither state, which only {@code --only-deleted} reports. */
    private List<ByteString> passingKeys() {
        return model().history(revert.span(), revert.to(), revert.until()).stream()
                .filter(change ->
                        revert.flags().contains(Revert.ONLY_DELETED) && change.getKind() == PastChange.Kind.DELETED)
                .map(PastChange::getKey)
                .distinct()
                .filter(key -> !model().version(key, revert.to()).hasValue()
                        && !model().version(key, revert.until()).hasValue())
                .toList();
    }

    /** Whether a key had no TTL, went with a transaction that only deleted, and has not changed since. */
    private boolean isCertainlyOmitted(ByteString key) {
        long last = model().history(Scans.only(key), revert.to(), revert.run().newest())
                .getLast()
                .getRevision();
        return last <= revert.until()
                && model().version(key, last - 1).getDeadlineMillis() == 0
                && model().history(revert.span(), last - 1, last).stream()
                        .allMatch(change -> change.getKind() == PastChange.Kind.DELETED);
    }

    private int number(Count count) {
        return command.isText()
                ? Pattern.compile(count.pattern(), Pattern.MULTILINE)
                        .matcher(command.result().out())
                        .results()
                        .mapToInt(found -> Integer.parseInt(found.group(1)))
                        .sum()
                : command.lines().getLast().get(count.name()).asInt();
    }

    private List<String> rows(Count count) {
        if (command.isText()) {
            String start = "%-9s ".formatted(count.action());
            return command.result()
                    .out()
                    .lines()
                    .filter(line -> line.startsWith(start))
                    .map(line -> line.substring(start.length()))
                    .toList();
        }
        return Stream.concat(
                        command.lines().stream(),
                        command.lines().getLast().get("keys").valueStream())
                .filter(row -> row.has("action") && row.get("action").asString().equals(count.action()))
                .map(JsonNode::toString)
                .toList();
    }

    private String pattern(Count count, ByteString key) {
        if (!command.isText()) {
            return Pattern.quote(KvCommand.JSON
                    .valueToTree(command.object("action", count.action(), "key", key))
                    .toString());
        }
        KeyVersion wanted = model().version(key, revert.to());
        boolean losesTtl = model().version(key, revert.until()).getDeadlineMillis() != 0;
        String ttl = wanted.getDeadlineMillis() != 0 ? " (with a TTL)" : losesTtl ? " (TTL removed)" : "";
        return Pattern.quote(command.field(key))
                + (WRITES.contains(count) && wanted.hasValue()
                        ? " = " + command.preview(wanted.getValue()) + Pattern.quote(ttl)
                        : "");
    }
}
