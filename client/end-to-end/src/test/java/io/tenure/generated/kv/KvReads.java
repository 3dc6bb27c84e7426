package io.tenure.generated.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import io.tenure.client.WatchPosition;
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
import io.tenure.reference.Scans;
import io.tenure.reference.random.Arguments;
import java.nio.charset.StandardCharsets;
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
            new Call("kv scan", 5, KvReads::scan),
            new Call("kv watch", 2, KvReads::watch),
            new Call("kv history", 3, History::draw));

    private static final long LEASE_SLACK_MILLIS = 600_000;

    private KvReads() {}

    static Map<String, Object> found(KvCommand command, ByteString key, KeyVersion version) {
        return command.object(
                "key", key, "found", version.hasValue(), "value", valueOf(version), "revision", version.getRevision());
    }

    static ByteString valueOf(KeyVersion version) {
        return version.hasValue() ? version.getValue() : null;
    }

    static String leaseOf(long id) {
        return id == 0 ? null : "%016x".formatted(id);
    }

    /** Draws a range, and prefers one that the user may read and in which something has happened. */
    static KeySpan drawSpan(Run run) {
        Arguments draw = run.draw();
        KeySpan span = draw.oneIn(12) ? Scans.between(ByteString.EMPTY, draw.key()) : draw.span();
        boolean isDull = !run.user().mayRead(span)
                || run.model().history(span, run.historyStart(), run.present()).isEmpty();
        return isDull && !draw.oneIn(4) ? drawSpan(run) : span;
    }

    /** Requires the TTL that is left of a key now. */
    static void requireTtl(Run run, KeyState key, long millis) {
        assertThat(millis)
                .as("the TTL of %s", key)
                .isCloseTo(
                        SdkReads.leftMillis(run, key.getVersion()),
                        within(
                                key.getVersion().getLease() == 0
                                        ? run.slackMillis(List.of(key.getKey()))
                                        : LEASE_SLACK_MILLIS));
    }

    private static void drawMode(Run run, KvCommand command) {
        if (run.draw().oneIn(2)) {
            command.option("--read", run.draw().pick(List.of("lease", "quorum", "follower", "session")));
        }
    }

    /** Draws a read mode or a past state, and returns the revision that is read. */
    private static long drawState(Run run, KvCommand command) {
        long revision = run.draw().revision();
        switch (run.draw().random().nextInt(7)) {
            case 0, 1 -> {
                return command.state("--at", revision, run.present());
            }
            case 2 -> command.option("--at", "now");
            case 3 -> command.option("--max-staleness", "2s");
            case 4 ->
                command.flag("--read=session", true)
                        .flag("--since=" + run.present(), command.name().equals("get"));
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
        boolean isRaw = command.drawFlag("--raw", 3);
        int exitCode = isRequired && !version.hasValue() ? 4 : 0;
        // Some ways to read refuse to print bytes as text, and the others print hex digits.
        if (!command.run(Grounds.ofPast(run, Scans.only(key), revision)
                .orGone(false, isText && !isRaw && !version.getValue().isValidUtf8()))) {
            return;
        } else if (isText && isRaw) {
            command.require(exitCode);
            assertThat(command.result().out())
                    .isEqualTo((showsRevision && exitCode == 0 ? version.getRevision() + "\n" : "")
                            + new String(version.getValue().toByteArray(), StandardCharsets.UTF_8));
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
        boolean isText = command.drawText();
        if (!command.run(Grounds.ofKeys(run, List.of(key)))) {
            return;
        }
        JsonNode printed = command.lines().getFirst();
        long millis = (isText ? printed : printed.get("ttlMillis")).asLong();
        if (isText) {
            command.requireNumber("ttlMillis", millis);
        } else {
            command.require(0, List.of(command.object("lease", leaseOf(version.getLease()))), "ttlMillis");
        }
        if (version.getDeadlineMillis() == 0) {
            assertThat(millis).isEqualTo(version.hasValue() ? -1 : -2);
        } else {
            requireTtl(
                    run, KeyState.newBuilder().setKey(key).setVersion(version).build(), millis);
        }
    }

    private static void scan(Run run) {
        KeySpan span = drawSpan(run);
        KvCommand command = new KvCommand(run, "scan").maybeHex().select(span);
        long revision = drawState(run, command);
        List<KeyState> keys = Scans.all(run.model(), span, revision);
        keys = command.drawFlag("--reverse", 2) ? keys.reversed() : keys;
        boolean isKeysOnly = command.drawFlag("--keys-only", 4);
        boolean isCount = command.drawFlag("--count", 6);
        int limit = isCount ? Integer.MAX_VALUE : drawLimit(run, command, Integer.MAX_VALUE);
        boolean isText = command.drawText();
        boolean isServed = command.run(Grounds.ofPast(run, span, revision));
        if (isServed && isCount) {
            command.requireNumber("count", keys.size());
        } else if (isServed && isText) {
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
                    keys.stream()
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

    static int drawLimit(Run run, KvCommand command, int otherwise) {
        if (run.draw().oneIn(2)) {
            return otherwise;
        }
        int limit = run.draw().random().nextInt(1, 2 * Cluster.SIZES.pageKeysMax() + 2);
        command.option("--limit", limit);
        return limit;
    }

    /** It lists the keys, or resumes from a position until it has printed all changes since then. */
    private static void watch(Run run) {
        KeySpan span = drawSpan(run);
        KvCommand command = new KvCommand(run, "watch").maybeHex().select(span);
        long after = Math.max(run.historyStart(), run.draw().revision());
        List<KeyState> changes = SdkWatch.changes(run, span, after, run.present());
        boolean lists = changes.isEmpty() || run.draw().oneIn(5);
        if (lists) {
            command.flag("--list", true).option("--for", "1ms");
        } else {
            command.option("--from", PositionToken.of(after, 0)).option("--changes", changes.size());
        }
        boolean isText = command.drawText();
        if (!command.run(Grounds.ofSpan(run, span))) {
            return;
        }
        List<KeyState> keys = lists ? Scans.all(run.model(), span, run.present()) : changes;
        if (isText) {
            Stream<String> lines = keys.stream()
                    .map(key -> key.getVersion().hasValue()
                            ? "SET\t" + command.field(key.getKey()) + "\t"
                                    + command.field(key.getVersion().getValue())
                            : "DEL\t" + command.field(key.getKey()));
            command.requireText(
                    0, lists ? Stream.concat(Stream.concat(Stream.of("RESYNC"), lines), Stream.of("SYNCED")) : lines);
            return;
        }
        List<Map<String, Object>> lines =
                keys.stream().map(key -> event(command, key)).collect(Collectors.toCollection(ArrayList::new));
        if (lists) {
            lines.addFirst(command.object("type", "RESYNC"));
            lines.addLast(command.object("type", "SYNCED"));
        }
        command.require(0, lines);
        List<String> places = command.lines().stream()
                .map(line -> line.get("place").asString())
                .toList();
        if (lists) {
            assertThat(places.subList(0, keys.size() + 1)).containsOnly(WatchPosition.START.toString());
            assertThat(run.model().history(span, PositionToken.parse(places.getLast()), run.newest()))
                    .isEmpty();
        }
        for (int i = 0; !lists && i < changes.size(); i++) {
            long revision = changes.get(i).getVersion().getRevision();
            long next = i + 1 < changes.size() ? changes.get(i + 1).getVersion().getRevision() : run.newest() + 1;
            assertThat(PositionToken.parse(places.get(i)))
                    .as("the place of line %d", i)
                    .isBetween(Math.min(revision, next - 1), next - 1);
        }
    }

    private static Map<String, Object> event(KvCommand command, KeyState key) {
        KeyVersion version = key.getVersion();
        return command.object(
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
                key.getExpired() ? true : null);
    }
}
