package io.tenure.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.entry.Change;
import io.tenure.entry.KeyValue;
import io.tenure.entry.Operation;
import io.tenure.handoff.Verdict;
import io.tenure.handoff.Version;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.store.DataMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One transaction, played on the {@link Tip} without changing it: what its client is told, and what the log is to say. */
public final class Trial {

    /** Of all values that are copied on the way, which holds up the core. */
    private static final long COPIED_BYTES_MAX = 64 << 20;

    /** A key that a step has changed. Of what it was before, the value is not kept: a thousand large ones may be deleted at once. */
    private static final class Draft {
        private final boolean wasPresent;
        private final long deadlineBefore;
        private byte[] after;

        private Draft(byte[] before) {
            wasPresent = before != null;
            deadlineBefore = deadline(before);
        }
    }

    private final TransactionRequest request;
    private final Tip tip;
    private final int valueBytesMax;
    private final long nowMillis;
    private final Map<ByteString, Draft> drafts = new LinkedHashMap<>();
    private final List<Change> changes = new ArrayList<>(1);
    private final Verdict verdict;
    private final boolean needsValues;
    private long restsOnIndex;
    private long copiedBytes;
    private long answerBytes;
    private long draftBytes;

    /** A condition and its step are mostly of one key. */
    private ByteString foundKey;

    private byte[] found;

    /** Judges a well-formed request by a tip that has caught up; its deadlines count from {@code nowMillis} of cluster time. */
    public Trial(TransactionRequest request, Tip tip, int valueBytesMax, long nowMillis) throws TooLargeException {
        this.nowMillis = nowMillis;
        this.request = request;
        this.tip = tip;
        this.valueBytesMax = valueBytesMax;
        needsValues = needsValues(request);
        verdict = judge();
    }

    public Verdict verdict() {
        return verdict;
    }

    /** What becomes of each key in the end; none if it does not hold. */
    public List<Change> changes() {
        return changes;
    }

    /** Whether it needs a line: for its changes, or so that no other copy of it can make any. */
    public boolean needsLine() {
        return !changes.isEmpty() || (request.getResent() && !onlyReads());
    }

    /** The newest line that the verdict depends on; 0 if all of them are applied. */
    public long restsOnIndex() {
        return restsOnIndex;
    }

    /** What the values and the first deadlines that it sets take of memory; 0 if it sets none. */
    public long addedBytes(DataMemory memory) {
        long bytes = deadlineBytes(memory);
        for (Change change : changes) {
            if (change.operation() == Operation.SET) {
                bytes += memory.addedBytes(
                        KeyValue.keyLength(change.keyValue()), KeyValue.valueLength(change.keyValue()));
            }
        }
        return bytes;
    }

    /** Whether its keys take more memory afterwards than before. */
    public boolean grows(DataMemory memory) {
        long bytes = deadlineBytes(memory);
        for (Map.Entry<ByteString, Draft> each : drafts.entrySet()) {
            Draft draft = each.getValue();
            int keyLength = each.getKey().size();
            bytes += draft.after == null ? 0 : memory.addedBytes(keyLength, KeyValue.valueLength(draft.after));
            bytes -= draft.wasPresent
                    ? memory.addedBytes(keyLength, tip.valueLength(each.getKey().toByteArray()))
                    : 0;
        }
        return bytes > 0;
    }

    private long deadlineBytes(DataMemory memory) {
        long bytes = 0;
        for (Draft draft : drafts.values()) {
            if (draft.deadlineBefore == 0 && deadline(draft.after) != 0) {
                bytes += memory.deadlineBytes(KeyValue.keyLength(draft.after));
            }
        }
        return bytes;
    }

    /** To set or delete a key, by presence or revision, its value need not be copied. */
    private static boolean needsValues(TransactionRequest request) {
        for (KeyStep step : request.getStepsList()) {
            boolean replaces = step.getKind() == StepKind.SET || step.getKind() == StepKind.DELETE;
            if (!replaces || step.getReturnPrevious() || comparesValue(step.getConditionsList())) {
                return true;
            }
        }
        return comparesValue(request.getConditionsList());
    }

    private static boolean comparesValue(List<KeyCondition> conditions) {
        for (KeyCondition condition : conditions) {
            if (condition.hasValue()) {
                return true;
            }
        }
        return false;
    }

    private boolean onlyReads() {
        return request.getStepsList().stream().allMatch(step -> step.getKind() == StepKind.GET);
    }

    private boolean isSettled() {
        return needsLine() || onlyReads();
    }

