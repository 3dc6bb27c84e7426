package io.tenure.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerInboxTest {
    private final AtomicInteger wakeups = new AtomicInteger();
    private final PeerInbox inbox = new PeerInbox(List.of(0, 2, 5), 4, wakeups::incrementAndGet);

    @Test
    void aFloodingPeerLosesOnlyItsOwnMessages() {
        for (int i = 0; i < 4; i++) {
            assertThat(offer(2)).isTrue();
        }
        assertThat(offer(2)).isFalse();
        assertThat(offer(5)).isTrue();
        assertThat(wakeups).hasValue(5);
    }

    @Test
    void peersAreDrainedRoundRobin() {
        for (int from : new int[] {2, 2, 2, 2, 0, 5, 5}) {
            offer(from);
        }

        assertThat(drained(3)).containsExactly(0, 2, 5, 2, 5, 2);
        assertThat(inbox.isEmpty()).isFalse();
        assertThat(drained(3)).containsExactly(2);
        assertThat(inbox.isEmpty()).isTrue();
    }

    @Test
    void aNewPeerGetsAQueueAndARemovedOneLosesIt() {
        offer(1);
        offer(5);
        inbox.forget(peer -> peer == 5);
        assertThat(drained(4)).containsExactly(1);
    }

    private List<Integer> drained(int countOfEachMax) {
        List<Integer> senders = new ArrayList<>();
        inbox.drain((from, message) -> senders.add(from), countOfEachMax);
        return senders;
    }

    private boolean offer(int peer) {
        return inbox.offer(peer, new Ping(1));
    }
}
