package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.raft.Entry;
import io.tenure.reference.Store;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.SessionTag;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads the committed log, in all storage formats, into the reference {@link Store}. It shares no code with the
 * product. The hidden keys of the etcd port become leases, the compaction mark and unfinished deletions there.
 */
public final class KeyModel {
    static final KeyVersion ABSENT = KeyVersion.getDefaultInstance();

    private final Set<ByteString> keys = new LinkedHashSet<>();
    private final Store store = new Store();
    private final Store hidden = new Store();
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
                PastChange.Builder change = PastChange.newBuilder()
                        .setKey(key)
                        .setRevision(index)
                        .setValue(after.getValue())
                        .setDeadlineMillis(after.getDeadlineMillis());
                if (words.element().equals("LEASE")) {
                    words.remove();
                    change.setLease(Long.parseUnsignedLong(words.remove(), 16));
                    change.setDeadlineMillis(-Long.parseLong(words.remove()));
                }
                boolean isOfClient = entry.session() == SessionTag.LEADER
                        ? entry.number() == SessionTag.REVOCATION_NUMBER
                        : entry.session() != Entry.NO_SESSION;
                change.setKind(
                        switch (verb) {
                            case "EXPIRE", "KEEP" -> PastChange.Kind.TTL_CHANGED;
                            case "DEL" ->
                                before.getDeadlineMillis() == 0 || isOfClient
                                        ? PastChange.Kind.DELETED
                                        : PastChange.Kind.EXPIRED;
                            default -> PastChange.Kind.WRITTEN;
                        });
                keys.add(key);
                storeOf(key, index).apply(change.build());
                if (storeOf(key, index) == hidden && change.getKind() != PastChange.Kind.TTL_CHANGED) {
                    addHidden(index, key, after);
                }
            }
        }
    }

    private Store storeOf(ByteString key, long index) {
        return hasVersionsAt(index) && HiddenKeys.contains(key) ? hidden : store;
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
            store.beginVersions(index, upgradeIndex);
            if (keys().stream().anyMatch(key -> HiddenKeys.contains(key) && store.find(key, index) != null)) {
                throw new Violation("FormatIsAgreed", "entry " + index + " hides a key of a client");
            }
        }
    }

    private void addHidden(long index, ByteString key, KeyVersion after) {
        if (key.equals(HiddenKeys.DELETION)) {
            addDeletion(index, after.getValue());
        } else if (key.equals(HiddenKeys.COMPACTED)) {
            store.compact(index, Long.parseLong(after.getValue().toStringUtf8()));
        } else {
            store.setLease(index, LeaseKeys.idOf(key), LeaseKeys.ttlMillisIn(after.getValue()) / 1000);
            if (after.getValue().equals(LeaseKeys.ENDED) || store.isPartlyDeleted(LeaseKeys.idOf(key), index)) {
                store.setLeftOfLease(index, LeaseKeys.idOf(key));
            }
        }
    }

    /** An unfinished deletion has four numbers, three lengths, and its first key, its next key and its end. */
    private void addDeletion(long index, ByteString record) {
        int startAt = 38;
        if (record.size() < startAt) {
            store.setPartlyDeleted(index, ByteString.EMPTY, ByteString.EMPTY);
            return;
        }
        int nextAt = startAt + record.asReadOnlyByteBuffer().slice().getChar(32);
        int endAt = nextAt + record.asReadOnlyByteBuffer().slice().getChar(34);
        ByteString start = record.substring(startAt, nextAt);
        ByteString next = record.substring(nextAt, endAt);
        store.setPartlyDeleted(index, start, next.equals(record.substring(endAt)) ? start : next);
    }

    /** Returns the model, which has all keys but the hidden ones. */
    public Store etcd() {
        return store;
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
        Kv kv = sixthIndex == 0 ? null : store.find(key, index);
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
        return keys;
    }

    public long upgradeIndex() {
        return upgradeIndex;
    }

    public KeyVersion at(ByteString key, long index) {
        KeyVersion version = storeOf(key, index).version(key, index);
        long revision = upgradeIndex == 0 || index < upgradeIndex ? 0 : Math.max(upgradeIndex, version.getRevision());
        return version.hasValue() ? version.toBuilder().setRevision(revision).build() : ABSENT;
    }

    /** Returns the index of the last entry up to {@code index} that touches the key. */
    long touchedAt(ByteString key, long index) {
        return Math.max(store.touchedAt(key, index), hidden.touchedAt(key, index));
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
