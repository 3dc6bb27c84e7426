package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.InvalidInputException;
import io.tenure.cli.common.SizeLimits;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * One run of {@code kv import}. Its methods throw what the {@link Source} throws, {@link InvalidInputException} if the
 * cluster rejects a key, and {@link io.tenure.client.TenureException} if the cluster is unavailable. One thread uses
 * it.
 */
public final class Importer {
    private final SizeLimits limits;
    private final BatchWriter writer;
    private final String verb;
    private Consumer<ByteString> beforeWrite = key -> {};
    private long total = Progress.TOTAL_UNKNOWN;

    /** Prepares an import into the cluster of this client. A dry run writes nothing. */
    public Importer(TenureClient client, SizeLimits limits, boolean isDryRun) {
        this.limits = limits;
        writer = new BatchWriter(client, isDryRun);
        verb = isDryRun ? "compared" : "imported";
    }

    /** Passes each key to the listener before it is written. */
    void beforeEachWrite(Consumer<ByteString> listener) {
        beforeWrite = listener;
    }

    /** Reads the whole source, and checks the sizes of its keys and values. It sends nothing to the cluster. */
    public void check(Source source, Progress progress) throws IOException {
        long keys = 0;
        for (Entry entry = source.next(); entry != null; entry = source.next()) {
            limits.check(entry::where, entry.key().size(), entry.value().size());
            progress.show("checked", ++keys, Progress.TOTAL_UNKNOWN);
        }
        total = keys;
    }

    /**
     * Writes all keys of the source. If the source fails, the keys that it has delivered are written first, and a
     * failure of that is {@linkplain Throwable#getSuppressed suppressed}.
     */
    public void copy(Source source, Progress progress) throws IOException {
        for (Entry entry = next(source); entry != null; entry = next(source)) {
            beforeWrite.accept(entry.key());
            writer.add(entry);
            progress.show(verb, writer.written(), total);
        }
        writer.finish();
    }

    private Entry next(Source source) throws IOException {
        try {
            Entry entry = source.next();
            if (entry != null) {
                limits.check(entry::where, entry.key().size(), entry.value().size());
            }
            return entry;
        } catch (IOException e) {
            try {
                writer.finish();
            } catch (InvalidInputException | TenureException unwritten) {
                e.addSuppressed(unwritten);
            }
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

    /** Whether the import may be too large to be undone by one transaction. */
    boolean tookParts() {
        return imported() > Limits.KEYS_A_REQUEST_MAX / 2;
    }

    /** Returns the counts of keys that existed before. */
    public Overwrites overwrites() {
        return writer.overwrites();
    }
}
