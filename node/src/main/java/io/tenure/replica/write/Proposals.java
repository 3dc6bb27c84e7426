package io.tenure.replica.write;

import io.tenure.gateway.Write;
import io.tenure.kv.store.EndedLease;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryRange;
import io.tenure.raft.Input;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.Outcome;
import io.tenure.raft.RaftView;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.SessionTag;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;

/**
 * Collects encoded writes to propose as one batch, and checks that the members have capacity for more. Until they are
 * proposed, the session table and the pending state do not see them, and the core may still refuse them. Confined to
 * the Raft agent's thread.
 */
final class Proposals {
    /**
     * A batch is proposed once it has this size, which limits the wasted encoding if the core refuses it. With one more
     * entry, its array still needs no region of the heap to itself, which no budget would count.
     */
    private static final int ENCODED_BYTES_MAX = 768 << 10;

    /** The memory limit divided by this is the extra memory allowed for writes in flight that do not grow the data. */
    private static final int SPARE_SHARE = 8;

    /** Limits {@link #keyHashes}, because a hash set that has grown once is slow to clear from then on. */
    private static final int KEYS_MAX = 256;

    private final RaftView raft;
    private final StateMachine store;
    private final SessionTable sessions;
    private final WriteHasher hasher = new WriteHasher();
    private final Consumer<Input> step;
    private final PendingRequests pending;
    private final TurnBudget budget;
    private final ProvisionalResponses provisional;
    private final LineEncoder encoder = new LineEncoder();
    private final LongArrayList tickets = new LongArrayList();

    /** The hash of the request behind each of {@link #tickets}. */
    private final IntArrayList hashes = new IntArrayList();

    /** The highest request number of each session in the batch. Numbers start at 1. */
    private final Long2LongHashMap highestNumbers = new Long2LongHashMap(0);

    /** Scrambles the keys of {@link #highestNumbers}, so that a client cannot choose session IDs that collide. */
    private final long sessionMask = ThreadLocalRandom.current().nextLong();

    private final LongHashSet keyHashes = new LongHashSet();

    /** Whether the batch changes keys that are not in {@link #keyHashes}. The keys of plain SETs are never tracked. */
    private boolean hasOtherKeys;

    private boolean changesLease;

    /** How much the data may still grow, after subtracting the writes in this batch. */
    private long leftBytes;

    private boolean takesOnlyDeletions;

    /** A large write that is being encoded, over several turns if need be; null if there is none. */
    private LargeWrite large;

    private record LargeWrite(long ticket, int hash, long term, List<Change> changes, LineEncoder.OpenLine line) {}

    Proposals(ReplicaState state, Consumer<Input> step, PendingRequests pending, TurnBudget budget) {
        store = state.store();
        sessions = state.sessions();
        this.pending = pending;
        this.budget = budget;
        raft = state.raft();
        this.step = step;
        provisional = new ProvisionalResponses(raft, step, pending);
    }

    /**
     * Whether a large write is only partly encoded. Other writes must wait, because they would be evaluated without its
     * effects.
     */
    boolean isEncoding() {
        return large != null;
    }

    /** Continues to encode a large write until the turn's budget is spent, and proposes it once it is complete. */
    void continueEncoding() {
        LargeWrite write = large;
        if (write == null) {
            return;
        }
        if (raft.currentTerm() != write.term()) {
            // Drop the write: it was evaluated against the log of an earlier term, which may have changed.
            large = null;
            encoder.begin();
            pending.refuse(write.ticket(), Outcome.NOT_LEADER);
        } else if (budget.finish(() -> write.line().appendSome(TurnBudget.STEP_BYTES))) {
            large = null;
            tickets.addLong(write.ticket());
            hashes.addInt(write.hash());
            budget.spend(encoder.bytes());
            proposeLarge(write.changes());
        }
    }

