package io.tenure.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.txn.LeaseEnding;
import io.tenure.raft.HardState;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftLog;
import io.tenure.raft.Recovered;
import io.tenure.raft.TimeReading;
import io.tenure.storage.entry.LineEncoder;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ExpiryTest {
    /**
     * The request may have arrived during the process pause, so a TTL measured from before the pause would expire
     * early.
     */
    @Test
    void aProcessPauseBeforeAWriteIsEvaluatedDoesNotShortenItsTtl() {
        Settings settings = Settings.parse(
                "node.yaml", "{nodeId: 0, clusterId: c, members: [{id: 0, peer: 'h:1', client: 'h:2'}]}");
        Recovered empty = new Recovered(HardState.INITIAL, 0, new RaftLog(), TimeReading.ZERO, null, null);
        Raft raft = new Raft(settings.toParameters(), empty, LineEncoder.FOR_CORE, new SplittableRandom(1), 0);
        AtomicLong clock = new AtomicLong();
        Expiry expiry = new Expiry(
                new ReplicaState(raft.view(), new StateMachine(), null, null, null, null, LeaseEnding.KEY_BYTES_MAX),
                0,
                clock::get,
                null,
                null,
                input -> {});
        expiry.beginTurn(clock.get());
        clock.addAndGet(500_000_000);

        assertThat(expiry.arrivalMillis()).isGreaterThan(raft.view().timeMillis() + 500);
    }
}
