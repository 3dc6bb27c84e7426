package io.tenure.cli.directory;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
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
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** {@code kv import --dir}: compares files with keys, and writes the differences, in one transaction if they fit. */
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

    private final Invocation kv;
    private final ByteString prefix;
    private final boolean prunes;
    private final boolean isDryRun;
    private final List<Difference> differences = new ArrayList<>();
    private TenureClient client;
    private SizeLimits limits;
    private int unchanged;
    private int keptWithTtl;
    private boolean isAtomic = true;
    private boolean mayHaveWritten;

    public DirectoryImport(Invocation kv, String prefix, boolean prunes, boolean isDryRun) {
        this.kv = kv;
        this.prefix = ByteString.copyFromUtf8(prefix);
        this.prunes = prunes;
        this.isDryRun = isDryRun;
    }

    /** Returns the exit code. */
    public int run(String directory) {
        try {
            Map<String, Path> files = SourceFiles.in(directory);
            if (files.isEmpty() && prunes) {
                throw new IOException(directory + " has no files, so --prune would delete all keys of the prefix");
            }
            ClientOptions withUsualTimeout = kv.client().options();
            client = kv.clientForLongCommand();
            limits = SizeLimits.of(withUsualTimeout, client.credentials());
            compare(checkedByKey(files));
            if (!fitsOneTransaction(differences)) {
                warnNotAtomic();
            } else if (!undoFitsOneTransaction()) {
                kv.err().println("kv: warning: the old values are large, so an undo may need several transactions");
            }
            if (isDryRun || differences.isEmpty()) {
                print();
            } else {
                writeAndPrint();
            }
            return ExitCode.DONE;
        } catch (IOException e) {
            kv.err().println("kv: " + FileTree.describe(e));
            return stopped(ExitCode.REFUSED);
        } catch (TenureException e) {
            kv.printError(TransferFailure.reason(e));
            return stopped(TransferFailure.exitCode(e));
        }
    }

    private int stopped(int exitCode) {
        kv.err()
                .println(
                        mayHaveWritten
                                ? "kv: the import may be incomplete; it is safe to run it again"
                                : "kv: nothing was imported");
        return mayHaveWritten ? ExitCode.UNKNOWN : exitCode;
    }

    private Map<ByteString, Path> checkedByKey(Map<String, Path> files) throws IOException {
        Map<ByteString, Path> byKey = new LinkedHashMap<>();
        for (Map.Entry<String, Path> file : files.entrySet()) {
            ByteString key = prefix.concat(ByteString.copyFromUtf8(file.getKey()));
            limits.check(() -> "file " + KeyAnswers.quote(file.getKey()), key.size(), Files.size(file.getValue()));
            byKey.put(key, file.getValue());
        }
        return byKey;
    }

    private void compare(Map<ByteString, Path> unmatched) throws IOException {
        NavigableSet<String> names = unmatched.keySet().stream()
                .map(ByteString::toStringUtf8)
                .collect(Collectors.toCollection(TreeSet::new));
        for (Iterator<KeyEntry> keys = client.scanAll(Scan.of(KeyRange.prefix(prefix.toByteArray())))
                        .iterator();
                keys.hasNext(); ) {
            KeyEntry stored = keys.next();
            ByteString key = ByteString.copyFrom(stored.keyBytes());
            byte[] value = stored.valueBytes();
            Path file = unmatched.remove(key);
            if (file == null && !prunes) {
                warnIfInTheWay(key.toStringUtf8(), names);
            }
            if (file != null && !stored.hasTimeToLive() && Arrays.equals(value, Files.readAllBytes(file))) {
                unchanged++;
            } else if (file != null) {
                differences.add(new Difference(Kind.CHANGE, key, file, value.length, Files.size(file)));
            } else if (prunes && stored.hasTimeToLive()) {
                keptWithTtl++;
            } else if (prunes) {
                differences.add(new Difference(Kind.DELETE, key, null, value.length, 0));
            }
        }
        for (Map.Entry<ByteString, Path> file : unmatched.entrySet()) {
            differences.add(new Difference(Kind.ADD, file.getKey(), file.getValue(), 0, Files.size(file.getValue())));
        }
        // Sort by kind of change, so that a partly applied import is least likely to refer to a missing file.
        differences.sort(Comparator.comparing(Difference::kind));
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

    private boolean undoFitsOneTransaction() {
        long bytes = differences.stream()
                .mapToLong(each -> 3L * each.key().size() + each.oldBytes() + UNDO_OVERHEAD_BYTES)
                .sum();
        return differences.size() == 1 || bytes <= limits.valueBytesMax();
    }

    private void warnNotAtomic() {
        if (isAtomic) {
            kv.err().println("kv: warning: the change does not fit one transaction, so hosts can load a partial state");
        }
        isAtomic = false;
    }

    private void writeAndPrint() throws IOException {
        try (UndoHint undo = new UndoHint(kv, client, UndoHint.Writes.TRANSACTIONS)) {
            InterruptNotice notice =
                    new InterruptNotice(kv.err(), () -> "it is safe to run the import again" + undo.afterInterrupt());
            try (notice) {
                undo.include(prefix);
                write(differences);
                print();
            } finally {
                kv.recordWrite(mayHaveWritten);
                if (mayHaveWritten) {
                    undo.print();
                }
            }
        }
    }

    private void write(List<Difference> part) throws IOException {
        if (!fitsOneTransaction(part) || !tryTransaction(part)) {
            warnNotAtomic();
            write(part.subList(0, part.size() / 2));
            write(part.subList(part.size() / 2, part.size()));
        }
    }

    /** Returns false if the cluster rejects the transaction, but may accept smaller ones. */
    private boolean tryTransaction(List<Difference> part) throws IOException {
        List<Step> steps = new ArrayList<>();
        for (Difference each : part) {
            byte[] key = each.key().toByteArray();
            // Delete a key only if it has no TTL, because it may have become a lock since the comparison.
            steps.add(
                    each.kind() == Kind.DELETE
                            ? Step.delete(key).onlyIf(Condition.hasNoTimeToLive(key))
                            : Step.set(key, Files.readAllBytes(each.file())));
        }
        try {
            client.execute(Transaction.of(steps));
            mayHaveWritten = true;
            return true;
        } catch (OutcomeUnknownException e) {
            mayHaveWritten = true;
            throw e;
        } catch (InvalidRequestException e) {
            if (e instanceof DeniedException || part.size() == 1) {
                throw e;
            }
            return false;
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
        for (Difference each : differences) {
            kv.out()
                    .println(each.kind().word() + '\t'
                            + new Spelling().field(each.key().toByteArray()) + '\t' + each.oldBytes() + " -> "
                            + each.newBytes() + " bytes");
        }
        kv.out()
                .println((isDryRun ? "dry run, nothing was written: " : "")
                        + keys(Kind.ADD).size() + " added, " + keys(Kind.CHANGE).size() + " changed, "
                        + keys(Kind.DELETE).size() + " deleted, " + unchanged + " unchanged"
                        + (keptWithTtl > 0 ? ", " + keptWithTtl + " with a TTL kept" : ""));
    }

    private void writeJson(JsonGenerator json) throws IOException {
        for (Kind kind : Kind.values()) {
            json.writeArrayFieldStart(kind.word());
            for (ByteString key : keys(kind)) {
                json.writeString(key.toStringUtf8());
            }
            json.writeEndArray();
        }
        json.writeNumberField("unchanged", unchanged);
        json.writeNumberField("keptWithTtl", keptWithTtl);
        json.writeBooleanField("atomic", isAtomic);
        json.writeBooleanField("dryRun", isDryRun);
    }

    private List<ByteString> keys(Kind kind) {
        return differences.stream()
                .filter(each -> each.kind() == kind)
                .map(Difference::key)
                .toList();
    }
}
