package io.tenure.gateway;

import com.google.protobuf.ByteString;
import io.tenure.model.ByteStrings;
import io.tenure.protocol.Folders;
import io.tenure.protocol.Limits;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ChangesRequest;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.SetBatch;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.security.UserRules;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.entry.Operation;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Validates one request at a time. Each check returns what is wrong, as a sentence for the client, or null. Confined to
 * one thread.
 */
final class RequestValidator {
    /** A newer client may know more kinds of changes than this node. */
    private static final int OMITTED_KINDS_MAX = 32;

    private static final int MEMBERS_BYTES_MAX = 4096;

    /**
     * Text longer than this is validated in its backing array. For shorter text, exposing the array costs more than it
     * saves.
     */
    private static final int SHORT_TEXT_BYTES_MAX = 256;

    private final GatewayLimits limits;
    private final Write write = new Write();
    private byte[] keyRead;

    RequestValidator(GatewayLimits limits) {
        this.limits = limits;
    }

    /** Validates a request, apart from its SETs, which {@link #readWrite} validates one by one. */
    String read(ClientRequest request) {
        keyRead = null;
        return switch (request.getOperationCase()) {
            case SET_BATCH -> wrongWith(request.getSetBatch());
            case AWAIT_APPLIED ->
                request.getAwaitApplied().getIndex() < 1
                        ? "index " + request.getAwaitApplied().getIndex() + " is not a log index, which is at least 1"
                        : null;
            case GET -> validateGet(request.getGet());
            case TRANSACTION -> wrongWith(request.getTransaction());
            case PUBLISH -> wrongWith(request.getPublish());
            case GET_MANY -> wrongWith(request.getGetMany());
            case SCAN -> wrongWith(request.getScan());
            case HISTORY -> wrongWith(request.getHistory());
            case WATCH -> wrongWith(request.getWatch());
            case STATUS -> wrongWith(request.getStatus());
            case BACKUP -> request.getBackup().getOffset() < 0 ? "the offset of a backup is negative" : null;
            case MEMBERS ->
                Limits.tooLong("members request", request.getMembers().getSerializedSize(), MEMBERS_BYTES_MAX);
            case USERS -> UserRules.wrongWith(request.getUsers());
            case SET, OPEN_SESSION, TRANSFER, SCRIPT, CHECK -> null;
            case OPERATION_NOT_SET ->
                "a request needs an operation: set, get, transaction, get_many, scan, watch, history, open_session, transfer, status, backup, members, users, script, publish or check";
        };
    }

    private static String wrongWith(SetBatch batch) {
        int texts = batch.getKeysAndValuesCount();
        if (texts == 0 || texts % 2 != 0 || texts / 2 > Limits.BATCH_WRITES_MAX) {
            return "a batch of " + texts + " keys and values; it needs 1 to " + Limits.BATCH_WRITES_MAX
                    + " keys, each with a value";
        }
        if (batch.getCallersCount() != 0 && batch.getCallersCount() != texts / 2) {
            return "a batch of " + texts / 2 + " writes with " + batch.getCallersCount()
                    + " callers; it needs one caller for each write, or none";
        }
        int bytes = 0;
        for (int i = 0; i < texts; i++) {
            bytes += batch.getKeysAndValues(i).size();
        }
        return Limits.tooLong("batch", bytes, Limits.BATCH_WRITES_BYTES_MAX);
    }

    /** Validates the write at this position of a SET or a batch. */
    String readWrite(ClientRequest request, int position) {
        if (request.hasSet()) {
            SetRequest set = request.getSet();
            write.begin(Operation.SET, set.getSession(), set.getBirthIndex(), set.getNumber());
            return validateSet(set.getKey(), set.getValue());
        }
        SetBatch batch = request.getSetBatch();
        write.begin(Operation.SET, batch.getSession(), batch.getBirthIndex(), batch.getFirstNumber() + position);
        return validateSet(batch.getKeysAndValues(2 * position), batch.getKeysAndValues(2 * position + 1));
    }

    /** Validates a write that was parsed without protobuf. Its key and value are known to be UTF-8. */
    String readWrite(SetFrame frame, int position) {
        write.begin(Operation.SET, frame.session(), frame.birthIndex(), frame.number() + position);
        write.onlyAt(frame.revision());
        write.key().wrap(frame.bytes(), frame.keyStart(position), frame.keyLength(position));
        write.value().wrap(frame.bytes(), frame.valueStart(position), frame.valueLength(position));
        return wrongWithWrite();
    }

    /** The write of the last call of {@link #readWrite}. */
    Write write() {
        return write;
    }

