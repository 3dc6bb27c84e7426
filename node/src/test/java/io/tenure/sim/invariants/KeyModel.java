package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.model.EtcdModel;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Entry;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.SessionTag;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A reference model of the store. It derives each key's version at each index from the committed log, and evaluates
 * transactions. It shares no code with the product. A kept key has its negative TTL as its deadline, and an attached
 * key that of its lease.
 */
public final class KeyModel {
    static final KeyVersion ABSENT = KeyVersion.getDefaultInstance();
    private static final long SOME_TIME = Long.MAX_VALUE;

    /** The reply to a transaction, and the resulting versions of the keys that it touches. */
    record Evaluation(TransactionReply reply, Map<ByteString, KeyVersion> after) {}

    private final Map<ByteString, TreeMap<Long, KeyVersion>> versions = new LinkedHashMap<>();
    private final TreeMap<Long, List<KeyState>> changes = new TreeMap<>();
    private final EtcdModel etcd = new EtcdModel();
    private int format = 1;
    private long upgradeIndex;
    private long sixthIndex;

    /** Applies the next committed entry. */
    void add(long index, Entry entry) {
        Deque<String> words = wordsOf(entry);
        while (words.size() > 1) {
            String verb = words.remove();
            if (verb.equals("FORMAT")) {
                upgrade(Integer.parseInt(words.remove()), index);
            } else if (verb.equals("MEMBERS") || verb.equals("USER")) {
                return;
            } else if (!verb.equals("TXN") && !verb.equals("NO-OP")) {
                ByteString key = unescape(words.remove());
                KeyVersion before = at(key, index);
                KeyVersion after = after(verb, words, before, index);
                long lease = 0;
                if (words.element().equals("LEASE")) {
                    words.remove();
                    lease = Long.parseUnsignedLong(words.remove(), 16);
                    after = after.toBuilder()
                            .setDeadlineMillis(-Long.parseLong(words.remove()))
                            .setLease(lease)
                            .build();
                }
                versions.computeIfAbsent(key, _ -> new TreeMap<>()).put(index, after);
                if (!verb.equals("EXPIRE") && !verb.equals("KEEP")) {
                    addForEtcd(index, key, after, lease);
                    boolean isOfClient = entry.session() != SessionTag.LEADER && entry.session() != Entry.NO_SESSION;
                    changes.computeIfAbsent(index, _ -> new ArrayList<>())
                            .add(KeyState.newBuilder()
                                    .setKey(key)
                                    .setVersion(after.toBuilder()
                                            .setRevision(index)
                                            .clearDeadlineMillis()
                                            .clearLease())
                                    .setExpired(verb.equals("DEL") && before.getDeadlineMillis() != 0 && !isOfClient)
                                    .build());
                }
            }
        }
    }

    /** Applies a birth entry. */
    void beginInSixthFormat() {
        format = 6;
        upgradeIndex = 1;
        sixthIndex = 1;
    }

    private void upgrade(int next, long index) {
        if (next != ++format) {
            throw new Violation(
                    "FormatIsAgreed", "entry " + index + " upgrades format " + (format - 1) + " to " + next);
        }
        if (next == 2) {
            upgradeIndex = index;
        } else if (next == 6) {
            sixthIndex = index;
            etcd.beginVersions(index, upgradeIndex);
            if (keys().stream()
                    .anyMatch(key -> HiddenKeys.contains(key) && at(key, index).hasValue())) {
                throw new Violation("FormatIsAgreed", "entry " + index + " hides a key of a client");
            }
        }
    }

    private void addForEtcd(long index, ByteString key, KeyVersion after, long lease) {
        if (sixthIndex > 0 && key.equals(HiddenKeys.DELETION)) {
            addDeletion(index, after.getValue());
            return;
        }
        if (sixthIndex > 0 && key.equals(HiddenKeys.COMPACTED)) {
            etcd.compact(index, Long.parseLong(after.getValue().toStringUtf8()));
        } else if (sixthIndex > 0 && HiddenKeys.contains(key)) {
            etcd.setLease(index, LeaseKeys.idOf(key), LeaseKeys.ttlMillisIn(after.getValue()) / 1000);
            if (after.getValue().equals(LeaseKeys.ENDED) || etcd.isPartlyDeleted(LeaseKeys.idOf(key), index)) {
                etcd.setLeftOfLease(index, LeaseKeys.idOf(key));
            }
        } else if (after.hasValue()) {
            etcd.put(index, key, after.getValue(), lease);
        } else {
            etcd.delete(index, key);
        }
    }