    private Verdict judge() throws TooLargeException {
        int failedAt = firstFailing(request.getConditionsList());
        if (failedAt >= 0) {
            return failed(failedAt, request.getConditions(failedAt).getKey());
        }
        List<Verdict.Step> steps = new ArrayList<>(request.getStepsCount());
        for (KeyStep step : request.getStepsList()) {
            Verdict.Step taken = take(step);
            if (taken == null) {
                return failed(request.getConditionsCount() + steps.size(), step.getKey());
            }
            steps.add(taken);
        }
        drafts.forEach(this::addChange);
        checkWritten();
        return new Verdict(true, !changes.isEmpty(), isSettled(), false, 0, null, steps, nowMillis);
    }

    private Verdict failed(int at, ByteString key) throws TooLargeException {
        byte[] present = tip.find(key.toByteArray(), true).keyValue();
        countCopy(present);
        return new Verdict(false, false, isSettled(), false, at, version(present), List.of(), nowMillis);
    }

    /** Its place; -1 if all hold. */
    private int firstFailing(List<KeyCondition> conditions) throws TooLargeException {
        for (int i = 0; i < conditions.size(); i++) {
            if (!holds(conditions.get(i), find(conditions.get(i).getKey()))) {
                return i;
            }
        }
        return -1;
    }

    private boolean holds(KeyCondition condition, byte[] keyValue) {
        return switch (condition.getTestCase()) {
            case PRESENT -> condition.getPresent() == (keyValue != null);
            case VALUE -> keyValue != null && condition.getValue().equals(value(keyValue));
            case REVISION -> revision(keyValue) == condition.getRevision();
            case REVISION_AT_MOST -> revision(keyValue) <= condition.getRevisionAtMost();
            case DEADLINE_MILLIS -> deadline(keyValue) == condition.getDeadlineMillis();
            case EXPIRES_WITHIN_MILLIS ->
                deadline(keyValue) != 0 && deadline(keyValue) - nowMillis < condition.getExpiresWithinMillis();
            case OUTLASTS_MILLIS ->
                deadline(keyValue) == 0 || deadline(keyValue) - nowMillis > condition.getOutlastsMillis();
            case REVISION_NOT -> revision(keyValue) != condition.getRevisionNot();
            case TEST_NOT_SET -> throw new IllegalArgumentException("a condition without a test");
        };
    }

    /** Null if the transaction fails by it. */
    private Verdict.Step take(KeyStep step) throws TooLargeException {
        boolean isSkipped = firstFailing(step.getConditionsList()) >= 0;
        byte[] before = find(step.getKey());
        Version previous = step.getReturnPrevious() ? version(before) : null;
        String sum = isSkipped ? "" : sum(step, before);
        answerBytes += (previous == null ? 0 : previous.bytes()) + (sum == null ? 0 : sum.length());
        if (answerBytes > Limits.ANSWER_BYTES_MAX) {
            throw new TooLargeException(Limits.ANSWER_TOO_LARGE);
        }
        if (isSkipped || sum == null) {
            return isSkipped || step.getSkipIfNoSum()
                    ? new Verdict.Step(true, false, revision(before), deadline(before), 0, "", previous)
                    : null;
        }
        byte[] after = after(step, before, sum);
        if (after != before) {
            draft(step.getKey(), before, after);
        }
        long number = switch (step.getKind()) {
            case ADD -> Long.parseLong(sum);
            case GET, APPEND -> value(after).size();
            default -> 0;
        };
        String decimal = step.getKind() == StepKind.ADD_DECIMAL ? sum : "";
        return new Verdict.Step(false, after != before, revision(after), deadline(after), number, decimal, previous);
    }

    private static String sum(KeyStep step, byte[] before) {
        return switch (step.getKind()) {
            case ADD -> Sums.whole(before, step.getAmount());
            case ADD_DECIMAL -> Sums.decimal(before, step.getValue());
            default -> "";
        };
    }

    /** The key after the step: null if it is absent, the same array if nothing changes. */
    private byte[] after(KeyStep step, byte[] before, String sum) throws TooLargeException {
        long deadline = nextDeadline(step, deadline(before));
        if (deadline < 0) {
            return null;
        }
        return switch (step.getKind()) {
            case GET -> before;
            case DELETE -> null;
            case SET -> made(step.getKey(), step.getValue(), deadline);
            case ADD, ADD_DECIMAL -> made(step.getKey(), ByteString.copyFromUtf8(sum), deadline(before));
            case APPEND -> made(step.getKey(), value(before).concat(step.getValue()), deadline(before));
            case EXPIRE -> deadline == deadline(before) ? before : Tip.withDeadline(before, deadline);
            case STEP_KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException("a step of no kind");
        };
    }

