package io.tenure.cli.migration;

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
import io.tenure.command.CommandOutput;
import io.tenure.protocol.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;

/** Writes the keys of a range as JSON lines, one page at a time. One thread uses it. */
final class Exporter {
    /** The only field of the last line of a failed export. */
    static final String FAILURE_FIELD = "error";

    private final OpenLineOutput lines;
    private final CommandOutput out;
    private long exported;

    /** The cluster time just after the first page, or -1 until it is needed. */
    private long startMillis = -1;

    /** Prepares an export to {@code out}. Call {@link #finish} at its end. */
    Exporter(CommandOutput out) {
        this.out = out;
        lines = new OpenLineOutput(out.stream());
    }

    /**
     * Exports the range at one revision. It stops early if the output fails, which {@link CommandOutput#isWritable}
     * then reports.
     *
     * @throws io.tenure.client.TenureException if a page cannot be read
     */
    void run(TenureClient client, KeyRange range, Progress progress) {
        Iterator<Page> pages = client.pages(Scan.of(range).withLimit(Limits.KEYS_A_REQUEST_MAX))
                .iterator();
        try (JsonGenerator json = newGenerator()) {
            while (out.isWritable() && pages.hasNext()) {
                Page page = pages.next();
                progress.show("exported", exported, exported + page.count());
                for (Entry entry : entries(client, page)) {
                    add(json, entry);
                }
                json.flush();
            }
        }
    }

    /**
     * Exports the range from a past state, with the TTLs that its keys had left then. It handles failures as the other
     * overload does.
     */
    void run(PastView past, KeyRange range, Progress progress) {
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
                        add(json, new Entry(key, UnsafeByteOperations.unsafeWrap(found.valueBytes()), ttlMillis, 0));
                    }
                }
                json.flush();
                progress.show("exported", exported, Progress.TOTAL_UNKNOWN);
            }
        }
    }

    /** The generator sees no failed write, because a print stream throws none. */
    private JsonGenerator newGenerator() {
        return JsonFactory.builder()
                .rootValueSeparator((String) null)
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .build()
                .createGenerator(ObjectWriteContext.empty(), lines);
    }

    /** Returns the number of keys that were written. */
    long exported() {
        return exported;
    }

    /** A scan does not report the remaining TTL, so keys that have one are read again. */
    private List<Entry> entries(TenureClient client, Page page) {
        List<Step> gets = page.entries().stream()
                .filter(KeyEntry::hasTimeToLive)
                .map(found -> Step.get(found.keyBytes()))
                .toList();
        if (startMillis < 0 && (!gets.isEmpty() || page.next().isPresent())) {
            startMillis = read(client, List.of(Step.get(page.entries().get(0).keyBytes())))
                    .get(0)
                    .clusterTimeMillis();
        }
        Iterator<StepResult> reads = read(client, gets).iterator();
        List<Entry> entries = new ArrayList<>();
        for (KeyEntry found : page.entries()) {
            long ttlMillis = found.hasTimeToLive() ? ttlMillis(found, reads.next()) : 0;
            if (ttlMillis > 0 || !found.hasTimeToLive()) {
                entries.add(new Entry(
                        UnsafeByteOperations.unsafeWrap(found.keyBytes()),
                        UnsafeByteOperations.unsafeWrap(found.valueBytes()),
                        Math.min(ttlMillis, Limits.TTL_MILLIS_MAX),
                        0));
            }
        }
        return entries;
    }

    /** A key that has changed or left since the export's revision has the TTL that it had then. */
    private long ttlMillis(KeyEntry found, StepResult now) {
        return now.revision() == found.revision() && now.timeToLive().isPresent()
                ? now.timeToLive().get().toMillis()
                : found.expiryMillis() - startMillis;
    }

    /** Splits a read that exceeds the cluster's limit for a request or a response. */
    private static List<StepResult> read(TenureClient client, List<Step> gets) {
        try {
            return gets.isEmpty()
                    ? List.of()
                    : client.execute(Transaction.of(gets)).steps();
        } catch (InvalidRequestException e) {
            if (gets.size() == 1) {
                throw e;
            }
            List<StepResult> results = new ArrayList<>(read(client, gets.subList(0, gets.size() / 2)));
            results.addAll(read(client, gets.subList(gets.size() / 2, gets.size())));
            return results;
        }
    }

    private void add(JsonGenerator json, Entry entry) {
        beginLine(json, entry);
        json.writeEndObject();
        json.writeRaw('\n');
        exported++;
    }

    /**
     * Ends the output. No import accepts the last line of a failed export. One without keys is a line break, because no
     * output at all is that of a killed process.
     */
    void finish(boolean hasFailed) {
        String failure = "{\"" + FAILURE_FIELD + "\":\"the export has failed, so the lines above are incomplete\"}\n";
        byte[] end = (hasFailed ? failure : exported == 0 ? "\n" : "").getBytes(StandardCharsets.UTF_8);
        lines.write(end, 0, end.length);
        lines.close();
    }

    static void beginLine(JsonGenerator json, Entry entry) {
        json.writeStartObject();
        writeTextOrBase64(json, "key", entry.key());
        writeTextOrBase64(json, "value", entry.value());
        if (entry.ttlMillis() > 0) {
            json.writeNumberProperty("ttlMillis", entry.ttlMillis());
        }
    }

    private static void writeTextOrBase64(JsonGenerator json, String name, ByteString bytes) {
        if (bytes.isValidUtf8()) {
            json.writeName(name);
            json.writeUTF8String(bytes.toByteArray(), 0, bytes.size());
        } else {
            json.writeBinaryProperty(name + "Base64", bytes.toByteArray());
        }
    }
}