    /** An unfinished deletion has four numbers, three lengths, and its first key, its next key and its end. */
    private void addDeletion(long index, ByteString record) {
        int startAt = 38;
        if (record.size() < startAt) {
            etcd.setPartlyDeleted(index, ByteString.EMPTY, ByteString.EMPTY);
            return;
        }
        int nextAt = startAt + record.asReadOnlyByteBuffer().slice().getChar(32);
        int endAt = nextAt + record.asReadOnlyByteBuffer().slice().getChar(34);
        ByteString start = record.substring(startAt, nextAt);
        ByteString next = record.substring(nextAt, endAt);
        etcd.setPartlyDeleted(index, start, next.equals(record.substring(endAt)) ? start : next);
    }

    /** Returns the same history as etcd's clients see it. */
    public EtcdModel etcd() {
        return etcd;
    }

    /** Returns the index of the birth entry or the upgrade to format 6, or 0. */
    public long sixthIndex() {
        return sixthIndex;
    }

    boolean hasVersionsAt(long index) {
        return sixthIndex > 0 && index >= sixthIndex;
    }

    /** Returns the lease to which a key is attached, or 0. */
    long leaseOf(ByteString key, long index) {
        Kv kv = sixthIndex == 0 ? null : etcd.find(key, index);
        return kv == null ? 0 : kv.getLease();
    }

    private static KeyVersion after(String verb, Deque<String> words, KeyVersion before, long index) {
        if (verb.equals("DEL")) {
            return ABSENT;
        }
        if (verb.equals("EXPIRE") || verb.equals("KEEP")) {
            return before.toBuilder()
                    .setDeadlineMillis((verb.equals("KEEP") ? -1 : 1) * Long.parseLong(words.remove()))
                    .build();
        }
        String field = words.remove();
        ByteString value = field.startsWith("\\b")
                ? ByteString.copyFrom(Base64.getDecoder().decode(field.substring(2)))
                : unescape(field);
        long deadline = 0;
        if (words.element().equals("UNTIL")) {
            words.remove();
            deadline = Long.parseLong(words.remove());
        }
        return version(value, index, deadline);
    }

    /** Returns the keys that an entry changes. */
    static Set<ByteString> keysOf(Entry entry) {
        KeyModel alone = new KeyModel();
        if (Format.isUpgrade(entry)) {
            return alone.keys();
        }
        alone.add(1, entry);
        return alone.keys();
    }

    /** Returns all keys that were ever written. */
    public Set<ByteString> keys() {
        return versions.keySet();
    }

    public long upgradeIndex() {
        return upgradeIndex;
    }

    public KeyVersion at(ByteString key, long index) {
        Map.Entry<Long, KeyVersion> newest =
                versions.containsKey(key) ? versions.get(key).floorEntry(index) : null;
        if (newest == null || !newest.getValue().hasValue()) {
            return ABSENT;
        }
        long revision = upgradeIndex == 0 || index < upgradeIndex
                ? 0
                : Math.max(upgradeIndex, newest.getValue().getRevision());
        return newest.getValue().toBuilder().setRevision(revision).build();
    }

    /** Returns the index of the last entry up to {@code index} that touches the key. */
    long touchedAt(ByteString key, long index) {
        return versions.get(key).floorKey(index);
    }

    /** Returns the keys of a range that existed at {@code index}, in order. */
    List<KeyState> scan(KeySpan span, long index) {
        return keys().stream()
                .filter(key -> contains(span, key) && at(key, index).hasValue())
                .sorted(ByteString.unsignedLexicographicalComparator())
                .map(key -> state(key, asScanned(at(key, index))))
                .toList();
    }

    static KeyVersion asScanned(KeyVersion version) {
        return version.getDeadlineMillis() < 0
                ? version.toBuilder().setKept(true).setDeadlineMillis(SOME_TIME).build()
                : version;
    }

    /** The expiry time that a scan gives a kept key depends on the node's cluster time, so this only requires one. */
    static List<KeyState> comparable(List<KeyState> scanned) {
        return scanned.stream()
                .map(each -> each.toBuilder()
                        .setVersion(comparable(each.getVersion()))
                        .build())
                .toList();
    }

    static KeyVersion comparable(KeyVersion read) {
        return read.getKept() && read.getDeadlineMillis() >= Limits.KEPT_MILLIS_MIN
                ? read.toBuilder().setDeadlineMillis(SOME_TIME).build()
                : read;
    }

    /** Returns the changes in a key range after {@code afterIndex} and up to {@code index}. */
    List<KeyState> changes(KeySpan span, long afterIndex, long index) {
        return changes.subMap(afterIndex, false, index, true).values().stream()
                .flatMap(List::stream)
                .filter(change -> contains(span, change.getKey()))
                .toList();
    }

