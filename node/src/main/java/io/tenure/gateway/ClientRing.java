package io.tenure.gateway;

import io.tenure.model.ByteStrings;
import io.tenure.model.request.Query;
import io.tenure.protocol.Folders;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Users;
import io.tenure.stage.HeapBytes;
import io.tenure.stage.SharedBudget;
import io.tenure.storage.entry.Operation;
import java.lang.ref.Cleaner;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Queues client requests from the network thread to the Raft agent, in an Agrona ring buffer that is bounded in bytes.
 * Each {@code offer} method returns false if the ring is full, and the client then gets BUSY.
 */
public final class ClientRing {
    private static final int OPEN_SESSION = 1;

    /** The record type that keeps the queue position of a request whose contents are in {@link #parsed}. */
    private static final int PARSED = 2;

    /** The record type that states which version of the user table authorized the writes after it. */
    private static final int USERS_VERSION = 3;

    /** The memory overhead of one key in a parsed request. */
    private static final int PARSED_KEY_BYTES = 128;
    /** The record type of a read is this value plus its mode. That of a write is {@link #WRITE} plus its operation. */
    private static final int READ = 0x100;

    private static final int WRITE = 0x200;

    /** The record type of a compare-and-set, which has the expected revision after the usual write header. */
    private static final int COMPARE_AND_SET = 0x300;

    private static final int TICKET = 0;
    private static final int LEAST_INDEX = 8;
    private static final int OWNER = 8;
    private static final int READ_HEADER = 8;
    private static final int READ_HERE_HEADER = 16;

    private static final int SESSION = 8;
    private static final int BIRTH_INDEX = 16;
    private static final int NUMBER = 24;
    private static final int KEY_LENGTH = 32;
    private static final int WRITE_HEADER = 36;
    private static final int REVISION = WRITE_HEADER;
    private static final int COMPARE_AND_SET_HEADER = REVISION + Long.BYTES;

    private static final List<Operation> OPERATIONS = List.of(Operation.values());

    private static final Cleaner CLEANER = Cleaner.create();

    private record Parsed(long ticket, ClientRequest request, long bytes) {}

    private record Renewal(Parsed parsed, long usersVersion) {}

    /** Renewals overtake a backlog of this size. */
    private static final int BACKLOG_BYTES = 64 << 10;

    /** The ring gets its share of a turn after so many renewals. */
    private static final int RENEWALS_PER_DRAIN_MAX = 64;

    private final OneToOneRingBuffer ring;

    /** The renewals that overtake the ring, because their keys would expire behind seconds of large writes. */
    private final Queue<Renewal> renewals = new ConcurrentLinkedQueue<>();

    /**
     * Queued transactions, scans and multi-key reads, as objects to avoid parsing them twice. Their memory limit is the
     * ring's size.
     */
    private final Queue<Parsed> parsed = new ConcurrentLinkedQueue<>();

    private final AtomicLong parsedBytes = new AtomicLong();
    /** Reused for each write that is passed to the handler. */
    private final Write taken = new Write();

    /** The latest {@link #USERS_VERSION} that the producer has written. */
    private long offeredUsersVersion = Users.ANY_VERSION;

    /** The latest {@link #USERS_VERSION} that the consumer has read. */
    private long drainedUsersVersion = Users.ANY_VERSION;

    /** Receives the requests, on the consumer's thread. */
    public interface Handler {
        /**
         * {@code write} is valid only during the call. {@code usersVersion} is the version of the user table that
         * authorized it.
         */
        void onWrite(long ticket, Write write, long usersVersion);

        /**
         * Receives a read that the gateway could not serve itself. The result must include the entries up to
         * {@code leastIndex}.
         */
        void onRead(long ticket, ReadMode mode, long leastIndex, Query query);

        void onTransaction(long ticket, TransactionRequest transaction, long usersVersion);

        /** Receives a request to respond once the entry at {@code index} is applied. */
        void onAwaitApplied(long ticket, long index);

        /** {@code owner} is the number of the client's user, or 0 without one. */
        void onOpenSession(long ticket, int owner);

        /** Called after each request. If it returns false, the remaining requests stay in the ring. */
        default boolean takesMore() {
            return true;
        }
    }

    /**
     * Creates a ring whose size is a power of two, and which holds at least eight requests of {@code requestBytesMax}.
     */
    public ClientRing(int capacityBytesMin, int requestBytesMax) {
        ring = new OneToOneRingBuffer(reserve(capacityBytes(capacityBytesMin, requestBytesMax)));
    }

    /** Returns the size of a ring that is created with these arguments. */
    public static int capacityBytes(int capacityBytesMin, int requestBytesMax) {
        long needed = Math.max(capacityBytesMin, 8L * (requestBytesMax + COMPARE_AND_SET_HEADER + 8));
        return BitUtil.findNextPositivePowerOfTwo(Math.toIntExact(needed));
    }

