package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class SnapshotCheckTest {
    @Test
    void eachHiddenKeyIsLeftOutOnceWhereverThePartsEnd() throws IOException {
        String hidden = "SET " + "\\xff".repeat(8) + "tenure/lease v\n";
        String lines = "tenure-snapshot 6\nlast 9 1\nSET a " + hidden + hidden.repeat(3) + "SET b v\n";
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(StandardCharsets.US_ASCII));
        ByteString snapshot = ByteString.copyFromUtf8(lines + "end 5 %08x\n".formatted(checksum.getValue()));

        for (int partBytes = 1; partBytes <= snapshot.size(); partBytes++) {
            SnapshotCheck check = new SnapshotCheck(0);
            for (int at = 0; at < snapshot.size(); at += partBytes) {
                var _ = check.add(snapshot.substring(at, Math.min(snapshot.size(), at + partBytes)));
            }
            assertThat(check.verify().keys()).as("parts of %d bytes", partBytes).isEqualTo(2);
        }
    }
}
