package io.tenure.cli.directory;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.InvalidInputException;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.common.PrintedCommand;
import io.tenure.cli.common.SizeLimits;
import io.tenure.cli.common.TransferFailure;
import io.tenure.cli.common.UndoHint;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.keys.Spelling;
import io.tenure.cli.terminal.InterruptNotice;
import io.tenure.client.ClientOptions;
import io.tenure.client.Condition;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.protocol.Limits;
import io.tenure.protocol.MapKey;
import io.tenure.protocol.Spans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/** {@code kv import --dir}: compares files with keys, and writes the differences, in one transaction. */
public final class DirectoryImport {
    private enum Kind {
        ADD,
        CHANGE,
        DELETE;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A key that differs from its file. The file is null for a deletion. Its content is read again for the write, so
     * that it need not stay in memory.
     */
    private record Difference(Kind kind, ByteString key, Path file, long oldBytes, long newBytes) {}

    /** An upper bound of what a revert sends for a key, besides the value and three copies of the key. */
    private static final int UNDO_OVERHEAD_BYTES = 64;

    /** How often the job tries to write the differences before it gives way to other clients. */
    private static final int ROUNDS_MAX = 10;

    private static final long BACKOFF_NANOS_MAX = 500_000_000;

    private final Invocation kv;
    private final ByteString prefix;
    private final ImportOptions options;
    private final boolean isDryRun;
    private final List<Difference> differences = new ArrayList<>();

    /** The first difference of each key in any round since the last one that has written nothing. */
    private final Map<MapKey, Difference> allDifferences = new LinkedHashMap<>();

    private final Map<ByteString, Path> files = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final Map<ByteString, Long> fileHashes = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private SourceFiles source;
    private StoredTree stored;
    private long writtenRevision;
    private TenureClient client;
    private SizeLimits limits;
    private int keptWithTtl;
    private boolean isAtomic = true;
    private boolean mayHaveWritten;

    public DirectoryImport(Invocation kv, String prefix, ImportOptions options, boolean isDryRun) {
        this.kv = kv;
        this.prefix = ByteString.copyFromUtf8(prefix);
        this.options = options;
        this.isDryRun = isDryRun;
    }

    /** Returns the exit code. */
    public int run() {
        HostWait hosts = null;
        try {
            if (!findFiles()) {
                return stopped(ExitCode.REFUSED);
            }
            if (options.reportPrefix != null) {
                hosts = new HostWait(kv, client, prefix.toStringUtf8(), options.reportPrefix);
            }
            compare();
            if (!fitsOneTransaction(differences) || (isDryRun && !guardsFitOneTransaction())) {
                useParts("");
            } else if (!undoFitsOneTransaction()) {
                kv.err()
                        .println("kv: warning: the old values are large, so an undo may need "
                                + PrintedCommand.IN_PARTS);
            }
            if (isDryRun || differences.isEmpty()) {
                print();
            } else if (!writeAndPrint()) {
                kv.err()
                        .println("kv: the keys still differ from the files, because another job keeps changing them"
                                + (mayHaveWritten
                                        ? ""
                                        : "; nothing was imported. Add " + PrintedCommand.IN_PARTS
                                                + " if hosts may load a mix of both"));
                return ExitCode.CONDITION_FAILED;
            }
            if (hosts != null && isAtomic && mayHaveWritten) {
                compare();
                if (!differences.isEmpty()) {
                    kv.err()
                            .println("kv: the tree was replaced: another client changed "
                                    + KeyAnswers.quote(
                                            differences.getFirst().key().toStringUtf8()));
                    return failRollout();
                }
            }
        } catch (IOException e) {
            kv.err().println("kv: " + FileTree.describe(e));
            return stopped(ExitCode.REFUSED);
        } catch (TenureException e) {
            kv.printError(TransferFailure.reason(e));
            return stopped(TransferFailure.exitCode(e));
        }
        kv.out().flush();
        return hosts == null || hosts.await(stored, writtenRevision, this::differs, options.waitMax)
                ? ExitCode.DONE
                : failRollout();
    }

    private int failRollout() {
        kv.err().println("kv: the rollout has failed; the import was not undone");
        return ExitCode.CONDITION_FAILED;
    }

