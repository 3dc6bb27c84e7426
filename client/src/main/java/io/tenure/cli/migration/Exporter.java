package io.tenure.cli.migration;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Page;
import io.tenure.client.PastPage;
import io.tenure.client.PastView;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.StepResult;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.Versioned;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Writes the keys of a range as JSON lines, one page at a time. One thread uses it. */
public final class Exporter {
    private final TenureClient client;
    private final CommandOutput out;
    private long exported;

    /** Prepares an export to {@code out}. */
    public Exporter(TenureClient client, CommandOutput out) {
        this.client = client;
        this.out = out;
    }

    /**
     * Exports the range. It stops early if the output fails, which {@link CommandOutput#isWritable} then reports.
     *
     * @throws io.tenure.client.TenureException if a page cannot be read; the output then ends with a complete line
     */
    public void run(KeyRange range, Progress progress) throws IOException {
        Optional<Scan> next = Optional.of(Scan.of(range).withLimit(Limits.KEYS_A_REQUEST_MAX));
        try (JsonGenerator json = newGenerator()) {
            while (next.isPresent() && out.isWritable()) {
                Page page = client.scan(next.get());
                progress.show("exported", exported, exported + page.count());
                for (Entry entry : entries(page)) {
                    write(json, entry);
                    exported++;
                }
                json.flush();
                next = page.next();
            }
        }
    }

    /**
     * Exports the range from a past state, with the TTLs that its keys had left then. It handles failures as the other
     * overload does.
     */
    public void run(PastView past, KeyRange range, Progress progress) throws IOException {
        Iterator<PastPage> pages =
                past.pages(Scan.of(range).withLimit(Limits.KEYS_A_REQUEST_MAX)).iterator();
        try (JsonGenerator json = newGenerator()) {
            while (out.isWritable() && pages.hasNext()) {
                PastPage page = pages.next();
                for (KeyEntry found : page.entries()) {
                    long ttlMillis = Math.min(
                            page.timeToLive(found).orElse(Duration.ZERO).toMillis(), Limits.TTL_MILLIS_MAX);
                    if (ttlMillis > 0 || !found.hasTimeToLive()) {
                        ByteString key = UnsafeByteOperations.unsafeWrap(found.keyBytes());
                        write(json, new Entry(key, UnsafeByteOperations.unsafeWrap(found.valueBytes()), ttlMillis, 0));
                        exported++;
                    }
                }
                json.flush();
                progress.show("exported", exported, Progress.TOTAL_UNKNOWN);
            }
        }
    }

    private JsonGenerator newGenerator() throws IOException {
        return new JsonFactory()
                .setRootValueSeparator(null)
                .createGenerator(out.stream())
                .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
    }

    /** Returns the number of keys that were written. */
    public long exported() {
        return exported;
    }

    /** A scan does not report the remaining TTL, so keys that have one are read again, each together with its value. */
    private List<Entry> entries(Page page) {
        Iterator<StepResult> reads = read(page.entries().stream()
                        .filter(KeyEntry::hasTimeToLive)
                        .map(found -> Step.get(found.keyBytes()))
                        .toList())
                .iterator();
        List<Entry> entries = new ArrayList<>();
        for (KeyEntry found : page.entries()) {
            ByteString key = UnsafeByteOperations.unsafeWrap(found.keyBytes());
            if (found.hasTimeToLive()) {
                unlessExpired(key, reads.next()).ifPresent(entries::add);
            } else {
                entries.add(new Entry(key, UnsafeByteOperations.unsafeWrap(found.valueBytes()), 0, 0));
            }
        }
        return entries;
    }

    private static Optional<Entry> unlessExpired(ByteString key, StepResult read) {
        if (read.timeToLive().filter(Duration::isZero).isPresent()) {
            return Optional.empty();
        }
        long ttlMillis = Math.min(read.timeToLive().orElse(Duration.ZERO).toMillis(), Limits.TTL_MILLIS_MAX);
        return read.previous()
                .flatMap(Versioned::bytes)
                .map(value -> new Entry(key, UnsafeByteOperations.unsafeWrap(value), ttlMillis, 0));
    }

    /** Splits a read that exceeds the cluster's limit for a request or a response. */
    private List<StepResult> read(List<Step> gets) {
        try {
            return gets.isEmpty()
                    ? List.of()
                    : client.execute(Transaction.of(gets)).steps();
        } catch (InvalidRequestException e) {
            if (gets.size() == 1) {
                throw e;
            }
            List<StepResult> results = new ArrayList<>(read(gets.subList(0, gets.size() / 2)));
            results.addAll(read(gets.subList(gets.size() / 2, gets.size())));
            return results;
        }
    }

    static void write(JsonGenerator json, Entry entry) throws IOException {
        json.writeStartObject();
        writeTextOrBase64(json, "key", entry.key());
        writeTextOrBase64(json, "value", entry.value());
        if (entry.ttlMillis() > 0) {
            json.writeNumberField("ttlMillis", entry.ttlMillis());
        }
        json.writeEndObject();
        json.writeRaw('\n');
    }

    private static void writeTextOrBase64(JsonGenerator json, String name, ByteString bytes) throws IOException {
        if (bytes.isValidUtf8()) {
            json.writeFieldName(name);
            json.writeUTF8String(bytes.toByteArray(), 0, bytes.size());
        } else {
            json.writeBinaryField(name + "Base64", bytes.toByteArray());
        }
    }
}
