package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MapEntry;
import com.google.protobuf.WireFormat;
import io.tenure.protocol.proto.NamedNumber;
import io.tenure.protocol.proto.NodeStatus;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Earlier versions declare the metrics in a status as {@code map<string, int64>}, so both encodings must be compatible.
 */
final class NamedNumbersTest {
    @Test
    void theMetricsMapOfAnOlderNodeIsParsed() throws Exception {
        // These bytes encode the entries b=300, a=0 and b=7.
        byte[] status = HexFormat.of().parseHex("6a060a016210ac02" + "6a050a01611000" + "6a050a01621007");
        assertThat(NamedNumbers.of(NodeStatus.parseFrom(status)))
                .containsExactly(Map.entry("a", 0L), Map.entry("b", 7L));
    }

    @Test
    void anOlderClientParsesEachMetricAsAMapEntry() throws Exception {
        MapEntry<String, Long> entries =
                MapEntry.newDefaultInstance(null, WireFormat.FieldType.STRING, "", WireFormat.FieldType.INT64, 0L);
        for (long value : new long[] {0, -1, 300, Long.MAX_VALUE}) {
            NamedNumber number =
                    NamedNumber.newBuilder().setName("a").setValue(value).build();
            MapEntry<String, Long> read = entries.getParserForType().parseFrom(number.toByteArray());
            assertThat(read.getKey()).isEqualTo("a");
            assertThat(read.getValue()).isEqualTo(value);
        }
    }

    @Test
    void aMissingNameDoesNotReadAsAbleToVote() {
        assertThat(NamedNumbers.voting(Map.of())).isEqualTo(NamedNumbers.Voting.UNREPORTED);
        assertThat(NamedNumbers.voting(Map.of("rejoining", 0L))).isEqualTo(NamedNumbers.Voting.ABLE);
        assertThat(NamedNumbers.voting(Map.of("rejoining", 1L, "refused", 0L)))
                .isEqualTo(NamedNumbers.Voting.REJOINING);
        assertThat(NamedNumbers.voting(Map.of("rejoining", 0L, "refused", 1L))).isEqualTo(NamedNumbers.Voting.REFUSED);
    }

    @Test
    void theLastCheckIsTheYoungestOfThoseThatHappened() {
        Map<String, Long> youngest = Map.of(
                "checkAgeMillis", 5L, "checkIndex", 9L, "checkEqual", 3L, "checkDifferent", 2L, "checkNotChecked", 1L);
        assertThat(NamedNumbers.lastCheck(
                        Stream.of(Map.of(), Map.of("checkAgeMillis", -1L), Map.of("checkAgeMillis", 7L), youngest)))
                .contains(new NamedNumbers.Check(5, 9, 3, 2, 1));
    }
}
