package io.tenure.api.http.route;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Json;
import io.tenure.api.http.connection.Quota;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.stage.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JsonGenerator;

/** Serves one request for {@code /history}. Confined to the HTTP thread. */
public final class ChangeListing {
    private static final int VALUE_BYTES_MAX = Limits.orShrunk(4 << 10, 128);

    private static final int LIMIT_DEFAULT = Limits.orShrunk(20, 3);
    private static final int LIMIT_MAX = Limits.orShrunk(100, 3);
    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Request request;
    private final int limit;
    private final long before;
    private final boolean hidesTtlChanges;

    /** The changes found so far, newest first. */
    private final List<PastChange> changes = new ArrayList<>();

    /** The newest revision that this response covers. */
    private long newestRevision;

    /** The value from before the oldest change, or why it could not be read. Both may be null. */
    private PastChange earlier;

    private String earlierError;

    private ChangeListing(Request request) {
        request.allow("key", "limit", "before", "hideTtlChanges");
        this.request = request;
        limit = request.number("limit", 1, LIMIT_MAX).map(Long::intValue).orElse(LIMIT_DEFAULT);
        before = request.number("before", 1, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
        hidesTtlChanges = request.flag("hideTtlChanges");
    }

    /** Waits for its slot in {@code searches}, which bounds the memory of the changes that are collected. */
    static CompletableFuture<Response> run(
            ReplicaBridge node, Request request, Client client, Quota searches, Clock clock) {
        ChangeListing listing = new ChangeListing(request);
        KeySpan span = KeySpan.newBuilder()
                .setStart(request.key())
                .setEnd(Spans.behind(request.key()))
                .build();
        return client.memory()
                .reserve(searches, 1)
                .thenCompose(slot -> listing.begin(new HistoryCalls(node, client.calls(), clock), span)
                        .whenComplete((response, thrown) -> slot.release()));
    }

    /** Starts the search. After the revision of an existing key, only its TTL can have changed. */
    private CompletableFuture<Response> begin(HistoryCalls history, KeySpan span) {
        ScanRequest.Builder scan = ScanRequest.newBuilder()
                .setSpan(span)
                .setLimit(1)
                .setKeysOnly(true)
                .setMode(ReadMode.FOLLOWER);
        return history.send(ClientRequest.newBuilder().setScan(scan).build()).thenCompose(reply -> {
            long revision = reply.getScan().getKeysCount() == 0
                    ? 0
                    : reply.getScan().getKeys(0).getVersion().getRevision();
            newestRevision = Math.min(before - 1, Math.max(revision, reply.getIndex()));
            ChangesRequest first = ChangesRequest.newBuilder()
                    .setSpan(span)
                    .setUntilRevision(hidesTtlChanges && revision > 0 ? Math.min(before - 1, revision) : newestRevision)
                    .setLimit(LIMIT_MAX)
                    .setValueBytesMax(VALUE_BYTES_MAX + 1)
                    .build();
            return first.getUntilRevision() == 0 ? respond(1, false) : search(history, first);
        });
    }

    private CompletableFuture<Response> search(HistoryCalls history, ChangesRequest query) {
        return history.read(HistoryRequest.newBuilder().setChanges(query).build())
                .thenCompose(reply -> {
                    if (reply.hasGap()) {
                        return endOfHistory(history, query);
                    }
                    reply.getChanges().getChangesList().stream()
                            .filter(change -> !hidesTtlChanges || change.getKind() != PastChange.Kind.TTL_CHANGED)
                            .limit(limit - changes.size())
                            .forEach(change -> changes.add(change.toBuilder()
                                    .setValue(Json.beginningOf(change.getValue(), VALUE_BYTES_MAX))
                                    .build()));
                    if (changes.size() == limit) {
                        return respond(changes.get(limit - 1).getRevision(), false);
                    }
                    if (!reply.getChanges().hasNext()) {
                        return respond(1, false);
                    }
                    ChangesRequest next = reply.getChanges().getNext();
                    // A key changes at most once per revision, so a revision with a skip count is already completely
                    // searched.
                    long searchedFrom = next.getUntilRevision() + (next.getSkip() == 0 ? 1 : 0);
                    return history.elapsedNanos() > SEARCH_NANOS ? respond(searchedFrom, false) : search(history, next);
                });
    }

    /** Responds at the end of the history. The changes are returned even if the key's earlier value cannot be read. */
    private CompletableFuture<Response> endOfHistory(HistoryCalls history, ChangesRequest missing) {
        // The oldest states may be unreadable, so this is the newest revision that still has the earlier value.
        long revision = changes.stream()
                .filter(change -> change.getKind() != PastChange.Kind.TTL_CHANGED)
                .mapToLong(change -> change.getRevision() - 1)
                .min()
                .orElse(newestRevision);
        return readEarlier(history, missing, revision)
                .exceptionally(thrown -> {
                    if (!(thrown.getCause() instanceof HttpException)) {
                        throw new CompletionException(thrown.getCause());
                    }
                    earlierError = "the key's earlier value could not be read; retry, or read it with at=" + revision;
                    return null;
                })
                .thenCompose(done -> respond(missing.getUntilRevision() + 1, true));
    }

    /**
     * Reads the key's value before the listed changes. If that state is gone, the oldest readable state is used,
     * provided that the key did not change in between.
     */
    private CompletableFuture<Void> readEarlier(HistoryCalls history, ChangesRequest missing, long revision) {
        PastScanRequest.Builder scan = PastScanRequest.newBuilder()
                .setSpan(missing.getSpan())
                .setRevision(revision)
                .setLimit(1);
        return history.read(HistoryRequest.newBuilder().setScan(scan).build()).thenCompose(reply -> {
            if (reply.getGap().hasAfter() && revision == newestRevision) {
                return readEarlier(history, missing, reply.getGap().getAfter().getRevision());
            }
            for (KeyState key : reply.getScan().getKeysList()) {
                KeyVersion version = key.getVersion();
                if (revision <= newestRevision
                        || (version.getRevision() > 0 && version.getRevision() <= missing.getUntilRevision())) {
                    earlier = PastChange.newBuilder()
                            .setRevision(revision)
                            .setValue(Json.beginningOf(version.getValue(), VALUE_BYTES_MAX))
                            .setValueBytes(version.getValue().size())
                            .setDeadlineMillis(version.getDeadlineMillis())
                            .setLease(version.getLease())
                            .build();
                }
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<Response> respond(long searchedFrom, boolean isCompacted) {
        return CompletableFuture.completedFuture(Response.json(HttpResponseStatus.OK, json -> {
            Json.writeBytes(json, "key", request.key());
            json.writeArrayPropertyStart("changes");
            for (PastChange change : changes) {
                write(json, change);
            }
            json.writeEndArray();
            if (earlier != null) {
                json.writeName("earlier");
                write(json, earlier);
            } else if (earlierError != null) {
                json.writeStringProperty("earlierError", earlierError);
            }
            json.writeNumberProperty("searchedFrom", searchedFrom);
            json.writeBooleanProperty("compacted", isCompacted);
            if (!isCompacted && searchedFrom > 1) {
                json.writeStringProperty("next", request.targetWith("before", Long.toString(searchedFrom)));
            }
        }));
    }

    private static void write(JsonGenerator json, PastChange change) {
        json.writeStartObject();
        json.writeNumberProperty("revision", change.getRevision());
        if (change.getTimeMillis() > 0) {
            json.writeStringProperty(
                    "time", Instant.ofEpochMilli(change.getTimeMillis()).toString());
        }
        if (!change.getUser().isEmpty()) {
            json.writeStringProperty("user", change.getUser());
        } else {
            writeIfTrue(json, "userUnknown", change.hasUser() && change.getKind() != PastChange.Kind.EXPIRED);
        }
        if (change.getKind() == PastChange.Kind.WRITTEN) {
            Json.writeBytes(json, "value", change.getValue());
            json.writeNumberProperty("valueBytes", change.getValueBytes());
            writeIfTrue(json, "truncated", change.getValue().size() < change.getValueBytes());
            writeIfTrue(json, "hasTtl", change.getDeadlineMillis() > 0);
            Json.writeLease(json, change.getLease());
        } else if (change.getKind() == PastChange.Kind.TTL_CHANGED) {
            json.writeBooleanProperty("ttlChanged", true);
            writeIfTrue(json, "hasTtl", change.getDeadlineMillis() > 0);
        } else {
            json.writeBooleanProperty("deleted", true);
            writeIfTrue(json, "expired", change.getKind() == PastChange.Kind.EXPIRED);
        }
        json.writeEndObject();
    }

    private static void writeIfTrue(JsonGenerator json, String name, boolean value) {
        if (value) {
            json.writeBooleanProperty(name, true);
        }
    }
}
