package io.tenure.cli.migration;

import io.tenure.client.Condition;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import java.io.IOException;

/**
 * One run of {@code kv import}. Its methods throw what the {@link Source} throws, {@link InvalidInputException} if the cluster rejects a
 * key, and {@link io.tenure.client.TenureException} if the cluster is unavailable. One thread uses it.
 */
public final class Importer {
    private final TenureClient client;
    private final BatchWriter writer;
    private long total = Progress.TOTAL_UNKNOWN;

    /** Prepares an import into the cluster of this client. */
    public Importer(TenureClient client) {
        this.client = client;
        writer = new BatchWriter(client);
    }

    /** Reads the whole source, and checks that the cluster allows its longest key and its largest value. It writes nothing. */
    public void check(Source source, Progress progress) throws IOException {
        Entry longestKey = null;
        Entry largestValue = null;
        long keys = 0;
        for (Entry entry = source.next(); entry != null; entry = source.next()) {
            if (longestKey == null || entry.key().size() > longestKey.key().size()) {
                longestKey = entry;
            }
            if (largestValue == null
                    || entry.value().size() > largestValue.value().size()) {
                largestValue = entry;
            }
            progress.show("checked", ++keys, Progress.TOTAL_UNKNOWN);
        }
        total = keys;
        if (keys > 0) {
            checkLimits(largestValue);
            checkLimits(longestKey);
        }
    }

    private void checkLimits(Entry entry) throws InvalidInputException {
        byte[] key = entry.key().toByteArray();
        InvalidRequestException rejection = dryRun(key, entry.step());
        // A cluster that is held at format 1 rejects every transaction, whatever its size.
        if (rejection != null && dryRun(key, Step.delete(key)) == null) {
            throw BatchWriter.rejected(entry, rejection);
        }
    }

    /** Has the cluster validate a step under conditions that contradict each other. Returns null if the step is valid. */
    private InvalidRequestException dryRun(byte[] key, Step step) {
        try {
            client.execute(Transaction.when(Condition.present(key), Condition.absent(key))
                    .then(step));
            return null;
        } catch (InvalidRequestException e) {
            return e;
        }
    }

    /** Writes all keys of the source. If the source fails, the keys that it has delivered are written first. */
    public void copy(Source source, Progress progress) throws IOException {
        for (Entry entry = next(source); entry != null; entry = next(source)) {
            writer.add(entry);
            progress.show("imported", writer.written(), total);
        }
        writer.finish();
    }

    private Entry next(Source source) throws IOException {
        try {
            return source.next();
        } catch (IOException e) {
            writer.finish();
            throw e;
        }
    }

    /** Returns the number of keys that are certainly written. A key that the source repeats counts each time. */
    public long imported() {
        return writer.written();
    }

    /** Returns false if the import has certainly changed nothing. */
    public boolean mayHaveWritten() {
        return writer.mayHaveWritten();
    }
}