    /**
     * Allocates memory that becomes resident only as requests pass through it, whereas a direct {@code ByteBuffer} is
     * filled with zeros at once. This kind of ring clears the next header with each record, so only the first header
     * and the counters must be zero.
     */
    private static UnsafeBuffer reserve(int capacityBytes) {
        int bytes = capacityBytes + RingBufferDescriptor.TRAILER_LENGTH;
        long address = UnsafeApi.allocateMemory(bytes);
        UnsafeBuffer buffer = new UnsafeBuffer(address, bytes);
        CLEANER.register(buffer, () -> UnsafeApi.freeMemory(address));
        buffer.setMemory(0, RecordDescriptor.HEADER_LENGTH, (byte) 0);
        buffer.setMemory(capacityBytes, RingBufferDescriptor.TRAILER_LENGTH, (byte) 0);
        return buffer;
    }

    /**
     * Queues the version of the user table if it has changed, which saves a field in every write. Returns false if the
     * ring is full.
     */
    private boolean offerUsersVersion(long version) {
        if (version == offeredUsersVersion) {
            return true;
        }
        int at = ring.tryClaim(USERS_VERSION, Long.BYTES);
        if (at < 0) {
            return false;
        }
        ring.buffer().putLong(at, version);
        ring.commit(at);
        offeredUsersVersion = version;
        return true;
    }

    public boolean offerWrite(long ticket, Write write, long usersVersion) {
        int keyLength = write.key().capacity();
        int valueLength = write.value().capacity();
        int type = write.isCompareAndSet() ? COMPARE_AND_SET : WRITE + OPERATIONS.indexOf(write.operation());
        int header = write.isCompareAndSet() ? COMPARE_AND_SET_HEADER : WRITE_HEADER;
        int bytes = header + keyLength + valueLength;
        int at = SharedBudget.hasRoom(ring.size(), ring.capacity(), bytes) && offerUsersVersion(usersVersion)
                ? ring.tryClaim(type, bytes)
                : -1;
        if (at < 0) {
            return false;
        }
        MutableDirectBuffer buffer = ring.buffer();
        buffer.putLong(at + TICKET, ticket);
        buffer.putLong(at + SESSION, write.session());
        buffer.putLong(at + BIRTH_INDEX, write.birthIndex());
        buffer.putLong(at + NUMBER, write.number());
        buffer.putInt(at + KEY_LENGTH, keyLength);
        if (write.isCompareAndSet()) {
            buffer.putLong(at + REVISION, write.revision());
        }
        buffer.putBytes(at + header, write.key(), 0, keyLength);
        buffer.putBytes(at + header + keyLength, write.value(), 0, valueLength);
        ring.commit(at);
        return true;
    }

    public boolean offerRead(long ticket, ReadMode mode, long leastIndex, byte[] key) {
        int header = headerOf(mode);
        int at = ring.tryClaim(READ + mode.getNumber(), header + key.length);
        if (at < 0) {
            return false;
        }
        ring.buffer().putLong(at + TICKET, ticket);
        if (header == READ_HERE_HEADER) {
            ring.buffer().putLong(at + LEAST_INDEX, leastIndex);
        }
        ring.buffer().putBytes(at + header, key);
        ring.commit(at);
        return true;
    }

    /** Queues a read of several keys, a scan, a transaction or a wait for an index. */
    public boolean offer(long ticket, ClientRequest request) {
        long bytes = bytesOf(request);
        int at = SharedBudget.hasRoom(parsedBytes.get(), ring.capacity(), bytes)
                ? ring.tryClaim(PARSED, Long.BYTES)
                : -1;
        if (at < 0) {
            return false;
        }
        parsedBytes.addAndGet(bytes);
        parsed.add(new Parsed(ticket, request, bytes));
        ring.commit(at);
        return true;
    }

    boolean offerTransaction(long ticket, ClientRequest request, long usersVersion) {
        if (ring.size() + parsedBytes.get() < BACKLOG_BYTES || !onlyKeeps(request.getTransaction())) {
            return offerUsersVersion(usersVersion) && offer(ticket, request);
        }
        long bytes = bytesOf(request);
        if (!SharedBudget.hasRoom(parsedBytes.get(), ring.capacity(), bytes)) {
            return false;
        }
        parsedBytes.addAndGet(bytes);
        return renewals.add(new Renewal(new Parsed(ticket, request, bytes), usersVersion));
    }

    /** Such a request may be repeated at any time, so no client relies on its place among other requests. */
    private static boolean onlyKeeps(TransactionRequest transaction) {
        return transaction.getStepsCount() > 0
                && transaction.getSerializedSize() <= Limits.ORDINARY_BYTES_MAX
                && !transaction.hasReservation()
                && transaction.getStepsList().stream().allMatch(Transactions::keeps);
    }

