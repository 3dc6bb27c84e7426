package io.tenure.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.RepairMessage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RepairPeerTest {
    private final RepairPeer peer = new RepairPeer(1);

    @Test
    void theTimeoutIsAMultipleOfTheLastRoundTrip() {
        peer.onAsked(millis(1_000));
        peer.onReply(millis(1_500));
        assertThat(peer.timeoutNanos()).isEqualTo(millis(2_000));
    }

    @Test
    void waitsLongerAfterEachRequestThatIsNotAnswered() {
        for (int i = 0; i < 3; i++) {
            peer.onAsked(millis(1_000L * i));
            peer.onTimeout();
        }
        assertThat(peer.timeoutNanos()).isEqualTo(millis(1_600));
        assertThat(peer.unanswered()).isEqualTo(3);
    }

    @Test
    void aResponseAfterARetryDoesNotChangeTheTimeout() {
        peer.onAsked(millis(0));
        peer.onTimeout();
        peer.onAsked(millis(400));
        peer.onReply(millis(401));
        assertThat(peer.timeoutNanos()).as("the answer may be to the first").isEqualTo(millis(400));
        peer.onAsked(millis(402));
        peer.onReply(millis(403));
        assertThat(peer.timeoutNanos()).isEqualTo(millis(200));
    }

    /**
     * In simulator seed 401423, a peer was unreachable for four seconds, and one lost response then cost ten seconds.
     */
    @Test
    void anUnreachablePeerDoesNotIncreaseTheTimeout() {
        for (int i = 0; i < 20; i++) {
            peer.onUnreachable(millis(200L * i));
        }
        peer.onAsked(millis(4_000));
        peer.onReply(millis(4_060));
        assertThat(peer.timeoutNanos()).isEqualTo(millis(240));
        assertThat(peer.unanswered()).isZero();
    }

    @Test
    void aPeersRefusalIsRememberedUntilItIsCleared() {
        RepairMessage.Reply reply = new RepairMessage.Reply(
                3, 7, new RepairMessage.Entries(5, 1, List.of()), null, new RepairMessage.Copy(false, false, 0));
        peer.onRefusal(reply, 5, millis(10));
        assertThat(peer.lacksEntries()).isTrue();
        assertThat(peer.hasRefusedAfter(millis(9))).isTrue();
        assertThat(peer.hasRefusedAfter(millis(10))).isFalse();
        peer.clearRefusal();
        assertThat(peer.lacksEntries()).isFalse();
    }

    @Test
    void aPeerWithAShorterLogIsAskedFromItsCommitIndex() {
        assertThat(peer.firstIndexToAsk(9)).isEqualTo(9);
        RepairMessage.Entries nothing = new RepairMessage.Entries(9, 1, List.of());
        RepairMessage.Copy copy = new RepairMessage.Copy(false, false, 0);
        peer.onRefusal(new RepairMessage.Reply(3, 7, nothing, null, copy), 9, millis(10));
        assertThat(peer.firstIndexToAsk(9)).isEqualTo(7);
        assertThat(peer.firstIndexToAsk(5))
                .as("its log reaches past that index")
                .isEqualTo(5);
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
