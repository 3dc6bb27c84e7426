package io.tenure.api.http.route;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.client.logic.value.HistoryGaps;
import io.tenure.client.logic.value.PositionToken;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.When;
import io.tenure.protocol.proto.HistoryGap;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastScanReply;
import io.tenure.protocol.proto.PastScanRequest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Serves one {@code GET} of {@code /keys} or {@code /keys/KEY} that has the parameter {@code at}. Confined to the HTTP
 * thread.
 */
record PastKeys(Request request, HistoryCalls history) {
    private static final String REVISION_HEADER = "tenure-revision";

    /** A plus sign that is not percent-encoded, as in the zone +01:00, arrives as a space. */
    private static final Pattern LOST_PLUS = Pattern.compile("^([\\d-]{10}[Tt ][\\d:.,]{5,18} ?(?:UTC|GMT)?) (?=\\d)");

    static boolean isRequested(Request request) {
        return request.text("at").isPresent();
    }

    CompletableFuture<Response> get(ByteString key) {
        request.allow("raw", "at");
        boolean isRaw = request.flag("raw");
        Preconditions preconditions = new Preconditions(request);
        KeySpan.Builder span = KeySpan.newBuilder().setStart(key).setEnd(Spans.behind(key));
        return serve(
                PastScanRequest.newBuilder().setSpan(span).setLimit(1),
                page -> Keys.found(
                        preconditions,
                        key,
                        page.getKeysCount() == 0
                                ? KeyVersion.getDefaultInstance()
                                : page.getKeys(0).getVersion(),
                        isRaw));
    }

    CompletableFuture<Response> list() {
        if (request.text("delimiters").isPresent()) {
            throw HttpException.badRequest(
                    "delimiters cannot be combined with at, because past keys cannot be grouped");
        }
        request.allow("prefix", "start", "end", "limit", "reverse", "keysOnly", "valueBytesMax", "at");
        PastScanRequest.Builder scan = PastScanRequest.newBuilder()
                .setSpan(request.span())
                .setLimit(request.number("limit", 1, Limits.KEYS_A_REQUEST_MAX)
                        .orElse(KeyListing.LIMIT_DEFAULT)
                        .intValue())
                .setReverse(request.flag("reverse"))
                .setKeysOnly(request.flag("keysOnly"));
        return serve(scan, page -> listing(scan.build(), page));
    }

    /** Resolves the parameter {@code at}, sets that revision in {@code scan}, and runs the scan. */
    private CompletableFuture<Response> serve(
            PastScanRequest.Builder scan, Function<PastScanReply, Response> toResponse) {
        return revision(scan.getSpan())
                .thenCompose(revision -> firstKeys(scan.setRevision(revision)))
                .thenApply(page -> toResponse.apply(page).with(REVISION_HEADER, Long.toString(scan.getRevision())));
    }

    private CompletableFuture<Long> revision(KeySpan span) {
        When when;
        try {
            when = When.parse(
                    LOST_PLUS.matcher(request.text("at").orElseThrow()).replaceFirst("$1+"), Instant.now());
        } catch (IllegalArgumentException e) {
            throw HttpException.badRequest("at: " + e.getMessage());
        }
        if (when instanceof When.Time time) {
            return read(HistoryRequest.newBuilder()
                            .setTimeMillis(When.epochMillis(time.instant()))
                            .build())
                    .thenApply(reply -> reply.getMoment().getRevision());
        }
        return history.currentRevision(span).thenApply(current -> {
            long revision = when instanceof When.Revision given ? given.index() : current;
            if (revision > current) {
                throw HttpException.badRequest(HistoryGaps.explainFuture(revision, current));
            }
            return revision;
        });
    }

    /** Skips empty pages, which a client could take for the end. */
    private CompletableFuture<PastScanReply> firstKeys(PastScanRequest.Builder scan) {
        return read(HistoryRequest.newBuilder().setScan(scan).build())
                .thenApply(HistoryReply::getScan)
                .thenCompose(page -> page.getKeysCount() == 0 && page.hasRest()
                        ? firstKeys(scan.setSpan(page.getRest()))
                        : CompletableFuture.completedFuture(page));
    }

    private CompletableFuture<HistoryReply> read(HistoryRequest query) {
        return history.read(query).thenApply(reply -> {
            if (reply.hasGap()) {
                throw refusal(HistoryGaps.explain(query, reply.getGap()), reply.getGap());
            }
            return reply;
        });
    }

    private static HttpException refusal(String message, HistoryGap gap) {
        if (gap.getCause() == HistoryGap.Cause.NOT_REACHED) {
            return HttpException.badRequest(message);
        }
        return new HttpException(Response.json(HttpResponseStatus.GONE, json -> {
            json.writeStringProperty("error", message);
            if (gap.hasBefore()) {
                json.writeNumberProperty("earlierRevision", gap.getBefore().getRevision());
            }
            if (gap.hasAfter()) {
                json.writeNumberProperty("laterRevision", gap.getAfter().getRevision());
            }
        }));
    }

    private Response listing(PastScanRequest scan, PastScanReply page) {
        Optional<Long> valueBytesMax = KeyListing.valueBytesMaxOf(request);
        return Response.json(HttpResponseStatus.OK, json -> {
            json.writeArrayPropertyStart("keys");
            for (KeyState each : page.getKeysList()) {
                KeyListing.writeEntry(json, each, !scan.getKeysOnly(), valueBytesMax);
            }
            json.writeEndArray();
            json.writeNumberProperty("at", scan.getRevision());
            json.writeStringProperty("position", PositionToken.of(scan.getRevision(), history.foundingIdToIssue()));
            if (page.hasRest()) {
                ByteString bound = scan.getReverse()
                        ? page.getRest().getEnd()
                        : page.getRest().getStart();
                json.writeStringProperty(
                        "next",
                        request.targetWith(Map.of(
                                "at",
                                Long.toString(scan.getRevision()),
                                scan.getReverse() ? "end" : "start",
                                bound.toString(StandardCharsets.ISO_8859_1))));
            }
        });
    }
}
