package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RequestTraceTest implements RequestListener {
    private final List<String> values = new ArrayList<>();
    private int longLinesLeft = 1;

    @Override
    public boolean takesLong() {
        return longLinesLeft-- > 0;
    }

    @Override
    public void received(String operation, String key, String value) {
        values.add(value);
    }

    @Test
    void longValuesBeyondTheirLimitAreTruncatedBetweenTwoCharacters() {
        String longValue = "日".repeat(1000);
        new RequestTrace(this).transaction(List.of(set("a"), set(longValue), set(longValue), set("b")));
        assertThat(values).containsExactly("a", longValue, "日".repeat(170) + "...", "b");
    }

    @Test
    void aLongBinaryValueShowsOnlyItsStart() {
        ByteString binary = ByteString.fromHex("ff" + "61".repeat(1000));
        new RequestTrace(this)
                .transaction(List.of(set("").toBuilder().setValue(binary).build()));
        assertThat(values).containsExactly("\ufffd" + "a".repeat(63) + "...");
    }

    private static KeyStep set(String value) {
        return KeyStep.newBuilder()
                .setKind(StepKind.SET)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }
}
