package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.Reservation;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A group of submitted scripts that run one after another, and share one read and one commit. Confined to the network
 * thread.
 */
final class Round {
    private static final int SUBMISSIONS_MAX = 256;

    final List<Submission> submissions = new ArrayList<>();
    final NavigableSet<ByteString> keys = Submission.newKeySet();

    /** The number of this round's keys that earlier rounds still hold, plus 1 while it gathers. The round runs at 0. */
    int blockedKeys;

    /** Whether submissions without a common key have joined, which must not suffer from each other's failures. */
    boolean hasStrangers;

    /** The memory of the values that this round has read, and of its replies. */
    long heldBytes;

    /** Whether this round's reads reserve their keys at the leader. */
    boolean reservesKeys;

    /** The reservation that this round has asked for and not yet ended, or null. */
    Reservation reservation;

    Round(Submission first) {
        submissions.add(first);
    }

    Caller caller() {
        return submissions.get(0).caller;
    }

    /**
     * Returns whether a submission may join this round. The leader authorizes a commit for one caller, so only
     * submissions of the same identity may share it. An identity includes its token, which may be removed on its own. A
     * round that has started has read its keys too early for a new submission.
     */
    boolean accepts(Submission next) {
        return blockedKeys > 0
                && next.caller.identity().equals(caller().identity())
                && next.owner.equals(submissions.get(0).owner)
                && !next.runsAlone
                && !(hasStrangers && next.reservesKeys)
                && !submissions.get(0).runsAlone
                && submissions.size() < SUBMISSIONS_MAX
                && keys.size()
                                + next.keys.stream()
                                        .filter(key -> !keys.contains(key))
                                        .count()
                        <= Submission.KEYS_MAX;
    }

    /** Makes a read reserve its keys, if this round does that. */
    TransactionRequest reserving(TransactionRequest read) {
        if (!reservesKeys) {
            return read;
        }
        reservation = reservation == null
                ? Reservation.newBuilder()
                        .setId(ThreadLocalRandom.current().nextLong())
                        .setAction(Reservation.Action.BEGIN)
                        .build()
                : reservation.toBuilder().setAction(Reservation.Action.EXTEND).build();
        return read.toBuilder().setReservation(reservation).build();
    }

    /** Makes a transaction end the reservation, if there is one. */
    TransactionRequest releasing(TransactionRequest last) {
        if (reservation == null) {
            return last;
        }
        Reservation.Builder end = reservation.toBuilder().setAction(Reservation.Action.END);
        reservation = null;
        return last.toBuilder().setReservation(end).build();
    }

    long firstDeadlineNanos() {
        return submissions.stream().mapToLong(each -> each.deadlineNanos).min().orElseThrow();
    }
}
