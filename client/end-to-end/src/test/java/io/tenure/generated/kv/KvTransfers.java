package io.tenure.generated.kv;

import static io.tenure.reference.random.Arguments.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.command.FileNames;
import io.tenure.generated.Call;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.generated.sdk.Grounds;
import io.tenure.generated.sdk.SdkReads;
import io.tenure.generated.sdk.Typed;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Scans;
import io.tenure.reference.random.Arguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.core.type.TypeReference;

/** {@code kv export} and {@code kv import}, with lines and with directories. */
public final class KvTransfers {
    public static final List<Call> ALL = List.of(
            new Call("kv export", 2, KvTransfers::exportLines),
            new Call("kv export --dir", 1, KvTransfers::exportFiles),
            new Call("kv import", 3, KvTransfers::importLines),
            new Call("kv import --dir", 4, KvTransfers::importFiles));

    private static final List<String> FOLDERS = List.of("a/", "a/", "a/b/", "b/");

    /** Patterns for {@code --exclude}, each with the regular expression of the names that it covers. */
    private static final List<List<String>> EXCLUDES = List.of(
            List.of("b/", "(.*/)?b"),
            List.of("2", "(.*/)?2"),
            List.of("b/?", "b/[^/]"),
            List.of("**/c", "(.*/)?c"),
            List.of("x*", "(.*/)?x.*"));

    private enum Format {
        LINES,
        CONSUL,
        ETCD
    }

    /** What an import of files prints as JSON. */
    record Summary(
            List<String> add,
            List<String> change,
            List<String> delete,
            int unchanged,
            long keptWithTtl,
            boolean atomic,
            boolean dryRun) {
        String text() {
            return (dryRun ? "dry run, nothing was written: " : "")
                    + "%d added, %d changed, %d deleted, %d unchanged"
                            .formatted(add.size(), change.size(), delete.size(), unchanged)
                    + (keptWithTtl > 0 ? ", " + keptWithTtl + " with a TTL kept" : "");
        }
    }

    private KvTransfers() {}

    /** Whether a key has, or had, so little time left that it may count as expired. */
    static boolean endsSoon(Run run, KeyVersion key) {
        return key.getDeadlineMillis() != 0 && Run.isAbout(SdkReads.leftMillis(run, key), 0);
    }

    private static void exportLines(Run run) {
        KeySpan span = Stream.generate(() -> KvReads.drawSpan(run))
                .filter(each -> each.getStart().isValidUtf8() && each.getEnd().isValidUtf8())
                .findFirst()
                .orElseThrow();
        long past = run.draw().revision();
        boolean isPast = run.draw().oneIn(2)
                && Scans.all(run.model(), span, past).stream().noneMatch(key -> endsSoon(run, key.getVersion()));
        KvCommand command = new KvCommand(run, "export").select(span);
        long revision = isPast ? command.state("--at", past, past) : run.present();
        if (command.run(Grounds.ofPast(run, span, revision))) {
            List<KeyState> keys = Scans.all(run.model(), span, revision);
            command.require(
                    0,
                    keys.stream()
                            .map(key -> command.object(
                                    "key",
                                    key.getKey(),
                                    "value",
                                    key.getVersion().getValue()))
                            .toList(),
                    "ttlMillis");
            for (int i = 0; i < keys.size(); i++) {
                long left = SdkReads.leftMillis(run, keys.get(i).getVersion());
                assertThat(command.lines().get(i).path("ttlMillis").asLong(0))
                        .matches(millis -> left == 0 ? millis == 0 : Run.isAbout(millis, left), "about " + left);
                if (!isPast && left != 0) {
                    KvReads.requireTtl(
                            run,
                            keys.get(i),
                            command.lines().get(i).get("ttlMillis").asLong());
                }
            }
        }
    }

