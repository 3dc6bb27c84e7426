package io.tenure.api.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.Reply;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the decoder with corrupt input, because its input comes from the worker process, which runs untrusted scripts.
 */
final class ScriptValuesTest {
    @Test
    void corruptValuesAreDecodedOrRefusedWithoutAnException() throws IOException {
        Reply reply =
                Reply.array(Reply.of(1), Reply.of("text"), Reply.NULL, Reply.array(Reply.OK, new Reply.Failure("ERR")));
        ByteString.Output out = ByteString.newOutput();
        ScriptValues.write(reply, new DataOutputStream(out));
        ByteString valid = out.toByteString();
        assertThat(ScriptValues.decode(valid)).contains(reply);
        for (int place = 0; place < valid.size(); place++) {
            assertThat(ScriptValues.decode(valid.substring(0, place))).isEmpty();
            byte[] corrupt = valid.toByteArray();
            for (int change = 1; change < 256; change++) {
                corrupt[place]++;
                assertThat(ScriptValues.decode(ByteString.copyFrom(corrupt))).isNotEqualTo(Optional.of(reply));
            }
        }
    }
}
