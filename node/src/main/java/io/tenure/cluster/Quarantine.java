package io.tenure.cluster;

import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerRefusal;
import io.tenure.raft.Configuration;
import io.tenure.stage.Wakeable;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Whether a peer has shown that this node's data directory must not be used. The node then has no connection to any
 * peer, so it neither votes nor acknowledges, not even for peers that know nothing of it. The network thread starts the
 * quarantine, and any thread may read it.
 */
public final class Quarantine {
    /**
     * Why the directory must not be used.
     *
     * @param isDuplicate whether the member runs elsewhere; otherwise the directory lacks data that the member had
     * @param evidence one line that says which peer has reported what
     */
    public record Cause(boolean isDuplicate, String evidence) {
        /** The problem and the next step, for the operator. */
        public String describe(int node) {
            return isDuplicate
                    ? "this data directory is a copy, and must not run: " + evidence
                            + ". Delete the copy. If it is to take the place of node " + node
                            + ", stop the other process for good, and run \"tenure rejoin --conf FILE\" here"
                    : "node " + node + " is refused until it rejoins, and neither votes nor acknowledges: " + evidence;
        }
    }

    private final BooleanSupplier hasEmptyLog;
    private final Wakeable recorder;

    /**
     * The peers that know this node by a different data directory ID (incarnation). Only the network thread uses it.
     */
    private final Set<Integer> doubters = new HashSet<>();

    private volatile Optional<Cause> cause;
    private volatile boolean isRecorded;

    /**
     * Continues with what the data directory has recorded. {@code recorder} is woken when there is a new cause to
     * record.
     */
    public Quarantine(Optional<Cause> recorded, BooleanSupplier hasEmptyLog, Wakeable recorder) {
        this.hasEmptyLog = hasEmptyLog;
        this.recorder = recorder;
        cause = recorded;
        isRecorded = recorded.isPresent();
    }

    public Optional<Cause> cause() {
        return cause;
    }

    /** Whether the cause of the quarantine is on disk, so that it survives a restart. */
    public boolean isRecorded() {
        return isRecorded;
    }

    public void onRecorded() {
        isRecorded = true;
    }

    /** Takes a member's response to a handshake, and returns whether the quarantine begins with it. */
    boolean onReply(HelloReply reply, Configuration members) {
        doubters.remove(reply.getNodeId());
        boolean isProven = switch (reply.getPeerRefusal()) {
            case DUPLICATE_PROCESS, OLD_DIRECTORY -> true;
            case OTHER_DIRECTORY -> {
                // Directory IDs do not show which is newer, and a single peer's record may itself be outdated. So a
                // node with a non-empty log believes only a quorum.
                doubters.add(reply.getNodeId());
                yield hasEmptyLog.getAsBoolean() || members.isQuorum(doubters::contains);
            }
            default -> false;
        };
        if (!isProven || cause.isPresent()) {
            return false;
        }
        cause = Optional.of(new Cause(
                reply.getPeerRefusal() == PeerRefusal.DUPLICATE_PROCESS,
                "node " + reply.getNodeId() + " has reported that "
                        + OneLine.of(reply.getReason(), Limits.REASON_CHARS_MAX)));
        recorder.wake();
        return true;
    }
}
