package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.RepairReply;
import io.tenure.raft.Entry;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.SampleValues;
import java.util.List;
import org.junit.jupiter.api.Test;

final class Base64FrameTest {
    /** A repair can ask for an entry without the upgrade that precedes it. */
    @Test
    void aValueInBase64IsTooNewForAPeerThatReadsFormat3() {
        assertThat(FrameFormat.exceeds(repairOfBinaryValue(Format.THIRD), Format.THIRD))
                .isFalse();
        assertThat(FrameFormat.exceeds(repairOfBinaryValue(Format.FOURTH), Format.THIRD))
                .isTrue();
        assertThat(FrameFormat.exceeds(repairOfBinaryValue(Format.FOURTH), Format.FOURTH))
                .isFalse();
    }

    private static PeerFrame repairOfBinaryValue(int format) {
        Entry entry = SampleValues.set("k", new byte[] {-1, -1, -1}, format);
        return PeerFrame.newBuilder()
                .setRepairReply(RepairReply.newBuilder().setBatch(BatchCodec.encode(List.of(entry))))
                .build();
    }
}
