package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MapEntry;
import com.google.protobuf.WireFormat;
import io.tenure.protocol.proto.NamedNumber;
import io.tenure.protocol.proto.NodeStatus;
import java.util.HexFormat;
import java.util.Map;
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
}
