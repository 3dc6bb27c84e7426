package io.tenure.gateway;

import io.tenure.model.request.Reply;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.stage.TurnBudget;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a read of so many keys that the gateway builds its response over several turns. Confined to the network
 * thread.
 */
final class LongRead {
    private final Reply reply;
    private final long clusterMillis;
    private final List<KeyVersion> versions;

    LongRead(Reply reply, long clusterMillis) {
        this.clusterMillis = clusterMillis;
        this.reply = reply;
        versions = new ArrayList<>(reply.found().size());
    }

    static boolean isLong(Reply reply) {
        return reply.found() != null && reply.found().size() > Limits.KEYS_A_REQUEST_MAX;
    }

    /** Encodes more keys until this turn's work limit is reached, and returns whether all are done. */
    boolean proceed(TurnBudget budget) {
        while (versions.size() < reply.found().size() && !budget.isSpent()) {
            KeyVersion version = TxnResultCodec.version(reply.found().get(versions.size()), clusterMillis);
            versions.add(version);
            // Protobuf caches each size, so computing it now also shortens the turn that serializes the response.
            budget.spend(TurnBudget.ITEM_BYTES + version.getSerializedSize());
        }
        return versions.size() == reply.found().size();
    }

    Reply reply() {
        return reply;
    }

    List<KeyVersion> versions() {
        return versions;
    }
}