    /** The key of the last validated request if it was a GET, otherwise null. */
    byte[] keyRead() {
        return keyRead;
    }

    private String validateSet(ByteString key, ByteString value) {
        wrap(write.key(), key);
        wrap(write.value(), value);
        String wrong = wrongWithWrite();
        wrong = wrong == null ? notText("key", key) : wrong;
        return wrong == null ? notText("value", value) : wrong;
    }

    private static void wrap(UnsafeBuffer buffer, ByteString text) {
        ByteStrings bytes = ByteStrings.in(text);
        buffer.wrap(bytes.array(), bytes.offset(), text.size());
    }

    private String validateGet(GetRequest get) {
        keyRead = ByteStrings.of(get.getKey());
        // Use the protocol's limit, so that a key stays readable after the configured limit is lowered.
        String wrong = Limits.tooLong("key", keyRead.length, Limits.KEY_BYTES_MAX);
        wrong = wrong == null && !get.getAnyBytes() ? notText("key", get.getKey()) : wrong;
        return wrong == null ? wrongWithMode(get) : wrong;
    }

    private String wrongWithWrite() {
        String wrong = Limits.tooLong("key", write.key().capacity(), limits.keyBytesMax());
        wrong = wrong == null ? Limits.tooLong("value", write.value().capacity(), limits.valueBytesMax()) : wrong;
        return wrong == null ? wrongWithRequestId(write.session(), write.birthIndex(), write.number()) : wrong;
    }

    private String wrongWith(TransactionRequest transaction) {
        String wrong = Transactions.wrongWith(transaction, limits.keyBytesMax(), limits.valueBytesMax());
        return wrong == null
                ? wrongWithRequestId(transaction.getSession(), transaction.getBirthIndex(), transaction.getNumber())
                : wrong;
    }

    private String wrongWith(PublishRequest publish) {
        String wrong = PublishUpload.wrongWith(publish);
        return wrong == null && publish.hasTransaction() ? wrongWith(publish.getTransaction()) : wrong;
    }

    private static String wrongWith(GetManyRequest get) {
        if (get.getKeysCount() > Limits.ATOMIC_KEYS_MAX) {
            return "a read of " + get.getKeysCount() + " keys; at most " + Limits.ATOMIC_KEYS_MAX + " are allowed";
        }
        String wrong = Limits.tooLong(
                "key",
                get.getKeysList().stream().mapToInt(ByteString::size).max().orElse(0),
                Limits.KEY_BYTES_MAX);
        return wrong == null
                ? wrongWithMode(GetRequest.newBuilder()
                        .setModeValue(get.getModeValue())
                        .setLeastIndex(get.getLeastIndex())
                        .setStalenessMillisMax(1)
                        .build())
                : wrong;
    }

    private static String wrongWith(ScanRequest scan) {
        if (Integer.compareUnsigned(scan.getLimit(), Limits.KEYS_A_REQUEST_MAX) > 0) {
            return "a page of " + Integer.toUnsignedString(scan.getLimit()) + " keys; at most "
                    + Limits.KEYS_A_REQUEST_MAX + " are allowed";
        }
        if (scan.getGrouping().getDelimiters().size() > Folders.DELIMITERS_MAX
                || scan.getGrouping().getPrefixLength() < 0) {
            return "a grouping may have up to " + Folders.DELIMITERS_MAX + " delimiters, and a prefix_length of up to "
                    + Integer.MAX_VALUE;
        }
        String wrong = wrongWith(scan.getSpan());
        return wrong == null
                ? wrongWithMode(GetRequest.newBuilder()
                        .setModeValue(scan.getModeValue())
                        .setLeastIndex(scan.getLeastIndex())
                        .setStalenessMillisMax(scan.getStalenessMillisMax())
                        .build())
                : wrong;
    }

    private static String wrongWith(WatchRequest watch) {
        if (watch.getAfterIndex() < 0 || watch.getAfterIndex() == Long.MAX_VALUE) {
            return "after_index " + watch.getAfterIndex() + " is not a valid log index";
        }
        if (watch.getUntilIndex() != 0 && watch.getUntilIndex() <= watch.getAfterIndex()) {
            return "until_index " + watch.getUntilIndex() + " is not above after_index " + watch.getAfterIndex();
        }
        if (watch.getWaitMillis() < 1 || watch.getWaitMillis() > Limits.WATCH_WAIT_MILLIS_MAX) {
            return "wait_millis " + Integer.toUnsignedString(watch.getWaitMillis()) + " is not in 1.."
                    + Limits.WATCH_WAIT_MILLIS_MAX;
        }
        return wrongWith(watch.getSpan());
    }

