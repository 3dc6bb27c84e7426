package io.tenure.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests whom a node admits while it has no data and waits for {@code kv init}. */
final class WaitingNodeTest {
    @Test
    void aPeerMayReturnWithItsRealDiskOnlyWhileThisNodeWaits() {
        AtomicBoolean waits = new AtomicBoolean(true);
        KnownPeers known = new KnownPeers(List.of(new KnownPeer(1, 10, 1, 1)), peers -> {});
        known.acceptOtherDirectoriesWhile(waits::get);

        assertThat(known.admit(new KnownPeer(1, 20, 5, 2), false)).isNull();
        assertThat(known.incarnationOf(1)).isEqualTo(20);

        waits.set(false);
        assertThat(known.admit(new KnownPeer(1, 30, 1, 3), false)).contains("a different data directory");
    }
}
