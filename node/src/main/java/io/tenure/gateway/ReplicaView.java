package io.tenure.gateway;

import io.tenure.model.Published;
import io.tenure.model.StoreReader;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the gateway reads of its replica.
 *
 * @param clockDriftMax how far the rate of the clock may be off, as a fraction
 * @param peerRefusal why a peer refuses this node, or the empty string
 * @param metrics further values for status responses, by name; they are read on the gateway's thread
 */
public record ReplicaView(
        StoreReader store,
        Published published,
        double clockDriftMax,
        Supplier<String> peerRefusal,
        Map<String, LongSupplier> metrics) {}