    private static String wrongWith(HistoryRequest history) {
        PastScanRequest scan = history.getScan();
        return switch (history.getQueryCase()) {
            case TIME_MILLIS ->
                history.getTimeMillis() < 0 ? "time_millis " + history.getTimeMillis() + " is before 1970" : null;
            case SCAN -> wrongWithPastPage(scan.getRevision(), scan.getLimit(), scan.getSpan());
            case CHANGES -> wrongWith(history.getChanges());
            case ORIGINS ->
                history.getOrigins().getSessionsCount() > Limits.ORIGIN_SESSIONS_MAX
                        ? "a history request may name at most " + Limits.ORIGIN_SESSIONS_MAX + " sessions"
                        : wrongWith(history.getOrigins().getChanges());
            case PURGE_REVISION ->
                history.getPurgeRevision() < 1
                        ? "purge_revision " + history.getPurgeRevision() + " is not a revision, which is at least 1"
                        : null;
            case QUERY_NOT_SET ->
                "a history request needs a query: time_millis, scan, changes, origins or purge_revision";
        };
    }

    private static String wrongWith(ChangesRequest changes) {
        if (changes.getUntilRevision() < changes.getAfterRevision()) {
            return "until_revision " + changes.getUntilRevision() + " is below after_revision "
                    + changes.getAfterRevision();
        }
        if (Integer.compareUnsigned(changes.getSkip(), Limits.ATOMIC_KEYS_MAX) > 0) {
            return "skip " + Integer.toUnsignedString(changes.getSkip()) + " is not in 0.." + Limits.ATOMIC_KEYS_MAX;
        }
        if (changes.getOmittedKindsCount() > OMITTED_KINDS_MAX) {
            return "omitted_kinds has " + changes.getOmittedKindsCount() + " elements; the limit is "
                    + OMITTED_KINDS_MAX;
        }
        return wrongWithPastPage(changes.getAfterRevision(), changes.getLimit(), changes.getSpan());
    }

    private static String wrongWith(KeySpan span) {
        return Limits.tooLong(
                "bound", Math.max(span.getStart().size(), span.getEnd().size()), Limits.BOUND_BYTES_MAX);
    }

    private static String wrongWithPastPage(long revision, int limit, KeySpan span) {
        if (limit < 1 || limit > Limits.KEYS_A_REQUEST_MAX) {
            return "limit " + Integer.toUnsignedString(limit) + " is not in 1.." + Limits.KEYS_A_REQUEST_MAX;
        }
        return revision < 0 ? "revision " + revision + " is negative" : wrongWith(span);
    }

    private static String wrongWithRequestId(long session, long birthIndex, long number) {
        if (session == 0) {
            return "a write needs a session; open one first";
        }
        if (number < 1) {
            return "number " + Long.toUnsignedString(number) + " is not in 1.." + Long.MAX_VALUE;
        }
        return birthIndex < 0 ? "birth_index " + birthIndex + " is negative" : null;
    }

    /**
     * Whether the bytes are well-formed UTF-8. For text that is not ASCII, this is faster than
     * {@link ByteString#isValidUtf8}.
     */
    static boolean isText(ByteString string) {
        if (string.size() <= SHORT_TEXT_BYTES_MAX) {
            return string.isValidUtf8();
        }
        ByteStrings bytes = ByteStrings.in(string);
        return LineFormat.isText(bytes.array(), bytes.offset(), bytes.end());
    }

    private static String notText(String what, ByteString text) {
        return isText(text) ? null : "the " + what + " is not valid UTF-8";
    }

    private static String wrongWithMode(GetRequest get) {
        if (get.getLeastIndex() < 0) {
            return "least_index " + get.getLeastIndex() + " is negative";
        }
        return switch (get.getMode()) {
            case UNRECOGNIZED ->
                "read mode " + get.getModeValue()
                        + " is not known; LEASE is 0, QUORUM is 1, FOLLOWER is 2, SESSION is 3, BOUNDED is 4";
            case BOUNDED ->
                get.getStalenessMillisMax() < 1
                        ? "staleness_millis_max " + get.getStalenessMillisMax() + " is below 1"
                        : null;
            default -> null;
        };
    }

    private static String wrongWith(StatusRequest status) {
        return status.getRoundTripsCount() > Limits.ROUND_TRIPS_MAX
                ? status.getRoundTripsCount() + " round trips; at most " + Limits.ROUND_TRIPS_MAX + " are allowed"
                : null;
    }

    /** Whether only the leader serves reads of this mode. */
    static boolean needsLeader(ReadMode mode) {
        return mode == ReadMode.LEASE || mode == ReadMode.QUORUM;
    }
}