    private int stopped(int exitCode) {
        kv.err()
                .println(
                        mayHaveWritten
                                ? "kv: the import may be incomplete; it is safe to run it again"
                                : "kv: nothing was imported");
        return mayHaveWritten ? ExitCode.UNKNOWN : exitCode;
    }

    /** Connects, and returns false after it has named all files that cannot be imported. */
    private boolean findFiles() throws IOException {
        source = new SourceFiles(options);
        source.describeLosses(kv::warn);
        if (source.files.isEmpty() && source.problems.isEmpty() && options.prunes) {
            throw new IOException(options.directory + " has no files, so --prune would delete all keys of the prefix");
        }
        String start = prefix.toStringUtf8();
        if (!start.isEmpty() && !start.endsWith("/") && !source.files.isEmpty()) {
            kv.warn("--prefix does not end in /, which gives keys such as "
                    + KeyAnswers.quote(start + source.files.firstKey()));
        }
        source.problems.forEach(problem -> kv.err().println("kv: " + problem));
        ClientOptions withUsualTimeout = kv.client().options();
        client = kv.clientForLongCommand();
        limits = SizeLimits.of(withUsualTimeout, client.credentials());
        for (Map.Entry<String, Path> file : source.files.entrySet()) {
            ByteString key = prefix.concat(ByteString.copyFromUtf8(file.getKey()));
            try {
                limits.check(() -> "file " + KeyAnswers.quote(file.getKey()), key.size(), Files.size(file.getValue()));
                files.put(key, file.getValue());
            } catch (InvalidInputException e) {
                kv.err().println("kv: " + e.getMessage());
            }
        }
        return source.problems.isEmpty() && files.size() == source.files.size();
    }

    /** Returns whether the stored key, or its absence, contradicts the job's tree. */
    private boolean differs(ByteString key) {
        return files.containsKey(key)
                ? !stored.has(key, fileHashes.get(key))
                : options.prunes && !isSpared(key) && stored.isPermanent(key);
    }

    private boolean isSpared(ByteString key) {
        return source.spares(key.substring(prefix.size()).toStringUtf8());
    }

    private void compare() throws IOException {
        boolean isFirst = stored == null;
        stored = new StoredTree(client, KeyRange.prefix(prefix.toByteArray()));
        differences.clear();
        if (!mayHaveWritten) {
            allDifferences.clear();
        }
        keptWithTtl = 0;
        for (Map.Entry<ByteString, Path> file : files.entrySet()) {
            ByteString key = file.getKey();
            byte[] content = Files.readAllBytes(file.getValue());
            fileHashes.put(key, KeysDigest.hash(0, content));
            if (!stored.values.containsKey(key)) {
                differences.add(new Difference(Kind.ADD, key, file.getValue(), 0, content.length));
            } else if (differs(key)) {
                differences.add(new Difference(
                        Kind.CHANGE,
                        key,
                        file.getValue(),
                        stored.values.get(key).bytes(),
                        content.length));
            }
        }
        NavigableSet<String> names =
                files.keySet().stream().map(ByteString::toStringUtf8).collect(Collectors.toCollection(TreeSet::new));
        stored.values.forEach((key, value) -> {
            if (files.containsKey(key)) {
                if (value.wasListedWithTtl() && isFirst) {
                    kv.warn("the key " + KeyAnswers.quote(key.toStringUtf8()) + (differs(key) ? " loses" : " keeps")
                            + " its TTL; if it is a registration, --exclude its file");
                }
                return;
            }
            if (differs(key)) {
                differences.add(new Difference(Kind.DELETE, key, null, value.bytes(), 0));
            } else if (options.prunes && value.wasListedWithTtl()) {
                keptWithTtl++;
            } else if (!options.prunes && isFirst) {
                warnIfInTheWay(key.toStringUtf8(), names);
            }
        });
        // Sort by kind of change, so that a partly applied import is least likely to refer to a missing file.
        differences.sort(Comparator.comparing(Difference::kind));
        differences.forEach(each -> allDifferences.putIfAbsent(MapKey.of(each.key()), each));
    }

    private void warnIfInTheWay(String key, NavigableSet<String> names) {
        if (KeyFiles.isAtOrBelow(names, key) || KeyFiles.firstBelow(names, key) != null) {
            kv.err()
                    .println(
                            "kv: warning: the key " + KeyAnswers.quote(key)
                                    + " has no file, and makes a name both a file and a directory on the hosts; --prune deletes it");
        }
    }

