package io.tenure.gateway;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Reservation;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Access;
import io.tenure.security.Identity;
import io.tenure.stage.Clock;
import io.tenure.stage.SharedBudget;
import io.tenure.stage.Stage;
import io.tenure.storage.entry.KeyHash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Puts writes into the {@link ClientRing}, and delays those whose keys a Lua script has reserved. Otherwise, a script
 * might never commit on a key that other clients keep writing. Ending a reservation early is safe, because the commit
 * still validates the script's reads.
 *
 * <p>No reservation begins while a request is delayed. When all reservations have ended, the delayed writes are queued
 * first, and then the waiting scripts. So a write is delayed for about {@link #NANOS_MAX} at most. Confined to the
 * network thread.
 */
final class KeyReservations {
    /**
     * The longest reservation: enough for a read across regions and a script, and a third of a Redis command's timeout
     * on a LAN.
     */
    static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int RESERVATIONS_MAX = 64;

    /** The memory limit for delayed requests. It also bounds the time that it takes to queue all of them at once. */
    private static final long WAITING_BYTES_MAX = 4 << 20;

    /** The memory that a waiting request uses for itself and for each key, apart from its bytes. */
    private static final int OVERHEAD_BYTES = 128;

    private record Active(long session, long endNanos, List<Long> keyHashes) {}

    /** A delayed request. {@code offer} queues it, and returns false if there is no capacity. */
    private record Waiting(long ticket, BooleanSupplier offer) {}

    private final ClientQueues queues;
    private final Access access;
    private final ClientRing ring;
    private final Clock clock;
    private final GatewayLimits limits;
    private final LongConsumer refuseAsBusy;
    private final LongConsumer onQueued;

    /** The active reservations by ID, oldest first. */
    private final Map<Long, Active> active = new LinkedHashMap<>();

    private final Set<Long> reservedKeyHashes = new HashSet<>();
    private final List<Waiting> waitingWrites = new ArrayList<>();
    private final List<Waiting> waitingScripts = new ArrayList<>();

    /** The lowest request number that waits, by session. */
    private final Map<Long, Long> firstWaitingNumbers = new HashMap<>();

    private long waitingBytes;

    /**
     * Both callbacks get a request's handle (ticket): {@code refuseAsBusy} if a delayed request finds the ring full,
     * and {@code onQueued} whenever a transaction enters the ring.
     */
    KeyReservations(
            ClientQueues queues,
            Access access,
            Clock clock,
            GatewayLimits limits,
            LongConsumer refuseAsBusy,
            LongConsumer onQueued) {
        this.onQueued = onQueued;
        this.queues = queues;
        this.access = access;
        this.ring = queues.requests();
        this.clock = clock;
        this.limits = limits;
        this.refuseAsBusy = refuseAsBusy;
    }

    /** Queues a write, or delays it if its key is reserved. Returns false if there is no capacity. */
    boolean offerWrite(long ticket, Write write, long usersVersion) {
        endAllIfWindowIsFull(write.session(), write.number());
        if (active.isEmpty()
                || !reservedKeyHashes.contains(
                        KeyHash.of(write.key(), 0, write.key().capacity()))) {
            return ring.offerWrite(ticket, write, usersVersion);
        }
        Write copy = write.copy();
        long bytes =
                (long) OVERHEAD_BYTES + write.key().capacity() + write.value().capacity();
        return admit(write.session(), write.number(), bytes)
                && waitingWrites.add(new Waiting(ticket, () -> ring.offerWrite(ticket, copy, usersVersion)));
    }

    /** Queues a transaction, or delays it behind a reservation. Returns false if there is no capacity. */
    boolean offerTransaction(long ticket, ClientRequest request, Identity user, long usersVersion) {
        TransactionRequest transaction = request.getTransaction();
        endAllIfWindowIsFull(transaction.getSession(), transaction.getNumber());
        if (transaction.getForScript() && transaction.hasReservation()) {
            if (active.containsKey(transaction.getReservation().getId())) {
                return proceed(ticket, request, user, usersVersion);
            }
            if (transaction.getReservation().getAction() == Reservation.Action.BEGIN
                    && transaction.getStepsList().stream().anyMatch(step -> mayReserve(user, step))) {
                return begin(ticket, request, user, usersVersion);
            }
        }
        if (active.isEmpty() || transaction.getStepsList().stream().noneMatch(this::writesReservedKey)) {
            return queue(ticket, request, usersVersion);
        }
        return admit(transaction) && waitingWrites.add(new Waiting(ticket, () -> queue(ticket, request, usersVersion)));
    }

    private boolean queue(long ticket, ClientRequest request, long usersVersion) {
        boolean isQueued = ring.offerTransaction(ticket, request, usersVersion);
        if (isQueued) {
            onQueued.accept(ticket);
        }
        return isQueued;
    }

    private boolean begin(long ticket, ClientRequest request, Identity user, long usersVersion) {
        TransactionRequest read = request.getTransaction();
        if (waitingBytes > 0
                || active.size() == RESERVATIONS_MAX
                || read.getStepsList().stream().anyMatch(step -> isReserved(step.getKey()))) {
            return admit(read)
                    && waitingScripts.add(
                            new Waiting(ticket, () -> offerTransaction(ticket, request, user, usersVersion)));
        }
        active.put(
                read.getReservation().getId(),
                new Active(read.getSession(), clock.nanoTime() + NANOS_MAX, new ArrayList<>()));
        return proceed(ticket, request, user, usersVersion);
    }

    /**
     * Queues a request of a script with a reservation, without delay so that scripts cannot deadlock. Returns false if
     * the ring is full.
     */
    private boolean proceed(long ticket, ClientRequest request, Identity user, long usersVersion) {
        if (!queue(ticket, request, usersVersion)) {
            return false;
        }
        Reservation reservation = request.getTransaction().getReservation();
        if (reservation.getAction() == Reservation.Action.END) {
            end(reservation.getId());
            return true;
        }
        List<Long> keyHashes = active.get(reservation.getId()).keyHashes();
        for (KeyStep step : request.getTransaction().getStepsList()) {
            long hash = KeyHash.of(step.getKey().toByteArray());
            if (keyHashes.size() < Limits.KEYS_A_REQUEST_MAX && mayReserve(user, step) && reservedKeyHashes.add(hash)) {
                keyHashes.add(hash);
            }
        }
        return true;
    }

    /** A user who may only read a key must not be able to delay its writers. */
    private boolean mayReserve(Identity user, KeyStep step) {
        return access.refusal(user, visitor -> visitor.writes(step.getKey())) == null;
    }

    private boolean writesReservedKey(KeyStep step) {
        return step.getKind() != StepKind.GET
                && (isReserved(step.getKey()) || (Transactions.hasSource(step) && isReserved(step.getSource())));
    }

    private boolean isReserved(ByteString key) {
        return reservedKeyHashes.contains(KeyHash.of(key.toByteArray()));
    }

    private boolean admit(TransactionRequest transaction) {
        long bytes = transaction.getSerializedSize()
                + (long) OVERHEAD_BYTES
                        * Transactions.elementCount(transaction.getConditionsList(), transaction.getStepsList());
        return admit(transaction.getSession(), transaction.getNumber(), bytes);
    }

    /**
     * Counts a request that is to be delayed, or returns false at the limit, which keeps half of the request slots for
     * other requests.
     */
    private boolean admit(long session, long number, long bytes) {
        if (!SharedBudget.hasRoom(waitingBytes, WAITING_BYTES_MAX, bytes)
                || waitingWrites.size() + waitingScripts.size() >= limits.ticketsMax() / 2) {
            return false;
        }
        waitingBytes += OVERHEAD_BYTES + bytes;
        firstWaitingNumbers.merge(session, number, Math::min);
        return true;
    }

    /**
     * Ends all reservations if a delayed write has brought a script's session to its limit of requests in flight. A
     * node's scripts and writes share one session, so the node could not send the script's commit.
     */
    private void endAllIfWindowIsFull(long session, long number) {
        if (waitingBytes > 0
                && number - firstWaitingNumbers.getOrDefault(session, number) >= limits.sessionWindow() - 1
                && active.values().stream().anyMatch(each -> each.session() == session)) {
            List.copyOf(active.keySet()).forEach(this::end);
        }
    }

    /** Ends the reservations whose time is up, or all of them if this node does not lead. */
    void expire(boolean leads) {
        while (!active.isEmpty() && (!leads || clock.nanoTime() - wakeAtNanos() >= 0)) {
            end(active.keySet().iterator().next());
        }
    }

    /** When {@link #expire} is due. */
    long wakeAtNanos() {
        return active.isEmpty()
                ? Stage.NEVER
                : active.values().iterator().next().endNanos();
    }

    private void end(long id) {
        active.remove(id).keyHashes().forEach(reservedKeyHashes::remove);
        if (!active.isEmpty() || waitingBytes == 0) {
            return;
        }
        List<Waiting> released = new ArrayList<>(waitingWrites);
        released.addAll(waitingScripts);
        waitingWrites.clear();
        waitingScripts.clear();
        firstWaitingNumbers.clear();
        waitingBytes = 0;
        for (Waiting each : released) {
            if (!each.offer().getAsBoolean()) {
                refuseAsBusy.accept(each.ticket());
            }
        }
        queues.core().wake();
    }
}