    /** Each prefix keeps its directory, so an export also changes and removes the files of an earlier one. */
    private static void exportFiles(Run run) throws IOException {
        String prefix = run.draw().pick(FOLDERS);
        boolean hasModes = run.draw().oneIn(3);
        Path directory = run.cluster()
                .directory()
                .resolve("exported-" + run.historyStart() + prefix.replace('/', '-') + hasModes);
        KvCommand command = new KvCommand(run, "export").flag(prefix, true).option("--dir", directory);
        List.of("640", "?=604", "1=755").forEach(mode -> command.flag("--mode=" + mode, hasModes));
        boolean isText = command.drawText();
        Map<String, ByteString> before = shownFiles(directory);
        KeySpan span = Scans.prefix(text(prefix));
        int exitCode = command.execute();
        if (!command.isServed(Grounds.ofSpan(run, span), exitCode == 1 ? 0 : exitCode)) {
            return;
        }
        List<KeyState> keys = Scans.all(run.model(), span, run.present()).stream()
                .filter(key -> key.getKey().size() > prefix.length()
                        || !key.getVersion().getValue().isEmpty())
                .toList();
        List<KeyState> files = keys.stream()
                .filter(key -> key.getKey().isValidUtf8()
                        && !key.getKey().toStringUtf8().contains("\0")
                        && key.getKey().size() > prefix.length()
                        && keys.stream()
                                .noneMatch(other ->
                                        other.getKey().startsWith(key.getKey().concat(text("/")))))
                .toList();
        Map<String, ByteString> after = new TreeMap<>();
        for (KeyState file : files) {
            String name = file.getKey().toStringUtf8().substring(prefix.length());
            Path path = directory.resolve(FileNames.path(name));
            after.put(FileNames.path(name).toString(), file.getVersion().getValue());
            assertThat(path).hasBinaryContent(file.getVersion().getValue().toByteArray());
            String mode = name.matches("(?s)(.*/)?1(/.*)?")
                    ? "rwxr-xr-x"
                    : name.matches("(?s)(.*/)?[^/](/.*)?") ? "rw----r--" : "rw-r-----";
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .as(name)
                    .isEqualTo(hasModes ? mode : "rw-------");
        }
        assertThat(shownFiles(directory)).isEqualTo(after);
        long changed = Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(before.get(name), after.get(name)))
                .count();
        int skipped = keys.size() - files.size();
        if (isText) {
            command.requireText(
                    Math.min(skipped, 1),
                    Stream.of(counted(files.size(), "file") + ", " + changed + " changed"
                            + (skipped > 0 ? ", " + skipped + " skipped" : "")));
        } else {
            command.require(
                    Math.min(skipped, 1),
                    List.of(command.object("files", files.size(), "changed", changed, "skipped", skipped)));
        }
    }

    private static String counted(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static Map<String, ByteString> shownFiles(Path directory) throws IOException {
        Map<String, ByteString> files = new TreeMap<>();
        if (Files.exists(directory.resolve("..data"))) {
            Path shown = directory.resolve("..data").toRealPath();
            try (Stream<Path> found = Files.walk(shown)) {
                for (Path file : found.filter(Files::isRegularFile).toList()) {
                    files.put(shown.relativize(file).toString(), ByteString.copyFrom(Files.readAllBytes(file)));
                }
            }
        }
        return files;
    }

    /** The keys are those of one folder, and the source has them with or without that. */
    private static void importLines(Run run) throws IOException {
        Arguments draw = run.draw();
        ByteString folder = text(draw.prefix());
        KeySpan span = Scans.prefix(folder);
        boolean hasPrefix = draw.oneIn(3);
        Format format = draw.pick(List.of(Format.LINES, Format.LINES, Format.CONSUL, Format.ETCD));
        KvCommand command = new KvCommand(run, "import").flag("--prefix=" + folder.toStringUtf8(), hasPrefix);
        List<KeyStep> steps = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (ByteString key : Stream.generate(draw::key)
                .limit(12)
                .distinct()
                .filter(key -> key.startsWith(folder)
                        && key.size() > folder.size()
                        && (key.isValidUtf8() || format != Format.CONSUL))
                .limit(draw.oneIn(2) ? 1 : 12)
                .toList()) {
            KeyStep.Builder set = Typed.set(key, draw.value());
            if (format == Format.LINES && draw.oneIn(2)) {
                set.setMillisFromNow(draw.ttlMillis());
            }
            steps.add(set.build());
            lines.add(entry(command, format, key.substring(hasPrefix ? folder.size() : 0), set.build()));
        }
        if (steps.isEmpty()
                || (!run.user().mayWrite(span)
                        && steps.stream().anyMatch(step -> run.user().mayWrite(step.getKey())))) {
            return;
        }
        if (format == Format.LINES && draw.oneIn(3)) {
            int at = draw.random().nextInt(steps.size());
            KeyStep replaced =
                    Typed.set(steps.get(at).getKey(), KvCommand.REPLACED).build();
            at = draw.random().nextInt(at + 1);
            steps.add(at, replaced);
            lines.add(at, entry(command, format, replaced.getKey().substring(hasPrefix ? folder.size() : 0), replaced));
        }
        boolean hasLeased = format == Format.ETCD && draw.oneIn(2);
        if (hasLeased) {
            lines.add(draw.random().nextInt(lines.size() + 1), "{\"key\":\"Yw==\",\"value\":\"dg==\",\"lease\":7}");
        }
        boolean looksKeysOnly = format == Format.ETCD
                && !command.drawFlag("--allow-empty-values", 2)
                && !hasLeased
                && steps.stream().allMatch(step -> step.getValue().isEmpty());
        Grounds grounds = grounds(run, span, steps).orInvalid(looksKeysOnly);
        // Only a file is checked before the first write.
        command.add(command.file(text(content(draw, format, lines)), !grounds.isInvalid()))
                .drawText();
        boolean isDryRun = run.user().mayWrite(span) && command.drawFlag("--dry-run", 5);
        if (command.run(grounds)) {
            checkSummary(draw, command, steps, hasLeased, isDryRun);
            if (!isDryRun) {
                command.expectInParts(steps);
                Revert.maybeUndo(run, command, span);
            }
        }
    }

    private static String content(Arguments draw, Format format, List<String> lines) {
        return switch (format) {
            case LINES -> String.join(draw.oneIn(4) ? "\r\n" : "\n", lines) + (draw.oneIn(4) ? "" : "\n");
            case CONSUL -> lines.toString();
            case ETCD -> "{\"header\":{\"revision\":9},\"kvs\":" + lines + ",\"count\":" + lines.size() + "}";
        };
    }

    private static String entry(KvCommand command, Format format, ByteString name, KeyStep set) {
        byte[] value = set.getValue().toByteArray();
        return KvCommand.JSON.writeValueAsString(
                switch (format) {
                    case LINES ->
                        command.object(
                                "key",
                                name,
                                "value",
                                set.getValue(),
                                "ttlMillis",
                                set.hasMillisFromNow() ? set.getMillisFromNow() : null);
                    case CONSUL -> command.object("key", name, "flags", 0, "value", value);
                    case ETCD ->
                        command.object(
                                "key", name.toByteArray(), "value", value.length == 0 ? null : value, "version", 1);
                });
    }

    private static void checkSummary(
            Arguments draw, KvCommand command, List<KeyStep> steps, boolean hasLeased, boolean isDryRun) {
        List<KeyStep> existing = steps.stream()
                .filter(step -> draw.version(step.getKey()).hasValue())
                .toList();
        long different = existing.stream()
                .filter(step -> !draw.version(step.getKey()).getValue().equals(step.getValue()))
                .count();
        if (steps.stream().anyMatch(step -> step.getValue().equals(KvCommand.REPLACED))) {
            // Whether a repeated key counts as overwritten depends on the batches.
            command.require(0);
            assertThat(command.result().out()).containsPattern("import(ed)?(\":| )" + steps.size() + "\\b");
        } else if (command.isText()) {
            command.require(0);
            assertThat(command.result().out())
                    .matches((isDryRun ? "would import " : "imported ") + counted(steps.size(), "key") + "[; ].*\n"
                            + (existing.isEmpty()
                                    ? ""
                                    : ".* " + counted(existing.size(), "existing key") + "; " + different
                                            + " had a different value.*\n")
                            + (hasLeased ? "skipped 1 key with an etcd lease.*\n" : ""));
        } else {
            command.require(
                    0,
                    List.of(command.object(
                            "imported",
                            steps.size(),
                            "skipped",
                            hasLeased ? Map.of("lease", 1) : Map.of(),
                            "overwritten",
                            existing.size(),
                            "different",
                            different,
                            "unchecked",
                            0,
                            "dryRun",
                            isDryRun)));
        }
    }

    private static Grounds grounds(Run run, KeySpan span, List<KeyStep> steps) {
        return new Grounds(
                !run.user().mayWrite(span),
                steps.stream()
                        .anyMatch(step -> run.evaluate(
                                        Typed.only(step.toBuilder()).build())
                                .isInvalid()),
                false,
                false);
    }

    private static List<String> names(List<KeyStep> steps) {
        return steps.stream().map(step -> step.getKey().toStringUtf8()).toList();
    }

    /** Draws the files of a directory, of which many equal their keys. */
    private static List<KeyStep> drawFiles(Arguments draw, KvCommand command, String prefix, Path directory)
            throws IOException {
        List<KeyStep> files = new ArrayList<>();
        for (String name : List.of(".hidden", "1", "2", "b/1", "b/2", "c")) {
            ByteString key = text(prefix + name);
            if (name.equals("1") || name.equals(".hidden") || (Arguments.KEYS.contains(key) && !draw.oneIn(3))) {
                files.add(Typed.set(key, draw.oneIn(2) ? draw.version(key).getValue() : draw.value())
                        .build());
                Files.createDirectories(directory.resolve(name).getParent());
                Files.write(directory.resolve(name), files.getLast().getValue().toByteArray());
            }
        }
        Files.writeString(Files.createDirectories(directory.resolve("b/.git")).resolve("config"), "left out");
        return command.drawFlag("--include=.h*", 6) ? files : files.subList(1, files.size());
    }

    /** Adds some patterns to a command, and returns the test for the keys that they exclude. */
    private static Predicate<ByteString> drawExcludes(Arguments draw, KvCommand command, String prefix) {
        List<List<String>> patterns =
                EXCLUDES.stream().filter(_ -> draw.oneIn(3)).toList();
        patterns.forEach(pattern -> command.option("--exclude", pattern.getFirst()));
        return key -> patterns.stream()
                .anyMatch(pattern -> key.toStringUtf8().matches("(?s)" + prefix + pattern.getLast() + "(/.*)?"));
    }

    private static void importFiles(Run run) throws IOException {
        Arguments draw = run.draw();
        String prefix = draw.pick(FOLDERS);
        KeySpan span = Scans.prefix(text(prefix));
        Path directory = Files.createTempDirectory(run.cluster().directory(), "files");
        KvCommand command =
                new KvCommand(run, "import").option("--dir", directory).option("--prefix", prefix);
        Predicate<ByteString> isExcluded = drawExcludes(draw, command, prefix);
        List<KeyStep> files = drawFiles(draw, command, prefix, directory).stream()
                .filter(file -> !isExcluded.test(file.getKey()))
                .toList();
        boolean prunes = command.drawFlag("--prune", 2);
        boolean allowsParts = run.user().mayWrite(span) && command.drawFlag("--in-parts", 2);
        boolean isDryRun = command.drawFlag("--dry-run", 6);
        List<KeyState> stored = Scans.all(run.model(), span, run.present());
        List<KeyState> others = stored.stream()
                .filter(key ->
                        prunes && files.stream().noneMatch(file -> file.getKey().equals(key.getKey())))
                .toList();
        List<KeyStep> added = files.stream()
                .filter(file -> !draw.version(file.getKey()).hasValue())
                .toList();
        List<KeyStep> changed = files.stream()
                .filter(file -> !added.contains(file)
                        && !draw.version(file.getKey()).getValue().equals(file.getValue()))
                .toList();
        List<KeyStep> deleted = pruned(others, isExcluded.or(text(prefix + ".hidden")::equals));
        List<KeyStep> steps =
                Stream.of(added, changed, deleted).flatMap(List::stream).toList();
        TransactionRequest whole =
                TransactionRequest.newBuilder().addAllSteps(steps).build();
        Run.Verdict verdict = run.evaluate(whole);
        // To prune, the transaction also tests the other keys of the prefix, which count towards its limits.
        boolean mayNeedParts = prunes && stored.size() > Cluster.SIZES.changedKeysMax();
        boolean mayBeDenied = !isDryRun
                && !steps.isEmpty()
                && others.stream().anyMatch(key -> !run.user().mayWrite(key.getKey()));
        boolean isText = !mayNeedParts && command.drawText();
        if (!command.run(Grounds.ofSpan(run, span)
                .orDenied(mayBeDenied || (!isDryRun && verdict.isDenied()))
                .orInvalid(grounds(run, span, files).isInvalid() || (verdict.isInvalid() && !allowsParts))
                .orGone(false, mayNeedParts && !allowsParts))) {
            return;
        }
        long kept = others.stream()
                .filter(key -> key.getVersion().getDeadlineMillis() != 0)
                .count();
        int unchanged = files.size() - added.size() - changed.size();
        Summary summary = new Summary(
                names(added), names(changed), names(deleted), unchanged, kept, !verdict.isInvalid(), isDryRun);
        if (isText) {
            requireDifferences(draw, command, steps, summary);
        } else {
            command.require(
                    0,
                    List.of(KvCommand.JSON.convertValue(summary, new TypeReference<Map<String, Object>>() {})),
                    mayNeedParts ? "atomic" : "");
        }
        if (!isDryRun && !steps.isEmpty()) {
            expectImport(run, command, whole, span);
        }
    }

    private static void requireDifferences(Arguments draw, KvCommand command, List<KeyStep> steps, Summary summary) {
        Stream<String> rows = steps.stream().map(step -> {
            KeyVersion old = draw.version(step.getKey());
            return "%s\t%s\t%d -> %d bytes"
                    .formatted(
                            step.getKind() == StepKind.DELETE ? "delete" : old.hasValue() ? "change" : "add",
                            command.field(step.getKey()),
                            old.getValue().size(),
                            step.getValue().size());
        });
        command.require(0);
        assertThat(command.result().out().lines())
                .endsWith(summary.text())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(rows, Stream.of(summary.text())).toList());
    }

    private static List<KeyStep> pruned(List<KeyState> withoutFile, Predicate<ByteString> isSpared) {
        return withoutFile.stream()
                .filter(key -> key.getVersion().getDeadlineMillis() == 0 && !isSpared.test(key.getKey()))
                .map(key -> Typed.step(StepKind.DELETE, key.getKey()).build())
                .toList();
    }

    private static void expectImport(Run run, KvCommand command, TransactionRequest whole, KeySpan span) {
        if (command.isText()
                ? !run.evaluate(whole).isInvalid()
                : command.lines().getFirst().get("atomic").asBoolean()) {
            run.expect(whole);
        } else {
            command.expectInParts(whole.getStepsList());
        }
        Revert.maybeUndo(run, command, span);
    }
}
