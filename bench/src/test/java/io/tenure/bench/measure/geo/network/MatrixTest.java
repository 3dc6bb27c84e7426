package io.tenure.bench.measure.geo.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

@Tag("measuring")
final class MatrixTest {
    static final List<String> KNOWN = Matrix.KNOWN;

    @ParameterizedTest
    @FieldSource("KNOWN")
    void builtInMatricesAreSymmetric(String name) throws Exception {
        Matrix matrix = Matrix.of(name);
        for (String from : matrix.regions()) {
            assertThat(matrix.roundTripMillis(from, from)).isEqualTo(0.3);
            for (String to : matrix.regions()) {
                assertThat(matrix.route(from, to)).isEqualTo(matrix.route(to, from));
            }
        }
    }

    @Test
    void builtInMatricesYieldTheExpectedLeadersAndLowerBounds() throws Exception {
        RttTable wide = Matrix.of("gcp3").roundTrips();
        assertThat(wide.regions()).containsExactly("us-east1", "europe-west1", "asia-northeast1");
        assertThat(wide.bestLeader()).isEqualTo("us-east1");
        assertThat(wide.toMajority("asia-northeast1", wide.regions())).isEqualTo(155.3);
        RttTable five = Matrix.of("gcp5").roundTrips();
        assertThat(five.bestLeader()).isEqualTo("us-central1");
        assertThat(five.toMajority("us-central1", five.regions())).isEqualTo(35.0);
        assertThat(five.toMajority("asia-northeast1", five.regions())).isEqualTo(126.9);
        assertThat(LowerBound.TO_LEADER_AND_MAJORITY.millis(five, "europe-west1", "us-central1"))
                .isEqualTo(139.9);
        assertThat(LowerBound.TO_LEADER.millis(five, "europe-west1", "us-central1"))
                .isEqualTo(104.9);
        assertThat(LowerBound.TO_NEAREST_AND_LEADER.millis(five, "europe-west1", "us-central1"))
                .isEqualTo(105.2);
        assertThat(LowerBound.TO_NEAREST_AND_LEADER.millis(five, "us-central1", "us-central1"))
                .isEqualTo(0.3);
        assertThat(LowerBound.TO_NEAREST.millis(five, "europe-west1", "us-central1"))
                .isEqualTo(0.3);
        assertThat(Matrix.of("gcp3us").roundTrips().bestLeader()).isEqualTo("us-central1");
    }

    @Test
    void aMatrixFileIsReadInCommonEncodingsAndLineEndings() {
        String text = "# of Zo\u00eb\na a rtt=0\n";
        List<String> lines = text.lines().toList();
        assertThat(MatrixFile.lines(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(lines);
        assertThat(MatrixFile.lines(text.getBytes(StandardCharsets.UTF_16))).isEqualTo(lines);
        String windows = "\ufeff" + text.replace("\n", "\r\n").replace("a rtt", "a\u00a0rtt");
        assertThat(MatrixFile.lines(windows.getBytes(StandardCharsets.UTF_8))).isEqualTo(lines);
        assertThat(MatrixFile.lines(windows.getBytes(StandardCharsets.UTF_16LE)))
                .isEqualTo(lines);
        assertThat(MatrixFile.lines(text.getBytes(StandardCharsets.ISO_8859_1))).endsWith("a a rtt=0");
    }

    @Test
    void allRouteOptionsAreParsed() {
        Matrix matrix = MatrixFile.parse(
                "m",
                "m.matrix",
                List.of(
                        "# a comment",
                        "",
                        "a a rtt=0",
                        "b b rtt=0 # another",
                        "a b rtt=20",
                        "b > a delay=3 jitter=1.5 mbit=8 life=60",
                        "a > b cut"));
        assertThat(matrix.regions()).containsExactly("a", "b");
        assertThat(matrix.route("a", "b")).isEqualTo(LinkConditions.delayed(Duration.ofMillis(10)));
        assertThat(matrix.route("b", "a"))
                .isEqualTo(new LinkConditions(
                        Duration.ofMillis(3), Duration.ofNanos(1_500_000), 1_000_000, Duration.ofMinutes(1), Cut.NONE));
        assertThat(matrix.roundTripMillis("b", "a")).isEqualTo(13);
        assertThat(matrix.cuts()).containsExactly(new Matrix.Route("a", "b"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a b           | m:1: a line takes: FROM TO rtt=MS, or: FROM > TO delay=MS, or: FROM > TO cut",
                "a b delay=1   | m:1: a round trip takes rtt=MS",
                "a > b rtt=1   | m:1: a one-way route takes delay=MS",
                "a b cut       | m:1: 'cut' is none of rtt=, delay=, jitter=, mbit=, life=",
                "a > b cut     | m has no route from a to a",
                "a b rtt=x     | m:1: 'rtt=x' has no number",
                "a b rtt=-1    | m:1: 'rtt=-1' is not in 0..1000000",
                "a b rtt=1 c=2 | m:1: 'c=2' is none of rtt=, delay=, jitter=, mbit=, life=",
                "a b rtt=1     | m has no route from a to a",
                "#             | m names no regions"
            })
    void aMalformedMatrixIsRejectedWithTheReason(String line, String message) {
        assertThatThrownBy(() -> MatrixFile.parse("m", "m", List.of(line)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    @Test
    void theErrorForAnUnknownMatrixListsTheBuiltInOnes() {
        assertThatThrownBy(() -> Matrix.of("gcp4"))
                .hasMessage("there is no matrix gcp4; known are gcp3, gcp3us, gcp5, or name a file");
        assertThat(Path.of("gcp4")).doesNotExist();
    }
}