    private static boolean contains(KeySpan span, ByteString key) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return !HiddenKeys.contains(key)
                && order.compare(span.getStart(), key) <= 0
                && (!span.hasEnd() || order.compare(key, span.getEnd()) < 0);
    }

    private static KeyState state(ByteString key, KeyVersion version) {
        return KeyState.newBuilder().setKey(key).setVersion(version).build();
    }

    /** Returns a key as a transaction sees it. {@code leaseEnds} has the expiry time of each attached key's lease. */
    KeyVersion seen(ByteString key, long index, Map<ByteString, Long> leaseEnds) {
        return leaseEnds.containsKey(key)
                ? at(key, index).toBuilder()
                        .setDeadlineMillis(leaseEnds.get(key))
                        .build()
                : at(key, index);
    }

    /** Evaluates a transaction on the state at {@code index}. The keys that it sets get {@code revision}. */
    Evaluation evaluate(
            TransactionRequest request, long index, long revision, long nowMillis, Map<ByteString, Long> leaseEnds) {
        Function<ByteString, KeyVersion> stored = key -> seen(key, index, leaseEnds);
        Map<ByteString, KeyVersion> after = new HashMap<>();
        Set<ByteString> written = new HashSet<>();
        Predicate<KeyCondition> holds = condition -> {
            KeyVersion key = after.getOrDefault(condition.getKey(), stored.apply(condition.getKey()));
            return holds(condition, key, written.contains(condition.getKey()), nowMillis)
                    || isOfScan(condition, key, -at(condition.getKey(), index).getDeadlineMillis(), nowMillis);
        };
        for (int i = 0; i < request.getConditionsCount(); i++) {
            if (!holds.test(request.getConditions(i))) {
                return failed(i, stored.apply(request.getConditions(i).getKey()));
            }
        }
        TransactionReply.Builder reply = TransactionReply.newBuilder().setHeld(true);
        for (KeyStep step : request.getStepsList()) {
            KeyVersion before = after.getOrDefault(step.getKey(), stored.apply(step.getKey()));
            KeyVersion next = null;
            if (step.getConditionsList().stream().allMatch(holds)) {
                next = take(step, before, revision, nowMillis);
                if (next == null && !step.getSkipIfNoSum()) {
                    return failed(request.getConditionsCount() + reply.getStepsCount(), stored.apply(step.getKey()));
                }
            }
            // A change of only the TTL is a write too, if it detaches the key.
            boolean sets = next != null
                    && next.hasValue()
                    && step.getKind() != StepKind.GET
                    && (step.getKind() != StepKind.EXPIRE || next.getLease() != before.getLease());
            if (sets) {
                next = next.toBuilder().setRevision(revision).build();
                written.add(step.getKey());
            }
            reply.addSteps(replyTo(step, before, next, sets));
            after.put(step.getKey(), next == null ? before : next);
        }
        after.replaceAll((key, version) -> version.getLease() == 0
                ? version
                : version.toBuilder()
                        .setDeadlineMillis(at(key, index).getDeadlineMillis())
                        .build());
        boolean changed =
                after.entrySet().stream().anyMatch(each -> !each.getValue().equals(at(each.getKey(), index)));
        return new Evaluation(reply.setChanged(changed).build(), after);
    }

    private static Evaluation failed(int position, KeyVersion key) {
        return new Evaluation(
                TransactionReply.newBuilder()
                        .setFailedAt(position)
                        .setFailedKey(key)
                        .build(),
                Map.of());
    }

    /** A scan reports an attached key with its lease's whole TTL, and that time matches until the next renewal. */
    private static boolean isOfScan(KeyCondition condition, KeyVersion key, long ttlMillis, long nowMillis) {
        return condition.hasDeadlineMillis()
                && key.getLease() != 0
                && condition.getDeadlineMillis() > key.getDeadlineMillis()
                && condition.getDeadlineMillis() <= nowMillis + ttlMillis;
    }

    private static boolean holds(KeyCondition condition, KeyVersion key, boolean isJustWritten, long nowMillis) {
        long revision = isJustWritten && key.hasValue() ? Long.MAX_VALUE : key.getRevision();
        long endMillis = key.getDeadlineMillis() == 0 ? Long.MAX_VALUE : key.getDeadlineMillis();
        return switch (condition.getTestCase()) {
            case PRESENT -> key.hasValue() == condition.getPresent();
            case VALUE -> key.hasValue() && key.getValue().equals(condition.getValue());
            case REVISION -> revision == condition.getRevision();
            case REVISION_AT_MOST -> revision <= condition.getRevisionAtMost();
            case REVISION_NOT -> revision != condition.getRevisionNot();
            case EXPIRES_WITHIN_MILLIS -> endMillis < nowMillis + condition.getExpiresWithinMillis();
            case OUTLASTS_MILLIS -> endMillis > nowMillis + condition.getOutlastsMillis();
            default -> key.getDeadlineMillis() == condition.getDeadlineMillis();
        };
    }

    /** Returns the key's version after the step, or null if an addition fails. */
    private static KeyVersion take(KeyStep step, KeyVersion before, long revision, long nowMillis) {
        long kept = before.getDeadlineMillis();
        boolean hasDeadline = step.hasMillisFromNow() || (step.hasMillisLater() && kept > 0);
        long deadline = !hasDeadline
                ? 0
                : step.hasMillisFromNow() ? nowMillis + step.getMillisFromNow() : kept + step.getMillisLater();
        if (hasDeadline && deadline <= nowMillis && (step.hasMillisFromNow() || step.getMillisLater() < 0)) {
            return ABSENT;
        }
        boolean statesLifetime = (step.getKind() == StepKind.SET || step.getKind() == StepKind.EXPIRE)
                && !(step.hasMillisLater() && step.getMillisLater() == 0);
        KeyVersion next = switch (step.getKind()) {
            case GET -> before;
            case DELETE -> ABSENT;
            case SET -> version(step.getValue(), revision, deadline);
            case APPEND -> version(before.getValue().concat(step.getValue()), revision, kept);
            case EXPIRE ->
                before.hasValue()
                        ? before.toBuilder().setDeadlineMillis(deadline).build()
                        : ABSENT;
            default -> {
                String sum = sum(step, before.hasValue() ? before.getValue().toStringUtf8() : "0");
                yield sum == null ? null : version(ByteString.copyFromUtf8(sum), revision, kept);
            }
        };
        return next == null || !next.hasValue()
                ? next
                : next.toBuilder()
                        .setLease(statesLifetime ? 0 : before.getLease())
                        .build();
    }

    private static String sum(KeyStep step, String before) {
        if (step.getKind() == StepKind.ADD_DECIMAL) {
            return before.matches("-?\\d+(\\.\\d+)?")
                    ? new BigDecimal(before)
                            .add(new BigDecimal(step.getValue().toStringUtf8()))
                            .setScale(17, RoundingMode.HALF_EVEN)
                            .stripTrailingZeros()
                            .toPlainString()
                    : null;
        }
        if (!before.matches("0|-?[1-9]\\d*") || new BigInteger(before).bitLength() >= Long.SIZE) {
            return null;
        }
        BigInteger sum = new BigInteger(before).add(BigInteger.valueOf(step.getAmount()));
        return sum.bitLength() < Long.SIZE ? sum.toString() : null;
    }

    private static StepReply replyTo(KeyStep step, KeyVersion before, KeyVersion next, boolean sets) {
        KeyVersion after = next == null ? before : next;
        StepReply.Builder reply = StepReply.newBuilder()
                .setSkipped(next == null)
                .setChanged(sets || !after.equals(before))
                .setRevision(after.getRevision())
                .setDeadlineMillis(after.getDeadlineMillis())
                .setLease(after.getLease());
        if (step.getReturnPrevious()) {
            reply.setPrevious(before);
        }
        switch (next == null ? StepKind.STEP_KIND_UNSPECIFIED : step.getKind()) {
            case ADD -> reply.setNumber(Long.parseLong(after.getValue().toStringUtf8()));
            case ADD_DECIMAL -> reply.setDecimalBytes(after.getValue());
            case GET, APPEND -> reply.setNumber(after.getValue().size());
            default -> {}
        }
        return reply.build();
    }

    public static KeyVersion version(ByteString value, long revision, long deadline) {
        return KeyVersion.newBuilder()
                .setValue(value)
                .setRevision(revision)
                .setDeadlineMillis(deadline)
                .build();
    }

    private static Deque<String> wordsOf(Entry entry) {
        return new ArrayDeque<>(
                List.of(new String(entry.bytes(), entry.offset(), entry.length() - 1, StandardCharsets.ISO_8859_1)
                        .split(" ", -1)));
    }

    private static ByteString unescape(String word) {
        if (word.startsWith("\\b")) {
            return ByteString.copyFrom(Base64.getDecoder().decode(word.substring(2)));
        }
        StringBuilder bytes = new StringBuilder();
        int at = 0;
        for (int escape = word.indexOf('\\'); escape >= 0; escape = word.indexOf('\\', at)) {
            char letter = word.charAt(escape + 1);
            bytes.append(word, at, escape);
            at = escape + (letter == 'x' ? 4 : letter == 'u' ? 6 : 2);
            if (at > escape + 2) {
                String one = Character.toString(Integer.parseInt(word.substring(escape + 2, at), 16));
                bytes.append(letter == 'x' ? one : ByteString.copyFromUtf8(one).toString(StandardCharsets.ISO_8859_1));
            } else if (letter != 'e') {
                bytes.append("\\ \t\n\r".charAt("\\stnr".indexOf(letter)));
            }
        }
        return ByteString.copyFrom(bytes + word.substring(at), StandardCharsets.ISO_8859_1);
    }
}