    /** 0 for none, -1 for one that does not lie ahead. */
    private long nextDeadline(KeyStep step, long present) throws TooLargeException {
        if (!step.hasMillisFromNow() && !(step.hasMillisLater() && present > 0)) {
            return 0;
        }
        long from = step.hasMillisFromNow() ? nowMillis : present;
        long millis = step.hasMillisFromNow() ? step.getMillisFromNow() : step.getMillisLater();
        if (millis > Long.MAX_VALUE - from) {
            throw new TooLargeException("a deadline beyond " + Long.MAX_VALUE + " ms");
        }
        boolean isNoSooner = step.hasMillisLater() && millis >= 0;
        return isNoSooner || from + millis > nowMillis ? from + millis : -1;
    }

    private byte[] made(ByteString key, ByteString value, long deadlineMillis) throws TooLargeException {
        if (value.size() > valueBytesMax) {
            throw new TooLargeException(
                    "the value would have " + value.size() + " bytes; at most " + valueBytesMax + " are allowed");
        }
        byte[] made = KeyValue.withRoom(key.size(), value.size());
        key.copyTo(made, KeyValue.keyStart());
        value.copyTo(made, KeyValue.valueStart(made));
        return KeyValue.stamp(made, Version.OWN_REVISION, deadlineMillis);
    }

    private void draft(ByteString key, byte[] before, byte[] after) throws TooLargeException {
        Draft draft = drafts.computeIfAbsent(key, unused -> new Draft(before));
        draftBytes += value(after).size() - value(draft.after).size();
        draft.after = after;
        if (draftBytes > Limits.VALUE_BYTES_MAX_HIGHEST + Limits.KEY_BYTES_MAX) {
            throw tooMuch("changes", Limits.VALUE_BYTES_MAX_HIGHEST);
        }
        countCopy(after);
    }

    private byte[] find(ByteString key) throws TooLargeException {
        Draft draft = drafts.get(key);
        if (draft != null) {
            return draft.after;
        }
        if (!key.equals(foundKey)) {
            Tip.Found atTip = tip.find(key.toByteArray(), needsValues);
            restsOnIndex = Math.max(restsOnIndex, atTip.index());
            foundKey = key;
            found = atTip.keyValue();
            countCopy(needsValues ? found : null);
        }
        return found;
    }

    private void countCopy(byte[] keyValue) throws TooLargeException {
        int bytes = keyValue == null ? 0 : keyValue.length;
        tip.onCopied(bytes);
        copiedBytes += bytes;
        if (copiedBytes > COPIED_BYTES_MAX) {
            throw tooMuch("touches", COPIED_BYTES_MAX);
        }
    }

    private void addChange(ByteString key, Draft draft) {
        if (revision(draft.after) == Version.OWN_REVISION) {
            changes.add(new Change(Operation.SET, draft.after));
        } else if (draft.after == null && draft.wasPresent) {
            changes.add(new Change(Operation.DEL, KeyValue.copyOf(key.toByteArray(), 0, key.size(), 0)));
        } else if (deadline(draft.after) != draft.deadlineBefore) {
            changes.add(new Change(Operation.EXPIRE, draft.after));
        }
    }

    private void checkWritten() throws TooLargeException {
        long bytes = 0;
        for (Change change : changes) {
            bytes += KeyValue.keyLength(change.keyValue())
                    + (change.operation().hasValue() ? KeyValue.valueLength(change.keyValue()) : 0);
        }
        if (bytes > valueBytesMax + Limits.KEY_BYTES_MAX) {
            throw tooMuch("writes", (long) valueBytesMax + Limits.KEY_BYTES_MAX);
        }
    }

    private static TooLargeException tooMuch(String does, long bytesMax) {
        return new TooLargeException(
                "the transaction " + does + " more than " + bytesMax + " bytes of keys and values; split it");
    }

    private static Version version(byte[] keyValue) {
        return keyValue == null
                ? Version.ABSENT
                : new Version(
                        ByteBuffer.wrap(keyValue, KeyValue.valueStart(keyValue), KeyValue.valueLength(keyValue)),
                        revision(keyValue),
                        deadline(keyValue));
    }

    private static ByteString value(byte[] keyValue) {
        return keyValue == null
                ? ByteString.EMPTY
                : UnsafeByteOperations.unsafeWrap(
                        keyValue, KeyValue.valueStart(keyValue), KeyValue.valueLength(keyValue));
    }

    private static long revision(byte[] keyValue) {
        return keyValue == null ? 0 : KeyValue.revision(keyValue);
    }

    private static long deadline(byte[] keyValue) {
        return keyValue == null ? 0 : KeyValue.deadlineMillis(keyValue);
    }
}
