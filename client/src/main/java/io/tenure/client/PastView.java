package io.tenure.client;

import io.tenure.protocol.When;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastMoment;
import io.tenure.protocol.proto.PastScanReply;
import io.tenure.protocol.proto.PastScanRequest;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * The store as it was at one revision, from {@link TenureClient#at(long)}. It is read-only and thread-safe, and holds
 * nothing on the nodes.
 *
 * <p>A node with an etcd port reads recent revisions from memory. Otherwise it rebuilds the state from its files, which
 * can take seconds. The methods block, and outlast the client's timeout while the node reports progress. They need
 * today's right to read the keys. They throw {@link HistoryUnavailableException} if no node has the revision,
 * {@link InvalidRequestException} if it is in the future, and {@link NotDoneException} if a node that may have it does
 * not respond.
 */
public final class PastView {
    private static final long UNKNOWN = -1;

    private final HistoryRequests requests;
    private final long revision;

    /** Null if the view was chosen by its revision. */
    private final Instant time;

    /** The cluster time of this state. Nodes differ slightly, so the first page with keys fixes it for all pages. */
    private final AtomicLong clusterTimeMillis;

    private PastView(HistoryRequests requests, long revision, Instant time, AtomicLong clusterTimeMillis) {
        this.requests = requests;
        this.revision = revision;
        this.time = time;
        this.clusterTimeMillis = clusterTimeMillis;
    }

    static PastView at(TenureClient client, long revision) {
        return new PastView(
                new HistoryRequests(client), HistoryRequests.checkedRevision(revision), null, new AtomicLong(UNKNOWN));
    }

    static PastView at(TenureClient client, Instant time) {
        HistoryRequests requests = new HistoryRequests(client);
        PastMoment moment = requests.send(HistoryRequest.newBuilder().setTimeMillis(When.epochMillis(time)))
                .getMoment();
        return new PastView(
                requests,
                moment.getRevision(),
                Instant.ofEpochMilli(moment.getTimeMillis()),
                new AtomicLong(moment.getClusterTimeMillis()));
    }

    /** Returns the revision of this state, which is the log index of its last change. */
    public long revision() {
        return revision;
    }

    /** For a view of a time, returns when the node had this state, which can be up to 2 seconds before that time. */
    public Optional<Instant> time() {
        return Optional.ofNullable(time);
    }

    /**
     * Returns a copy that reports, on the reading thread, which percentage of its files the node has read for the next
     * page.
     */
    public PastView withProgress(IntConsumer listener) {
        Objects.requireNonNull(listener, "listener is null");
        return new PastView(new HistoryRequests(requests.client(), listener), revision, time, clusterTimeMillis);
    }

    /**
     * Returns the value that the key had, or empty if it was absent.
     *
     * @throws IllegalStateException if the value is not valid UTF-8; use {@link #readBytes}
     */
    public Optional<String> get(String key) {
        return read(KeyRange.key(key)).value();
    }

    /** Returns the value and the revision that a key had. The key and the value can be any bytes. */
    public Versioned readBytes(byte[] key) {
        return read(KeyRange.key(key));
    }

    private Versioned read(KeyRange key) {
        return Versioned.of(scanAll(Scan.of(key).withLimit(1))
                .findFirst()
                .map(entry -> entry.wire.getVersion())
                .orElse(KeyVersion.getDefaultInstance()));
    }

    /**
     * Checks that this key can be read at this revision, and throws as a read would. The node reads no files, so
     * corruption is not detected.
     */
    public void checkReadable(byte[] key) {
        requests.sendOnce(request(Scan.of(KeyRange.between(key, key)).withLimit(1)));
    }

    /**
     * Reads one page. The scan's limit must be at least 1, because the past has no counts, and its read options do not
     * apply.
     */
    public PastPage scan(Scan scan) {
        PastScanReply page = requests.send(request(scan)).getScan();
        if (page.getKeysCount() > 0) {
            clusterTimeMillis.compareAndSet(UNKNOWN, page.getClusterTimeMillis());
        }
        return new PastPage(scan, page, clusterTimeMillis.get());
    }

    /** Returns all keys of a scan. Pages are read as the stream is consumed, and all show the same state. */
    public Stream<KeyEntry> scanAll(Scan scan) {
        return pages(scan).flatMap(page -> page.entries().stream());
    }

    /** Like {@link #scanAll}, but returns the pages. */
    public Stream<PastPage> pages(Scan scan) {
        return Stream.iterate(
                scan(scan),
                Objects::nonNull,
                page -> page.next().map(this::scan).orElse(null));
    }

    private HistoryRequest.Builder request(Scan scan) {
        PastScanRequest request = Objects.requireNonNull(scan, "scan is null").at(revision);
        requests.requireReached(revision, new KeyRange(request.getSpan()));
        return HistoryRequest.newBuilder().setScan(request);
    }

    @Override
    public String toString() {
        return "the store at revision " + revision;
    }
}
