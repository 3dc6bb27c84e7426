package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import org.junit.jupiter.api.Test;

/** Pins error texts that released versions depend on. If a test fails, restore the text in the product. */
class FixedReasonsTest {
    @Test
    void theErrorTextsForUnknownRequestsAreUnchanged() {
        ClientReply.Builder reply = ClientReply.newBuilder().setOutcome(Outcome.INVALID);
        assertThat(FixedReasons.NO_HISTORY_QUERY).isEqualTo("a history request needs a query");
        assertThat(FixedReasons.NO_OPERATION).isEqualTo("a request needs an operation");
        assertThat(FixedReasons.isUnknownRequest(
                        reply.setReason("a request needs an operation: set").build()))
                .isTrue();
        assertThat(FixedReasons.isUnknownRequest(
                        reply.setReason("the key is empty").build()))
                .isFalse();
    }

    @Test
    void theErrorTextForUnorderedMessagesIsUnchanged() {
        String released = "the leader does not order messages until all nodes are upgraded";
        assertThat(FixedReasons.NOT_ORDERED).isEqualTo(released);
        assertThat(FixedReasons.isNotOrdered(released)).isTrue();
    }

    @Test
    void theErrorTextForNeedingStorageFormat2IsUnchanged() {
        String released = "deletes, conditions, counters, transactions and binary (non-UTF-8) data are refused until X";
        assertThat(FixedReasons.needsFormat2("X")).isEqualTo(released);
        assertThat(FixedReasons.isNeedsFormat2(released)).isTrue();
        assertThat(FixedReasons.isNeedsFormat2("node 1 is refused until it rejoins"))
                .isFalse();
    }

    @Test
    void theErrorTextsOfUnjoinedNodesAreUnchanged() {
        String waiting = "this node has no data, and is waiting to join cluster \"c\"";
        String joining = "this node is joining cluster \"c\"";
        assertThat(FixedReasons.neverJoined("c")).isEqualTo(waiting);
        assertThat(FixedReasons.joining("c")).isEqualTo(joining);
        assertThat(FixedReasons.isNeverJoined("refused: " + waiting, "c")).isTrue();
        assertThat(FixedReasons.isNeverJoined("refused: " + joining, "c")).isFalse();
        assertThat(FixedReasons.isUnjoined("refused: " + joining, "c")).isTrue();
        assertThat(FixedReasons.isUnjoined("refused: " + waiting, "other")).isFalse();
    }
}
