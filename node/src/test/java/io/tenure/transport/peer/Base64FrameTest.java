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
    /**
     * The entry itself must be recognized as too new, because a repair can request it without the earlier entry that
     * upgraded the storage format.
     */
    @Test
    void aValueInBase64IsTooNewForAPeerThatReadsStorageFormat3() {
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
