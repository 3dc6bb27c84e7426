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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
            List.of("b/", "b(/.*)?"),
            List.of("2", "(b/)?2"),
            List.of("b/?", "b/."),
            List.of("**/c", "c"),
            List.of("x*", "x.*"));

    private KvTransfers() {}

    /** Whether a key has, or had, so little time left that it may count as expired. */
    static boolean endsSoon(Run run, KeyVersion key) {
        return key.getDeadlineMillis() != 0 && Run.isAbout(SdkReads.leftMillis(run, key), 0);
    }

    private static void exportLines(Run run) {
        KeySpan span = Stream.generate(run.draw()::span)
                .filter(each -> each.getStart().isValidUtf8() && each.getEnd().isValidUtf8())
                .findFirst()
                .orElseThrow();
        long past = run.draw().revision();
        boolean isPast = run.draw().oneIn(2)
                && Scans.all(run.model(), span, past).stream().noneMatch(key -> endsSoon(run, key.getVersion()));
        long revision = isPast ? past : run.present();
        KvCommand command = new KvCommand(run, "export").select(span).flag("--at=" + past, isPast);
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
            }
        }
    }

    /** Each prefix keeps its directory, so an export also changes and removes the files of an earlier one. */
    private static void exportFiles(Run run) throws IOException {
        String prefix = run.draw().pick(FOLDERS);
        Path directory = run.cluster().directory().resolve("exported-" + run.historyStart() + prefix.replace('/', '-'));
        KvCommand command = new KvCommand(run, "export").flag(prefix, true).option("--dir", directory);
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
        command.require(files.size() == keys.size() ? 0 : 1);
        Path shown = directory.resolve("..data");
        try (Stream<Path> found = Files.exists(shown) ? Files.walk(shown.toRealPath()) : Stream.empty()) {
            assertThat(found.filter(Files::isRegularFile)).hasSameSizeAs(files);
        }
        for (KeyState file : files) {
            assertThat(directory.resolve(
                            FileNames.path(file.getKey().toStringUtf8().substring(prefix.length()))))
                    .hasBinaryContent(file.getVersion().getValue().toByteArray());
        }
    }

    /** The keys are those of one folder, and the source has them with or without that. */
    private static void importLines(Run run) throws IOException {
        Arguments draw = run.draw();
        ByteString folder = text(draw.prefix());
        KeySpan span = Scans.prefix(folder);
        boolean hasPrefix = draw.oneIn(3);
        boolean isOfConsul = draw.oneIn(4);
        KvCommand command = new KvCommand(run, "import").flag("--prefix=" + folder.toStringUtf8(), hasPrefix);
        List<KeyStep> steps = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (ByteString key : Stream.generate(draw::key)
                .limit(12)
                .distinct()
                .filter(key ->
                        key.startsWith(folder) && key.size() > folder.size() && (key.isValidUtf8() || !isOfConsul))
                .limit(draw.oneIn(2) ? 1 : 12)
                .toList()) {
            KeyStep.Builder set = Typed.set(key, draw.value());
            Long ttl = isOfConsul || draw.oneIn(2)
                    ? null
                    : set.setMillisFromNow(draw.ttlMillis()).getMillisFromNow();
            ByteString name = key.substring(hasPrefix ? folder.size() : 0);
            steps.add(set.build());
            lines.add(KvCommand.JSON.writeValueAsString(
                    isOfConsul
                            ? command.object(
                                    "key",
                                    name,
                                    "flags",
                                    0,
                                    "value",
                                    set.getValue().toByteArray())
                            : command.object("key", name, "value", set.getValue(), "ttlMillis", ttl)));
        }
        if (steps.isEmpty()
                || (!run.user().mayWrite(span)
                        && steps.stream().anyMatch(step -> run.user().mayWrite(step.getKey())))) {
            return;
        }
        command.add(Files.writeString(
                run.cluster().directory().resolve("import.json"),
                isOfConsul ? lines.toString() : String.join("\n", lines) + "\n"));
        boolean isDryRun = run.user().mayWrite(span) && command.drawFlag("--dry-run", 5);
        if (command.run(grounds(run, span, steps))) {
            List<KeyStep> existing = steps.stream()
                    .filter(step -> draw.version(step.getKey()).hasValue())
                    .toList();
            long different = existing.stream()
                    .filter(step -> !draw.version(step.getKey()).getValue().equals(step.getValue()))
                    .count();
            command.require(
                    0,
                    List.of(command.object(
                            "imported",
                            steps.size(),
                            "skipped",
                            Map.of(),
                            "overwritten",
                            existing.size(),
                            "different",
                            different,
                            "unchecked",
                            0,
                            "dryRun",
                            isDryRun)));
            if (!isDryRun) {
                command.expectInParts(steps);
                Revert.maybeUndo(run, command, span);
            }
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
        return command.drawFlag("--include=.h*", 6) ? files : files.subList(1, files.size());
    }

    /** Adds some patterns to a command, and returns the test for the keys that they exclude. */
    private static Predicate<ByteString> drawExcludes(Arguments draw, KvCommand command, String prefix) {
        List<List<String>> patterns =
                EXCLUDES.stream().filter(_ -> draw.oneIn(3)).toList();
        patterns.forEach(pattern -> command.option("--exclude", pattern.getFirst()));
        return key ->
                patterns.stream().anyMatch(pattern -> key.toStringUtf8().matches("(?s)" + prefix + pattern.getLast()));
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
        if (!command.run(Grounds.ofSpan(run, span)
                .orDenied(mayBeDenied || (!isDryRun && verdict.isDenied()))
                .orInvalid(grounds(run, span, files).isInvalid() || (verdict.isInvalid() && !allowsParts))
                .orGone(false, mayNeedParts && !allowsParts))) {
            return;
        }
        command.require(
                0,
                List.of(command.object(
                        "add",
                        names(added),
                        "change",
                        names(changed),
                        "delete",
                        names(deleted),
                        "unchanged",
                        files.size() - added.size() - changed.size(),
                        "keptWithTtl",
                        others.stream()
                                .filter(key -> key.getVersion().getDeadlineMillis() != 0)
                                .count(),
                        "atomic",
                        !verdict.isInvalid(),
                        "dryRun",
                        isDryRun)),
                mayNeedParts ? "atomic" : "");
        if (!isDryRun && !steps.isEmpty()) {
            expectImport(run, command, whole, span);
        }
    }

    private static List<KeyStep> pruned(List<KeyState> withoutFile, Predicate<ByteString> isSpared) {
        return withoutFile.stream()
                .filter(key -> key.getVersion().getDeadlineMillis() == 0 && !isSpared.test(key.getKey()))
                .map(key -> Typed.step(StepKind.DELETE, key.getKey()).build())
                .toList();
    }

    private static void expectImport(Run run, KvCommand command, TransactionRequest whole, KeySpan span) {
        if (command.lines().getFirst().get("atomic").asBoolean()) {
            run.expect(whole);
        } else {
            command.expectInParts(whole.getStepsList());
        }
        Revert.maybeUndo(run, command, span);
    }
}
