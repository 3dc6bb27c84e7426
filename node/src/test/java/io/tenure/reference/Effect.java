package io.tenure.reference;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyVersion;
import java.util.List;
import java.util.Map;

/**
 * What a request must commit. All its keys change at one revision, unless it deletes a range or ends a lease.
 *
 * @param keys the new state of each key that changes; a written key has a new revision, and a deleted one no value
 * @param leaseSeconds the TTL of each granted lease, and 0 for each that ends
 * @param compactions the new compaction mark, if there is one
 * @param rangeStart the start of a range whose keys may leave at several revisions, or null
 */
public record Effect(
        Map<ByteString, KeyVersion> keys, Map<Long, Long> leaseSeconds, List<Long> compactions, ByteString rangeStart) {
    public static final Effect NONE = of(Map.of());

    public static Effect of(Map<ByteString, KeyVersion> keys) {
        return new Effect(keys, Map.of(), List.of(), null);
    }
}
