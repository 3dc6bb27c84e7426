package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Pins error texts that released versions depend on. If a test fails, restore the text in the product. */
class FixedReasonsTest {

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