    private void proposeLarge(List<Change> changes) {
        long index = raft.log().lastIndex() + 1;
        EntryRange encoded = encoder.finish().range(0);
        propose(encoded);
        if (raft.log().lastIndex() >= index && changes.size() == 1) {
            store.proposed().offer(index, encoded.entry(0), changes.get(0));
        }
    }

    private void addLarge(long ticket, int hash, List<Change> changes, long sessionTag, long number) {
        propose();
        long term = raft.currentTerm();
        large = new LargeWrite(ticket, hash, term, changes, encoder.beginLine(changes, sessionTag, number, term));
        continueEncoding();
    }

    /** Passes the encoded batch to the core. */
    void propose() {
        if (encoder.count() > 0) {
            propose(encoder.finish().range(0));
        }
    }

    private void propose(EntryRange encoded) {
        long firstIndex = raft.log().lastIndex() + 1;
        step.accept(new Input.Propose(tickets.toLongArray(), encoded));
        provisional.onProposed(tickets, firstIndex);
        // The core may have refused the end of the batch, whose request IDs stay free for other writes.
        for (int i = 0; i < encoded.size() && firstIndex + i <= raft.log().lastIndex(); i++) {
            sessions.bindHash(
                    SessionTag.session(encoded.session(i)), encoded.number(i), firstIndex + i, hashes.getInt(i));
        }
        hashes.clear();
        tickets.clear();
        highestNumbers.clear();
        keyHashes.clear();
        hasOtherKeys = false;
        changesLease = false;
    }

    /**
     * Proposes the batch if it may contain this request ID, so that the session table sees it. Numbers usually ascend.
     */
    void proposeIfContains(long session, long number) {
        if (number <= highestNumbers.get(session ^ sessionMask)) {
            propose();
        }
    }

    /** Proposes the batch if it may change this key, so that the pending state sees the change. */
    void proposeIfChanging(long keyHash) {
        if (hasOtherKeys || keyHashes.contains(keyHash)) {
            propose();
        }
    }

    /**
     * Whether the batch changes an etcd lease, and so when its attached keys expire or whether they may be used. Call
     * {@link #proposeIfChanging} first, because a batch with too many keys no longer tracks this.
     */
    boolean changesLease() {
        return changesLease;
    }

    void add(long ticket, Write write) {
        int valueLength = write.value().capacity();
        // A large value may get Base64, which must not precede the conversion of an old log.
        if (valueLength > TurnBudget.STEP_BYTES && store.hasLatestFormat()) {
            byte[] keyValue = KeyValue.allocate(write.key().capacity(), valueLength);
            write.key().getBytes(0, keyValue, KeyValue.keyStart(), write.key().capacity());
            write.value().getBytes(0, keyValue, KeyValue.valueStart(keyValue), valueLength);
            addLarge(
                    ticket,
                    hasher.hash(write),
                    List.of(new Change(write.operation(), keyValue)),
                    write.session(),
                    write.number());
            return;
        }
        encoder.append(
                write.operation(), write.key(), write.value(), write.session(), write.number(), raft.currentTerm());
        hasOtherKeys = true;
        onAdded(ticket, hasher.hash(write), write.session(), write.number());
    }

    /** Adds a compare-and-set whose condition has succeeded. */
    void addCompareAndSet(long ticket, Write write, long keyHash) {
        long sessionTag = SessionTag.ofTransaction(write.session(), true);
        encoder.append(write.operation(), write.key(), write.value(), sessionTag, write.number(), raft.currentTerm());
        hasOtherKeys |= keyHashes.size() == KEYS_MAX;
        if (!hasOtherKeys) {
            keyHashes.add(keyHash);
        }
        onAdded(ticket, hasher.hash(write), write.session(), write.number());
    }

    /** Adds the effects of a transaction. */
    void add(long ticket, TransactionRequest request, List<Change> changes, boolean held) {
        long sessionTag = SessionTag.ofTransaction(request.getSession(), held);
        long bytes = 0;
        for (int i = 0; i < changes.size(); i++) {
            bytes += changes.get(i).keyValue().length;
        }
        if (bytes > TurnBudget.STEP_BYTES) {
            addLarge(ticket, hasher.hash(request), changes, sessionTag, request.getNumber());
        } else {
            addAtOnce(ticket, hasher.hash(request), changes, sessionTag, request.getNumber());
        }
        budget.spend(bytes);
    }

