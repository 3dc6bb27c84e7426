package io.tenure.transport.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SetBatch;
import io.tenure.security.Caller;
import io.tenure.security.ForwardedCallers;
import io.tenure.security.Identity;
import io.tenure.transport.ConnectionMeter;
import java.util.stream.Stream;

/** Describes the requests of the client port for {@code kv clients}. */
final class RequestSamples {
    private RequestSamples() {}

    /** A request counts for its sender, unless that is a node which names another caller. */
    static void count(ConnectionMeter meter, Caller sender, Object message) {
        meter.countFor(sender);
        if (message instanceof SetFrame set) {
            if (meter.onRequests(set.count())) {
                meter.sample("SET", UnsafeByteOperations.unsafeWrap(set.bytes(), set.keyStart(0), set.keyLength(0)));
            }
            return;
        }
        ClientRequest request = (ClientRequest) message;
        SetBatch batch = request.getSetBatch();
        if (sender.identity().kind() == Identity.Kind.NODE && (request.hasCaller() || batch.getCallersCount() > 0)) {
            meter.relayFor(ForwardedCallers.decode(request.hasCaller() ? request.getCaller() : batch.getCallers(0)));
        }
        if (meter.onRequests(Math.max(1, batch.getKeysAndValuesCount() / 2))) {
            meter.sample(
                    request.hasSetBatch() ? "SET" : request.getOperationCase().name(), keyOf(request));
        }
    }

    /** Returns the first key or the start of the range, or null. */
    private static ByteString keyOf(ClientRequest request) {
        HistoryRequest history = request.getHistory();
        return switch (request.getOperationCase()) {
            case SET -> request.getSet().getKey();
            case GET -> request.getGet().getKey();
            case SET_BATCH -> first(request.getSetBatch().getKeysAndValuesList().stream());
            case GET_MANY -> first(request.getGetMany().getKeysList().stream());
            case TRANSACTION ->
                first(request.getTransaction().getStepsList().stream().map(KeyStep::getKey));
            case SCAN -> prefixOf(request.getScan().getSpan());
            case WATCH -> request.getWatch().getSpan().getStart();
            case HISTORY ->
                (history.hasScan()
                                ? history.getScan().getSpan()
                                : history.getChanges().getSpan())
                        .getStart();
            default -> null;
        };
    }

    /** Returns the prefix that a scan is listing page by page, or else the start of its range. */
    private static ByteString prefixOf(KeySpan span) {
        ByteString prefix = span.getStart()
                .substring(0, Math.min(span.getStart().size(), span.getEnd().size()));
        return Spans.ofPrefix(prefix).getEnd().equals(span.getEnd()) ? prefix : span.getStart();
    }

    private static ByteString first(Stream<ByteString> keys) {
        return keys.findFirst().orElse(null);
    }

    /** A redirect is no refusal, because that is how clients find the leader. */
    static boolean isRefusal(Outcome outcome) {
        return outcome == Outcome.BUSY
                || outcome == Outcome.DENIED
                || outcome == Outcome.INVALID
                || outcome == Outcome.DISK_FULL;
    }
}
