package io.tenure.generated.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.value.PositionToken;
import io.tenure.generated.Call;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.generated.sdk.Grounds;
import io.tenure.generated.sdk.SdkReads;
import io.tenure.generated.sdk.SdkWatch;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Scans;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The commands that read keys and their changes. */
public final class KvReads {
    public static final List<Call> ALL = List.of(
            new Call("kv get", 2, KvReads::get),
            new Call("kv mget", 1, KvReads::getMany),
            new Call("kv ttl", 1, KvReads::timeToLive),
            new Call("kv scan", 3, KvReads::scan),
            new Call("kv watch", 2, KvReads::watch),
            new Call("kv history", 3, KvReads::history));

    private static final int HISTORY_ROWS_DEFAULT = 20;

    private KvReads() {}

    static Map<String, Object> found(KvCommand command, ByteString key, KeyVersion version) {
        return command.object(
                "key", key, "found", version.hasValue(), "value", valueOf(version), "revision", version.getRevision());
    }

    private static ByteString valueOf(KeyVersion version) {
        return version.hasValue() ? version.getValue() : null;
    }

    private static String leaseOf(long id) {
        return id == 0 ? null : "%016x".formatted(id);
    }

    private static void drawMode(Run run, KvCommand command) {
        if (run.draw().oneIn(2)) {
            command.option("--read", run.draw().pick(List.of("lease", "quorum", "follower", "session")));
        }
    }

    /** Draws a read mode or a past state, and returns the revision that is read. */
    private static long drawState(Run run, KvCommand command) {
        long revision = run.draw().revision();
        switch (run.draw().random().nextInt(6)) {
            case 0, 1 -> {
                command.option("--at", revision);
                return revision;
            }
            case 2 -> command.option("--at", "now");
            case 3 -> command.option("--max-staleness", "2s");
            default -> drawMode(run, command);
        }
        return run.present();
    }

    private static void get(Run run) {
        ByteString key = run.draw().oneIn(2) ? run.draw().key() : run.draw().presentKey();
        KvCommand command = new KvCommand(run, "get").maybeHex().add(key);
        long revision = drawState(run, command);
        boolean isRequired = command.drawFlag("--require", 3);
        KeyVersion version = run.model().version(key, revision);
        boolean isText = command.drawText();
        boolean showsRevision = command.drawFlag("--revision", 3);
        boolean isRaw = !isText && command.drawFlag("--raw", 3);
        int exitCode = isRequired && !version.hasValue() ? 4 : 0;
        // Some ways to read refuse to print bytes as text, and the others print hex digits.
        if (!command.run(Grounds.ofPast(run, Scans.only(key), revision)
                .orGone(false, isText && !version.getValue().isValidUtf8()))) {
            return;
        } else if (isText) {
            command.requireText(
                    exitCode,
                    Stream.of(Long.toString(version.getRevision()), command.printed(version.getValue(), true))
                            .skip(exitCode != 0 ? 2 : showsRevision ? 0 : 1));
            return;
        }
        Map<String, Object> found = found(command, key, version);
        if (isRaw && version.hasValue()) {
            found.put(
                    "valueBase64",
                    Base64.getEncoder().encodeToString(version.getValue().toByteArray()));
        }
        command.require(exitCode, List.of(found), version.hasValue() ? "" : "revision");
    }

    private static void getMany(Run run) {
        List<ByteString> keys = Stream.generate(run.draw()::key)
                .limit(run.draw().count(Cluster.SIZES.changedKeysMax()))
                .toList();
        KvCommand command = new KvCommand(run, "mget").maybeHex().add(keys.toArray());
        drawMode(run, command);
        boolean isText = command.drawText();
        boolean isServed = command.run(Grounds.ofKeys(run, keys));
        if (isServed && isText) {
            command.requireText(
                    0,
                    keys.stream()
                            .map(key -> command.printed(run.draw().version(key).getValue(), false)));
        } else if (isServed) {
            command.require(
                    0,
                    List.of(command.object(
                            "keys",
                            keys.stream()
                                    .map(key -> found(command, key, run.draw().version(key)))
                                    .toList())));
        }
    }

    private static void timeToLive(Run run) {
        ByteString key = run.draw().oneIn(3) ? run.draw().key() : run.draw().presentKey();
        KeyVersion version = run.draw().version(key);
        KvCommand command = new KvCommand(run, "ttl").maybeHex().add(key);
        if (command.run(Grounds.ofKeys(run, List.of(key)))) {
            command.require(0, List.of(command.object("lease", leaseOf(version.getLease()))), "ttlMillis");
            long left = SdkReads.leftMillis(run, version);
            assertThat(command.lines().getFirst().get("ttlMillis").asLong())
                    .matches(
                            millis -> left == 0 ? millis == (version.hasValue() ? -1 : -2) : Run.isAbout(millis, left),
                            "the TTL of " + version);
        }
    }

