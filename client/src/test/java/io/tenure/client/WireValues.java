package io.tenure.client;

import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.PastChange;

/** Creates the SDK's results for tests of other packages that have no cluster. */
public final class WireValues {
    private WireValues() {}

    public static KeyChange of(PastChange.Builder change) {
        return new KeyChange(change.build());
    }

    public static KeyEntry of(KeyState.Builder key) {
        return new KeyEntry(key.build());
    }
}