    private boolean fitsOneTransaction(List<Difference> part) {
        long bytes = part.stream()
                .mapToLong(each -> each.key().size() + each.newBytes())
                .sum();
        return part.size() <= Limits.ATOMIC_KEYS_MAX && bytes <= limits.valueBytesMax() + Limits.KEY_BYTES_MAX;
    }

    /** Predicts whether the cluster accepts the conditions of {@link #guarded}. A real import finds out by trying. */
    private boolean guardsFitOneTransaction() {
        if (differences.isEmpty()) {
            return true;
        }
        int conditions = unchanged();
        int keysInRanges = 0;
        if (options.prunes) {
            List<ByteString> kept = stored.values.keySet().stream()
                    .filter(key -> !files.containsKey(key) && !allDifferences.containsKey(MapKey.of(key)))
                    .toList();
            int ranges = kept.size() + 1;
            int prunings = keys(Kind.DELETE).size()
                    + (int) kept.stream().filter(key -> !isSpared(key)).count();
            conditions += ranges + prunings;
            keysInRanges = stored.values.size() - kept.size();
        }
        return conditions <= Limits.STEPS_MAX && keysInRanges <= Limits.ATOMIC_KEYS_MAX;
    }

    private boolean undoFitsOneTransaction() {
        long bytes = differences.stream()
                .mapToLong(each -> 3L * each.key().size() + each.oldBytes() + UNDO_OVERHEAD_BYTES)
                .sum();
        return differences.size() == 1 || bytes <= limits.valueBytesMax();
    }

    /** Fails unless the user has allowed several transactions. {@code cause} is empty, or starts with a space. */
    private void useParts(String cause) throws InvalidInputException {
        if (!options.allowsParts) {
            throw new InvalidInputException("the change of " + differences.size()
                    + " keys, with its conditions on the unchanged ones, does not fit one transaction" + cause
                    + ", which has at most " + Limits.ATOMIC_KEYS_MAX + " keys and " + limits.valueBytesMax()
                    + " bytes (limits.valueBytesMax). Add " + PrintedCommand.IN_PARTS
                    + " if hosts may load a partial state");
        }
        if (isAtomic) {
            kv.err().println("kv: warning: the change does not fit one transaction, so hosts can load a partial state");
        }
        isAtomic = false;
    }

    /** Returns whether the store has had the whole tree. Another job may write after each comparison. */
    private boolean writeAndPrint() throws IOException {
        try (UndoHint undo = new UndoHint(kv, client, UndoHint.Writes.TRANSACTIONS)) {
            InterruptNotice notice =
                    new InterruptNotice(kv.err(), () -> "it is safe to run the import again" + undo.afterInterrupt());
            try (notice) {
                undo.include(prefix);
                boolean isDone = writeOnce();
                for (int round = 2; round <= ROUNDS_MAX && !isDone; round++) {
                    // Two jobs in step would get in each other's way in each round.
                    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(BACKOFF_NANOS_MAX));
                    compare();
                    if (round == ROUNDS_MAX && options.allowsParts && isAtomic) {
                        kv.err()
                                .println(
                                        "kv: warning: other clients keep changing the keys, so hosts can load a partial state");
                        isAtomic = false;
                    }
                    isDone = differences.isEmpty() || writeOnce();
                }
                if (isDone || mayHaveWritten) {
                    print();
                }
                return isDone;
            } finally {
                kv.recordWrite(mayHaveWritten);
                if (mayHaveWritten) {
                    undo.print(!isAtomic);
                }
            }
        }
    }

    /** Writes the differences, and returns false if another client has interfered. */
    private boolean writeOnce() throws IOException {
        if (isAtomic) {
            String refusal = fitsOneTransaction(differences) ? tryTransaction(guarded(stepsOf(differences)), true) : "";
            if (refusal == null) {
                return mayHaveWritten;
            }
            useParts(refusal);
        }
        writeInParts(differences);
        compare();
        return differences.isEmpty();
    }

    private void writeInParts(List<Difference> part) throws IOException {
        if (!fitsOneTransaction(part) || tryTransaction(Transaction.of(stepsOf(part)), part.size() > 1) != null) {
            writeInParts(part.subList(0, part.size() / 2));
            writeInParts(part.subList(part.size() / 2, part.size()));
        }
    }