    private static void scan(Run run) {
        KeySpan span = run.draw().span();
        KvCommand command = new KvCommand(run, "scan").maybeHex().select(span);
        long revision = drawState(run, command);
        List<KeyState> keys = Scans.all(run.model(), span, revision);
        keys = command.drawFlag("--reverse", 2) ? keys.reversed() : keys;
        boolean isKeysOnly = command.drawFlag("--keys-only", 4);
        boolean isCount = command.drawFlag("--count", 6);
        int limit = isCount ? Integer.MAX_VALUE : drawLimit(run, command, Integer.MAX_VALUE);
        boolean isText = !isCount && command.drawText();
        boolean isServed = command.run(Grounds.ofPast(run, span, revision));
        if (isServed && isText) {
            command.requireText(
                    0,
                    keys.stream()
                            .limit(limit)
                            .map(key -> command.field(key.getKey())
                                    + (isKeysOnly
                                            ? ""
                                            : "\t"
                                                    + command.field(
                                                            key.getVersion().getValue()))));
        } else if (isServed) {
            command.require(
                    0,
                    isCount
                            ? List.of(command.object("count", keys.size()))
                            : keys.stream()
                                    .limit(limit)
                                    .map(key -> command.object(
                                            "key",
                                            key.getKey(),
                                            "value",
                                            isKeysOnly ? null : key.getVersion().getValue(),
                                            "revision",
                                            key.getVersion().getRevision(),
                                            "lease",
                                            leaseOf(key.getVersion().getLease())))
                                    .toList());
        }
    }

    private static int drawLimit(Run run, KvCommand command, int otherwise) {
        if (run.draw().oneIn(2)) {
            return otherwise;
        }
        int limit = run.draw().random().nextInt(1, 2 * Cluster.SIZES.pageKeysMax() + 2);
        command.option("--limit", limit);
        return limit;
    }

    /** It lists the keys, or resumes from a position until it has printed all changes since then. */
    private static void watch(Run run) {
        KeySpan span = run.draw().span();
        KvCommand command = new KvCommand(run, "watch").maybeHex().select(span);
        long after = Math.max(run.historyStart(), run.draw().revision());
        List<KeyState> changes = SdkWatch.changes(run, span, after, run.present());
        boolean lists = changes.isEmpty();
        if (lists) {
            command.flag("--list", true).option("--for", "1ms");
        } else {
            command.option("--from", PositionToken.of(after, 0)).option("--changes", changes.size());
        }
        if (command.run(Grounds.ofSpan(run, span))) {
            List<Map<String, Object>> lines = new ArrayList<>();
            for (KeyState key : lists ? Scans.all(run.model(), span, run.present()) : changes) {
                KeyVersion version = key.getVersion();
                lines.add(command.object(
                        "type",
                        version.hasValue() ? "SET" : "DELETE",
                        "key",
                        key.getKey(),
                        "value",
                        valueOf(version),
                        "revision",
                        version.getRevision(),
                        "lease",
                        leaseOf(version.getLease()),
                        "expired",
                        key.getExpired() ? true : null));
            }
            if (lists) {
                lines.addFirst(command.object("type", "RESYNC"));
                lines.addLast(command.object("type", "SYNCED"));
            }
            command.require(0, lines);
            for (int i = 0; i < changes.size(); i++) {
                long place =
                        PositionToken.parse(command.lines().get(i).get("place").asString());
                long revision = changes.get(i).getVersion().getRevision();
                long next =
                        i + 1 < changes.size() ? changes.get(i + 1).getVersion().getRevision() : run.newest() + 1;
                assertThat(place).as("the place of line %d", i).isBetween(Math.min(revision, next - 1), next - 1);
            }
        }
    }

    private static void history(Run run) {
        KeySpan span = run.draw().span();
        KvCommand command = new KvCommand(run, "history").maybeHex().select(span);
        boolean hasUntil = run.draw().oneIn(2);
        boolean hasSince = run.draw().oneIn(2);
        long until = hasUntil ? Math.max(run.historyStart() + 1, run.draw().revision()) : run.newest();
        long since = hasSince ? Math.min(until - 1, run.draw().revision()) : 0;
        command.flag("--until=" + until, hasUntil)
                .flag("--since=" + since, hasSince)
                .drawFlag("--each", 4);
        boolean isDeletedOnly = command.drawFlag("--deleted", 4);
        int limit = drawLimit(run, command, hasSince ? Integer.MAX_VALUE : HISTORY_ROWS_DEFAULT);
        if (!command.run(Grounds.ofSpan(run, span).orInvalid(until > run.newest()))) {
            return;
        }
        List<Map<String, Object>> lines =
                run.model().history(span, Math.max(since, run.historyStart()), until).reversed().stream()
                        .filter(change -> !isDeletedOnly || change.getKind() == PastChange.Kind.DELETED)
                        .limit(limit)
                        .map(change -> line(command, change))
                        .collect(Collectors.toCollection(ArrayList::new));
        // Whether the value before these changes can be read depends on where the history begins.
        for (JsonNode line : command.lines()) {
            if (line.get("change").asString().equals("earlier")) {
                long revision = line.get("revision").asLong();
                KeyVersion version = run.model().version(span.getStart(), revision);
                lines.add(command.object(
                        "revision",
                        revision,
                        "change",
                        "earlier",
                        "key",
                        span.getStart(),
                        "value",
                        valueOf(version),
                        "hasTtl",
                        version.getDeadlineMillis() != 0,
                        "lease",
                        leaseOf(version.getLease())));
            }
        }
        command.require(0, lines);
    }

    private static Map<String, Object> line(KvCommand command, PastChange change) {
        String kind = switch (change.getKind()) {
            case WRITTEN -> "set";
            case DELETED -> "deleted";
            case EXPIRED -> "expired";
            default -> "ttl";
        };
        return command.object(
                "revision",
                change.getRevision(),
                "change",
                kind,
                "key",
                change.getKey(),
                "value",
                kind.equals("set") ? change.getValue() : null,
                "hasTtl",
                change.getDeadlineMillis() != 0,
                "lease",
                leaseOf(change.getLease()));
    }
}