    private static long bytesOf(ClientRequest request) {
        long keys = request.hasTransaction()
                ? Transactions.elementCount(
                        request.getTransaction().getConditionsList(),
                        request.getTransaction().getStepsList())
                : request.getGetMany().getKeysCount();
        return HeapBytes.ofArray(request.getSerializedSize()) + keys * PARSED_KEY_BYTES;
    }

    /** Returns the header size of a read record. Only the modes that any node may serve carry a minimum index. */
    private static int headerOf(ReadMode mode) {
        return RequestValidator.needsLeader(mode) ? READ_HEADER : READ_HERE_HEADER;
    }

    public boolean offerOpenSession(long ticket, int owner) {
        int at = ring.tryClaim(OPEN_SESSION, OWNER + Integer.BYTES);
        if (at < 0) {
            return false;
        }
        ring.buffer().putLong(at + TICKET, ticket);
        ring.buffer().putInt(at + OWNER, owner);
        ring.commit(at);
        return true;
    }

    /** Passes up to {@code countMax} records to the handler, and returns their number. */
    public int drain(Handler handler, int countMax) {
        int count = 0;
        while (!renewals.isEmpty() && count < Math.min(countMax, RENEWALS_PER_DRAIN_MAX)) {
            Renewal next = renewals.remove();
            parsedBytes.addAndGet(-next.parsed.bytes);
            handler.onTransaction(next.parsed.ticket, next.parsed.request.getTransaction(), next.usersVersion);
            count++;
            if (!handler.takesMore()) {
                return count;
            }
        }
        return count
                + ring.controlledRead(
                        (type, buffer, at, length) -> {
                            deliver(handler, type, buffer, at, length);
                            return handler.takesMore() ? Action.CONTINUE : Action.BREAK;
                        },
                        countMax - count);
    }

    public boolean isEmpty() {
        return ring.size() == 0 && renewals.isEmpty();
    }

    private void deliver(Handler handler, int type, DirectBuffer buffer, int at, int length) {
        long ticket = buffer.getLong(at + TICKET);
        if (type >= WRITE) {
            takeWrite(type, buffer, at, length);
            handler.onWrite(ticket, taken, drainedUsersVersion);
        } else if (type >= READ) {
            ReadMode mode = ReadMode.forNumber(type - READ);
            int header = headerOf(mode);
            long leastIndex = header == READ_HERE_HEADER ? buffer.getLong(at + LEAST_INDEX) : 0;
            byte[] key = new byte[length - header];
            buffer.getBytes(at + header, key);
            handler.onRead(ticket, mode, leastIndex, new Query.Keys(List.of(key)));
        } else if (type == PARSED) {
            deliver(handler, parsed.remove());
        } else if (type == USERS_VERSION) {
            drainedUsersVersion = buffer.getLong(at);
        } else {
            handler.onOpenSession(ticket, buffer.getInt(at + OWNER));
        }
    }

    private void takeWrite(int type, DirectBuffer buffer, int at, int length) {
        boolean isCompareAndSet = type == COMPARE_AND_SET;
        taken.begin(
                isCompareAndSet ? Operation.SET : OPERATIONS.get(type - WRITE),
                buffer.getLong(at + SESSION),
                buffer.getLong(at + BIRTH_INDEX),
                buffer.getLong(at + NUMBER));
        if (isCompareAndSet) {
            taken.onlyAt(buffer.getLong(at + REVISION));
        }
        int keyAt = at + (isCompareAndSet ? COMPARE_AND_SET_HEADER : WRITE_HEADER);
        int valueAt = keyAt + buffer.getInt(at + KEY_LENGTH);
        taken.key().wrap(buffer, keyAt, valueAt - keyAt);
        taken.value().wrap(buffer, valueAt, at + length - valueAt);
    }

    private void deliver(Handler handler, Parsed next) {
        parsedBytes.addAndGet(-next.bytes);
        if (next.request.hasTransaction()) {
            handler.onTransaction(next.ticket, next.request.getTransaction(), drainedUsersVersion);
        } else if (next.request.hasAwaitApplied()) {
            handler.onAwaitApplied(next.ticket, next.request.getAwaitApplied().getIndex());
        } else if (next.request.hasScan()) {
            ScanRequest scan = next.request.getScan();
            handler.onRead(
                    next.ticket,
                    scan.getMode(),
                    scan.getLeastIndex(),
                    new Query.Scan(
                            KeySpans.intervalOf(scan.getSpan()),
                            scan.getLimit(),
                            scan.getReverse(),
                            scan.getKeysOnly(),
                            scan.hasGrouping() ? new Folders(scan.getGrouping())::folderOf : null,
                            scan.getBarrier() && scan.getLimit() == 0));
        } else {
            GetManyRequest get = next.request.getGetMany();
            handler.onRead(
                    next.ticket,
                    get.getMode(),
                    get.getLeastIndex(),
                    new Query.Keys(
                            get.getKeysList().stream().map(ByteStrings::of).toList()));
        }
    }
}
