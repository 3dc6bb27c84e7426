package io.tenure.replica.check;

import io.tenure.protocol.proto.CheckFrame;
import io.tenure.protocol.proto.CheckReply;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.CheckResult;
import io.tenure.protocol.proto.StateHash;
import io.tenure.raft.RaftView;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** The leader's part of the consistency check, for one term. It runs one check at a time. */
final class CheckCoordinator {
    final long term;
    private final RaftView raft;
    private final BiConsumer<Integer, CheckFrame> send;
    /** For each member that wants a check, the commit index when it last asked. */
    private final Map<Integer, Long> catchUpIndexes = new HashMap<>();

    private boolean isWanted;
    private long started;
    private long finished;
    /** The check in progress, or null. */
    private CheckRound round;

    private CheckResult lastResult;

    CheckCoordinator(RaftView raft, BiConsumer<Integer, CheckFrame> send) {
        this.raft = raft;
        this.term = raft.currentTerm();
        this.send = send;
    }

    /**
     * Returns a check's result, or the number to poll with. A new request waits for a new check, which covers the
     * client's last write.
     */
    CheckReply serve(CheckRequest request) {
        long number = request.getNumber();
        if (request.getTerm() != term || number <= 0 || number > started) {
            number = started + 1;
            isWanted = true;
        }
        CheckReply.Builder reply = CheckReply.newBuilder()
                .setNext(CheckRequest.newBuilder().setTerm(term).setNumber(number));
        return (finished >= number ? reply.setResult(lastResult) : reply).build();
    }

    /**
     * Handles a member's request for a check. The member must first have applied all that was committed at its previous
     * request.
     */
    void onWanted(int member, long appliedIndex) {
        Long catchUpIndex = catchUpIndexes.put(member, raft.commitIndex());
        isWanted |= round == null && catchUpIndex != null && appliedIndex >= catchUpIndex;
    }

    void onHash(int member, long number, StateHash hash) {
        if (round != null && round.number == number) {
            round.onHash(member, hash);
        }
    }

    void poll(boolean isCheckDue) {
        if (round == null) {
            isWanted |= isCheckDue;
        } else {
            requestHashes();
        }
    }

    void turn() {
        if (round != null && round.isOver()) {
            lastResult = round.result();
            finished = round.number;
            CheckFrame frame = newFrame().setResult(lastResult).build();
            for (int member : raft.configuration().ids()) {
                send.accept(member, frame);
            }
            round = null;
        }
        if (round == null && isWanted) {
            isWanted = false;
            catchUpIndexes.clear();
            // Hash at the last log index: no member has applied more, and the request is sent before any later commit.
            round = new CheckRound(++started, raft.log().lastIndex(), raft.configuration());
            requestHashes();
        }
    }

    private void requestHashes() {
        CheckFrame frame = newFrame().setHashAtIndex(round.index).build();
        for (int member : round.poll()) {
            send.accept(member, frame);
        }
    }

    private CheckFrame.Builder newFrame() {
        return CheckFrame.newBuilder().setTerm(term).setNumber(round.number);
    }
}
