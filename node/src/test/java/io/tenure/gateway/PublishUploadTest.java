package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.PublishParts;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.PublishRequest;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PublishUploadTest {
    private static final ByteString TEXT = ByteString.copyFromUtf8("0123456".repeat(10_000));

    @Test
    void randomMessagesFitTheSmallestFrameAndAreJoinedUnchanged() {
        SplittableRandom random = new SplittableRandom(1);
        for (int run = 0; run < 200; run++) {
            PublishRequest.Builder whole = PublishRequest.newBuilder();
            int bytesMax = 1 << random.nextInt(17);
            for (int left = random.nextInt(bytesMax < 100 ? 600 : 10); left >= 0; left--) {
                whole.addMessages(ChannelMessage.newBuilder()
                        .setChannel(TEXT.substring(0, Math.min(Limits.KEY_BYTES_MAX, random.nextInt(bytesMax))))
                        .setText(TEXT.substring(0, random.nextInt(bytesMax))));
            }
            PublishUpload upload = new PublishUpload(0, 5);
            for (ClientRequest part : PublishParts.split(
                    ClientRequest.newBuilder().setPublish(whole).build())) {
                assertThat(part.getSerializedSize()).isLessThan(Limits.clientFrameBytesMax(0));
                assertThat(PublishUpload.wrongWith(part.getPublish())).isNull();
                assertThat(upload.expects(part, 6))
                        .as("after a change of the users")
                        .isFalse();
                assertThat(upload.expects(part, 5)).isTrue();
                assertThat(upload.add(part.getPublish())).isNull();
            }
            assertThat(upload.messages()).isEqualTo(whole.getMessagesList());
        }
    }

    @Test
    void aMessageUploadThatNeverEndsIsRefused() {
        assertThat(firstRefusal(true)).startsWith("a message of ");
        assertThat(firstRefusal(false)).startsWith("a request may publish at most ");
    }

    private static String firstRefusal(boolean isContinued) {
        PublishUpload upload = new PublishUpload(0, 0);
        PublishRequest part = PublishRequest.newBuilder()
                .addMessages(ChannelMessage.newBuilder().setText(TEXT).setContinued(isContinued))
                .build();
        return Stream.generate(() -> upload.add(part))
                .limit(1000)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }
}