    private List<Step> stepsOf(List<Difference> part) throws IOException {
        List<Step> steps = new ArrayList<>();
        for (Difference each : part) {
            steps.add(
                    each.kind() == Kind.DELETE
                            ? pruning(each.key())
                            : Step.set(each.key().toByteArray(), Files.readAllBytes(each.file())));
        }
        return steps;
    }

    /** Deletes a key only if it has no TTL, because it may have become a lock since the comparison. */
    private static Step pruning(ByteString key) {
        return Step.delete(key.toByteArray()).onlyIf(Condition.hasNoTimeToLive(key.toByteArray()));
    }

    /**
     * Returns a transaction that leaves exactly the job's tree, or does not hold. A key that it writes needs no
     * condition. Keys that {@code --prune} keeps may change freely, so that they cannot hold up the job.
     */
    private Transaction guarded(List<Step> steps) {
        List<Condition> unchanged = new ArrayList<>();
        List<KeyRange> ranges = new ArrayList<>();
        ByteString from = prefix;
        for (Map.Entry<ByteString, StoredTree.Value> each : stored.values.entrySet()) {
            ByteString key = each.getKey();
            if (allDifferences.containsKey(MapKey.of(key))) {
                continue;
            }
            if (files.containsKey(key)) {
                unchanged.add(
                        Condition.hasRevision(key.toByteArray(), each.getValue().revision()));
            } else if (options.prunes) {
                ranges.add(KeyRange.between(from.toByteArray(), key.toByteArray()));
                from = Spans.behind(key);
                if (!isSpared(key)) {
                    steps.add(pruning(key)); // Another job's file may have replaced this registration.
                }
            }
        }
        Transaction transaction = Transaction.when(unchanged).then(steps);
        if (!options.prunes) {
            return transaction;
        }
        ranges.add(KeyRange.between(
                from.toByteArray(), Spans.ofPrefix(prefix).getEnd().toByteArray()));
        return transaction.unlessWrittenAfter(stored.startRevision, ranges);
    }

    /** Returns the reason if the cluster rejects the transaction but may accept smaller ones, and otherwise null. */
    private String tryTransaction(Transaction transaction, boolean canShrink) {
        try {
            WriteResult result = client.execute(transaction);
            writtenRevision = result.changed() ? result.index() : writtenRevision;
            mayHaveWritten |= result.held();
            return null;
        } catch (OutcomeUnknownException e) {
            mayHaveWritten = true;
            throw e;
        } catch (InvalidRequestException e) {
            if (e instanceof DeniedException || !canShrink) {
                throw e;
            }
            return " (" + e.getMessage() + ")";
        }
    }

    /**
     * Prints the differences. Values are never printed, because the logs of a deployment job must not contain secrets.
     */
    private void print() {
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), this::writeJson);
            return;
        }
        for (Difference each : allDifferences.values()) {
            kv.out()
                    .println(each.kind().word() + '\t'
                            + new Spelling().field(each.key().toByteArray()) + '\t' + each.oldBytes() + " -> "
                            + each.newBytes() + " bytes");
        }
        kv.out()
                .println((isDryRun ? "dry run, nothing was written: " : "")
                        + keys(Kind.ADD).size() + " added, " + keys(Kind.CHANGE).size() + " changed, "
                        + keys(Kind.DELETE).size() + " deleted, " + unchanged() + " unchanged"
                        + (keptWithTtl > 0 ? ", " + keptWithTtl + " with a TTL kept" : ""));
    }

    private void writeJson(JsonGenerator json) {
        for (Kind kind : Kind.values()) {
            json.writeArrayPropertyStart(kind.word());
            for (ByteString key : keys(kind)) {
                json.writeString(key.toStringUtf8());
            }
            json.writeEndArray();
        }
        json.writeNumberProperty("unchanged", unchanged());
        json.writeNumberProperty("keptWithTtl", keptWithTtl);
        json.writeBooleanProperty("atomic", isAtomic);
        json.writeBooleanProperty("dryRun", isDryRun);
    }

    private int unchanged() {
        return files.size() - keys(Kind.ADD).size() - keys(Kind.CHANGE).size();
    }

    private List<ByteString> keys(Kind kind) {
        return allDifferences.values().stream()
                .filter(each -> each.kind() == kind)
                .map(Difference::key)
                .toList();
    }
}