    /** Adds an entry and encodes it in this call, whatever its size is. */
    void addAtOnce(long ticket, int hash, List<Change> changes, long sessionTag, long number) {
        encoder.append(changes, sessionTag, number, raft.currentTerm());
        hasOtherKeys |= keyHashes.size() + changes.size() > KEYS_MAX;
        for (int i = 0; i < changes.size() && !hasOtherKeys; i++) {
            byte[] changed = changes.get(i).keyValue();
            keyHashes.add(KeyValue.keyHash(changed));
            changesLease |= KeyValue.isIn(changed, EndedLease.LEASE_KEYS);
        }
        onAdded(ticket, hash, SessionTag.session(sessionTag), number);
    }

    private void onAdded(long ticket, int hash, long session, long number) {
        tickets.addLong(ticket);
        hashes.addInt(hash);
        if (number > highestNumbers.get(session ^ sessionMask)) {
            highestNumbers.put(session ^ sessionMask, number);
        }
        if (encoder.bytes() >= ENCODED_BYTES_MAX) {
            propose();
        }
    }

    /**
     * Reserves memory for a write. Returns false if too little is left, or if low disk space allows only deletions;
     * then {@link #reserveNearLimit} decides. A write that sets no value or new TTL adds 0 bytes and always fits, so
     * deletions can free space.
     */
    boolean reserve(long addedBytes) {
        if (encoder.count() == 0) {
            leftBytes = memoryLeftBytes();
            takesOnlyDeletions = raft.takesOnlyDeletions();
        }
        boolean fits = addedBytes == 0 || (leftBytes >= addedBytes && !takesOnlyDeletions);
        leftBytes -= fits ? addedBytes : 0;
        return fits;
    }

    /** Whether a member's data exceeds its limit, as it can after a conversion or with a smaller heap. */
    boolean isOverLimit() {
        MemoryUse use = raft.memoryUse();
        return use.dataBytes() > use.dataBytesMax();
    }

    /**
     * Decides on a write that {@link #reserve} rejected, and returns the refusal or null. Unless only deletions are
     * allowed, a write that does not grow the data is accepted. Such writes still need memory until they are applied,
     * so {@link #SPARE_SHARE} limits them.
     */
    Outcome reserveNearLimit(long addedBytes, boolean grows) {
        if (takesOnlyDeletions) {
            return Outcome.DISK_FULL;
        }
        if (!grows && store.retainedBytes() > store.bounds().dataBytesMax() / SPARE_SHARE && isOverLimit()) {
            return Outcome.BUSY; // Each overwrite would add to the old values that a snapshot still holds.
        }
        MemoryUse use = raft.memoryUse();
        boolean isIdle = encoder.count() == 0 && leftBytes == use.dataBytesMax() - use.dataBytes();
        boolean fitsInSpare = isIdle || leftBytes + use.dataBytesMax() / SPARE_SHARE >= addedBytes;
        if (fitsInSpare && !grows) {
            leftBytes -= addedBytes;
            return null;
        }
        boolean fitsLater = use.dataBytes() + addedBytes <= use.dataBytesMax();
        return fitsLater ? Outcome.BUSY : Outcome.MEMORY_FULL;
    }

    /**
     * Returns the memory left for writes. Unapplied entries count several times their length, because applying them
     * copies their keys.
     */
    private long memoryLeftBytes() {
        long left = raft.memoryLeftBytes();
        MemoryUse use = raft.memoryUse();
        return left == Long.MAX_VALUE
                ? left
                : left - (Entry.APPLIED_TIMES_MAX - 1) * (use.dataBytesMax() - use.dataBytes() - left);
    }
}
