package io.tenure.reference;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyVersion;
import java.util.Map;

/**
 * The limits of a cluster.
 *
 * @param changedKeysMax the keys that one transaction changes, or one read returns
 * @param stepsMax the steps of one transaction, and also its conditions
 */
public record Sizes(int keyBytesMax, int valueBytesMax, int changedKeysMax, int stepsMax, int pageKeysMax) {
    private static final int ANY = Integer.MAX_VALUE;
    public static final Sizes UNLIMITED = new Sizes(ANY, ANY, ANY, ANY, ANY);

    /** Whether one revision can have these changes of a state at {@code revision}. */
    public boolean fit(Map<ByteString, KeyVersion> changed, long revision) {
        long bytes = changed.entrySet().stream()
                .mapToLong(each -> (long) each.getKey().size()
                        + (each.getValue().getRevision() > revision
                                ? each.getValue().getValue().size()
                                : 0))
                .sum();
        return changed.size() <= changedKeysMax && bytes <= (long) valueBytesMax + keyBytesMax;
    }
}
