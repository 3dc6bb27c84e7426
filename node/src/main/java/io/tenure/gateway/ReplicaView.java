package io.tenure.gateway;

import io.tenure.model.StoreReader;
import io.tenure.model.status.Published;
import io.tenure.protocol.proto.PeerRecord;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the gateway reads of its replica.
 *
 * @param clockDriftMax how far the rate of the clock may be off, as a fraction
 * @param peerRefusal why this node is refused or cannot vote, or the empty string
 * @param metrics further values for status responses, by name; they are read on the gateway's thread
 * @param peers what this node knows of its peers' data directories; it is read on the gateway's thread
 * @param incarnations the ID of a member's data directory, or 0 if it is unknown; it is read on the gateway's thread
 */
public record ReplicaView(
        StoreReader store,
        Published published,
        PauseCheck pauses,
        double clockDriftMax,
        Supplier<String> peerRefusal,
        Map<String, LongSupplier> metrics,
        Supplier<List<PeerRecord>> peers,
        IntToLongFunction incarnations) {}
