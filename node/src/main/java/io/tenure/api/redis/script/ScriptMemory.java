package io.tenure.api.redis.script;

import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScriptPart;
import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.stage.SharedBudget;
import java.util.List;

/**
 * Counts the memory of the scripts in flight. A script stays until it ends, even if its client has gone, so the
 * client's own account does not cover it. Confined to the network thread.
 */
final class ScriptMemory {
    static final ScriptReply EXHAUSTED =
            Submission.failure(Outcome.BUSY, "the scripts in flight have reached their memory limit");

    /** The memory of a submission with a small reply. */
    static final int SUBMISSION_BYTES = 1024;

    /** The memory of a key, an argument or a command, apart from its bytes. */
    private static final int ITEM_BYTES = 128;

    private final long bytesMax;
    private long heldBytes;

    ScriptMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    static long bytesOf(ScriptRequest request) {
        long items = (long) request.getExpectedKeysCount() + request.getWatchedCount();
        for (ScriptPart part : request.getPartsList()) {
            items += 1
                    + Transactions.elementCount(List.of(), part.getStepsList())
                    + part.getMessagesCount()
                    + part.getScript().getKeysCount()
                    + part.getScript().getArgumentsCount();
        }
        return SUBMISSION_BYTES + ITEM_BYTES * items + request.getSerializedSize();
    }

    boolean hasRoom(long bytes) {
        return hasRoomWithout(0, bytes);
    }

    boolean hasRoomWithout(long ownBytes, long bytes) {
        return SharedBudget.hasRoom(heldBytes - ownBytes, bytesMax, bytes);
    }

    void hold(long bytes) {
        heldBytes += bytes;
    }

    void release(long bytes) {
        heldBytes -= bytes;
    }
}
