package io.tenure.cli.common;

import io.tenure.client.DeniedException;
import io.tenure.client.KeyRange;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import java.util.OptionalLong;

/** A log index that includes every acknowledged write, with which a backup or a purge begins. */
public final class AcknowledgedIndex {
    private AcknowledgedIndex() {}

    /**
     * Returns the index, or empty if the caller may not read all keys, and so is not an administrator.
     *
     * @throws DeniedException if the credentials are not accepted
     */
    public static OptionalLong read(TenureClient client) {
        // Use a quorum read, because a new leader may serve a lease read before it has applied all acknowledged writes.
        Scan all = Scan.of(KeyRange.all()).withLimit(0).withReadOptions(ReadOptions.of(ReadMode.QUORUM));
        try {
            return OptionalLong.of(client.scan(all).index());
        } catch (DeniedException e) {
            // The status needs valid credentials, but no rights.
            if (client.status().nodes().stream().allMatch(node -> node.report().isEmpty())) {
                throw e;
            }
            return OptionalLong.empty();
        }
    }
}
