package io.tenure.gateway;

import io.tenure.model.StoreReader;
import io.tenure.raft.lease.Lease;
import io.tenure.stage.Clock;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** A lease read in single steps, for tests of other packages. */
public final class LeaseReadSteps {
    private final LeaseRead read;

    /** Every key has the hash {@code keyHash}. */
    public LeaseReadSteps(Supplier<Lease> published, StoreReader store, Clock clock, long keyHash) {
        read = new LeaseRead(published, store, clock, key -> keyHash);
    }

    public void start(String key) {
        read.start(key.getBytes(StandardCharsets.UTF_8));
    }

    /** Runs the next step, and returns whether more steps follow. */
    public boolean advance() {
        return read.advance();
    }

    /** The value read, or null if the key is absent. */
    public String value() {
        return read.keyValue() == null ? null : KeyValue.value(read.keyValue());
    }

    public LeaseRead read() {
        return read;
    }
}
