package io.tenure.api.http.route;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Json;
import io.tenure.api.http.connection.Quota;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.client.logic.Result;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.stage.Clock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serves one request for {@code /history}. The log has no index by key, so this replays ever older windows of it as a watch would,
 * which keeps the work on the network thread within the budgets of watches. Confined to the HTTP thread.
 */
public final class HistorySearch {
    public static final int VALUE_BYTES_MAX = 4 << 10;

    private static final int LIMIT_DEFAULT = 20;
    private static final int LIMIT_MAX = 100;
    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int WAIT_MILLIS = 500;

    /** The first window is always searched to its end, so it is small enough even if all entries are huge. */
    private static final long FIRST_WINDOW_ENTRIES = 16;

    private static final long WINDOW_ENTRIES_MAX = 16 << 10;

    /** {@code value} is null for a deletion. */
    private record Change(long revision, ByteString value, int valueBytes) {}

    private final ReplicaBridge node;
    private final Request request;
    private final NodeCalls calls;
    private final Clock clock;
    private final KeySpan span;
    private final int limit;
    private final long before;

    /** The newest comes first, in both. */
    private final List<Change> changes = new ArrayList<>();

    private final Deque<Change> inWindow = new ArrayDeque<>();

    /** The search covers the entries above this index so far. */
    private long upperIndex;

    private long lowerIndex;
    private long windowEntries = FIRST_WINDOW_ENTRIES;
    private long compactedIndex;
    private long deadlineNanos;

    private HistorySearch(ReplicaBridge node, Request request, NodeCalls calls, Clock clock) {
        request.allow("key", "limit", "before");
        this.node = node;
        this.request = request;
        this.calls = calls;
        this.clock = clock;
        span = KeySpan.newBuilder()
                .setStart(request.key())
                .setEnd(Spans.behind(request.key()))
                .build();
        limit = request.number("limit", 1, LIMIT_MAX).map(Long::intValue).orElse(LIMIT_DEFAULT);
        before = request.number("before", 1, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
    }

    /** Waits for its place in {@code searches}, which also bounds the memory of the changes that are collected. */
    static CompletableFuture<Response> run(
            ReplicaBridge node, Request request, Client client, Quota searches, Clock clock) {
        HistorySearch search = new HistorySearch(node, request, client.calls(), clock);
        return client.memory()
                .reserve(searches, 1)
                .thenCompose(place -> search.begin().whenComplete((response, thrown) -> place.release()));
    }

    /** The revision of an existing key is its last change, so newer entries need no search. */
    private CompletableFuture<Response> begin() {
        ScanRequest.Builder scan = ScanRequest.newBuilder()
                .setSpan(span)
                .setLimit(1)
                .setKeysOnly(true)
                .setMode(ReadMode.FOLLOWER);
        return ask(ClientRequest.newBuilder().setScan(scan).build()).thenCompose(reply -> {
            long revision = reply.getScan().getKeysCount() == 0
                    ? 0
                    : reply.getScan().getKeys(0).getVersion().getRevision();
            upperIndex = Math.min(before - 1, revision > 0 ? revision : reply.getIndex());
            deadlineNanos = clock.nanoTime() + SEARCH_NANOS;
            return nextWindow();
        });
    }

    private CompletableFuture<Response> nextWindow() {
        if (upperIndex <= compactedIndex || changes.size() == limit) {
            return CompletableFuture.completedFuture(response());
        }
        inWindow.clear();
        lowerIndex = Math.max(compactedIndex, upperIndex - windowEntries);
        return searchAfter(lowerIndex);
    }

    private CompletableFuture<Response> searchAfter(long index) {
        if (windowEntries > FIRST_WINDOW_ENTRIES && clock.nanoTime() - deadlineNanos > 0) {
            return CompletableFuture.completedFuture(response());
        }
        WatchRequest.Builder watch = WatchRequest.newBuilder()
                .setSpan(span)
                .setAfterIndex(index)
                .setUntilIndex(upperIndex)
                .setWaitMillis(WAIT_MILLIS);
        return ask(ClientRequest.newBuilder().setWatch(watch).build()).thenCompose(reply -> {
            if (reply.getWatch().getCompacted()) {
                long reported = reply.getWatch().getCompactedIndex();
                compactedIndex = reported > index ? reported : upperIndex;
                return nextWindow();
            }
            reply.getWatch().getChangesList().forEach(this::collect);
            return reply.getIndex() < upperIndex ? searchAfter(reply.getIndex()) : endWindow();
        });
    }

    private void collect(KeyState change) {
        ByteString value = change.getVersion().getValue();
        inWindow.addFirst(new Change(
                change.getVersion().getRevision(),
                change.getVersion().hasValue() ? beginningOf(value) : null,
                value.size()));
        if (changes.size() + inWindow.size() > limit) {
            inWindow.removeLast();
        }
    }

    /** Copies, so that the whole value is not kept. Text is not cut inside a character. */
    private static ByteString beginningOf(ByteString value) {
        int end = Math.min(value.size(), VALUE_BYTES_MAX);
        for (int back = 0; back < 3 && end < value.size() && (value.byteAt(end) & 0xC0) == 0x80; back++) {
            end--;
        }
        return ByteString.copyFrom(value.substring(0, end).asReadOnlyByteBuffer());
    }

    private CompletableFuture<Response> endWindow() {
        changes.addAll(inWindow);
        upperIndex = changes.size() == limit ? changes.get(limit - 1).revision() - 1 : lowerIndex;
        windowEntries = Math.min(WINDOW_ENTRIES_MAX, 4 * windowEntries);
        return nextWindow();
    }

    private CompletableFuture<ClientReply> ask(ClientRequest read) {
        return calls.poll(node, forwarder -> forwarder.readSpan(read, Keys.TIMEOUT_MILLIS))
                .thenApply(result ->
                        HttpException.expect(Result.RangeRead.class, result).reply());
    }

    private Response response() {
        boolean isAtStart = upperIndex <= compactedIndex;
        return Response.json(HttpResponseStatus.OK, json -> {
            Json.writeBytes(json, "key", span.getStart());
            json.writeArrayFieldStart("changes");
            for (Change change : changes) {
                write(json, change);
            }
            json.writeEndArray();
            json.writeNumberField("searchedFrom", upperIndex + 1);
            json.writeBooleanField("compacted", isAtStart && compactedIndex > 0);
            if (!isAtStart) {
                json.writeStringField("next", request.targetWith("before", Long.toString(upperIndex + 1)));
            }
        });
    }

    private static void write(JsonGenerator json, Change change) throws IOException {
        json.writeStartObject();
        json.writeNumberField("revision", change.revision());
        if (change.value() == null) {
            json.writeBooleanField("deleted", true);
        } else {
            Json.writeBytes(json, "value", change.value());
            json.writeNumberField("valueBytes", change.valueBytes());
            if (change.value().size() < change.valueBytes()) {
                json.writeBooleanField("truncated", true);
            }
        }
        json.writeEndObject();
    }
}
