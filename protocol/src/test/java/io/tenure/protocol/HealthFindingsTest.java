package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HealthFindingsTest {
    private final Map<Integer, Map<String, Long>> numbers = new HashMap<>();

    @Test
    void aLinkIsReportedAsCutOnlyIfTheNodeAtItsFarEndIsRunning() {
        report(0, "linkTo2", 4);
        report(1, "linkTo2", 4);
        assertThat(findings()).isEmpty();
        report(1, "linkTo2", 0);
        assertThat(findings()).singleElement().asString().startsWith("the link between nodes 0 and 2 is cut");
    }

    @Test
    void aNodeThatHasJustStartedOrPausedIsNotReportedAsAFaultyLink() {
        report(0, "linkTo2", 4);
        report(2, "linkTo1", 0);
        assertThat(findings()).isEmpty();
        report(2, "linkTo0", 0);
        assertThat(findings()).isEmpty();
    }

    @Test
    void aBadLinkThatCanMoveLeadershipIsShownEvenIfOnlyOneEndSeesIt() {
        report(0, "linkTo2", 2);
        report(2, "linkTo0", 1);
        assertThat(findings()).singleElement().asString().startsWith("the link between nodes 0 and 2 is bad");
    }

    @Test
    void saturationAndSlowDisksAreReportedWithTheirMeasurements() {
        report(0, "linkTo1", 1);
        report(0, "linkTo1BytesPerSecond", 2_500_000);
        report(1, "linkTo0", 0);
        report(1, "diskSlow", 1);
        report(1, "fsyncMicros", 500_000);
        assertThat(findings())
                .containsExactly(
                        "the link between nodes 0 and 1 is saturated: it carries 20.0 Mbit/s, and messages wait in queues",
                        "the disk of node 1 is slow: syncing a write takes about 500 ms");
    }

    @Test
    void membersThatDifferInQuorumReadsAreReportedUnlessTheyAreSilent() {
        report(0, "quorumReads", 1);
        report(1, "quorumReads", 1);
        assertThat(findings()).isEmpty();

        report(2, "keys", 5); // An older version does not report the setting.
        assertThat(findings())
                .containsExactly(
                        "only some members have quorumReads: it is off on node 2, so reads still rely on clocks");
    }

    @Test
    void votersWhoseSettingsDisagreeAreNamed() {
        report(0, SharedSettings.EARLY_COMMIT.numberName("true"), 1);
        report(1, SharedSettings.EARLY_COMMIT.numberName("true"), 1);
        report(2, "keys", 5);
        assertThat(findings()).as("version 0.11.0").isEmpty();

        report(2, SharedSettings.EARLY_COMMIT.numberName("false"), 0);
        assertThat(findings()).as("a learner").isEmpty();

        report(2, SharedSettings.EARLY_COMMIT.numberName("false"), 1);
        assertThat(findings())
                .containsExactly(
                        "the voters' settings disagree on earlyCommit: node 2 has false; node 0 and node 1 have true");

        report(0, SharedSettings.TIMING.numberName("profile geo"), 1);
        report(2, SharedSettings.TIMING.numberName("profile lan"), 1);
        assertThat(findings())
                .as("early commit follows the timing")
                .containsExactly(
                        "the voters' settings disagree on timing: node 0 has profile geo; node 2 has profile lan");
    }

    @Test
    void aRefusalIsNotReportedAsACutLink() {
        report(0, "linkTo2", 4);
        report(2, "linkTo0", 4);
        report(0, "refusedLinks", 1);
        assertThat(findings()).containsExactly("nodes 0 and 2 are not connected: a handshake is refused");
        report(2, "awaitsInit", 1);
        assertThat(findings()).singleElement().asString().endsWith("node 2 has no data, and waits");
        report(0, "refusedLinks", 0);
        report(2, "refused", 1);
        assertThat(findings()).singleElement().asString().contains("node 2 is refused");
    }

    private void report(int node, String name, long value) {
        numbers.computeIfAbsent(node, id -> new HashMap<>(Map.of("diskSlow", 0L)))
                .put(name, value);
    }

    private List<String> findings() {
        return new HealthFindings(numbers)
                .among(List.of(0, 1, 2)).stream()
                        .map(found -> found.brief() + ": " + found.detail())
                        .toList();
    }
}
