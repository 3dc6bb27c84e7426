package io.tenure.bench.measure.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.bench.measure.redis.RedisTraffic.Verb;
import io.tenure.bench.measure.redis.RedisTraffic.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the Redis load generator validates replies. If it counted wrong replies as successes, any server would
 * look fast.
 */
@Tag("measuring")
final class RespLoadTest {
    private static final RedisTraffic SETS = new RedisTraffic(Verb.SET, 2, Wait.AFTER_PIPELINE);

    @Test
    void correctRepliesCountAsSuccesses() throws IOException {
        assertThat(respond(SETS, "+OK\r\n+OK\r\n:1\r\n")).isTrue();
        assertThat(respond(new RedisTraffic(Verb.SET, 2, Wait.AFTER_EACH), "+OK\r\n:2\r\n+OK\r\n:1\r\n"))
                .isTrue();
        assertThat(respond(new RedisTraffic(Verb.GET, 2, Wait.NEVER), value(0) + value(1)))
                .isTrue();
    }

    @Test
    void anErrorReplyDoesNotCountAsASuccess() throws IOException {
        assertThat(respond(SETS, "+OK\r\n-CLUSTERDOWN no leader\r\n:1\r\n")).isFalse();
    }

    @Test
    void anUnexpectedReplyAbortsTheLoad() {
        RedisTraffic gets = new RedisTraffic(Verb.GET, 2, Wait.NEVER);
        assertThatThrownBy(() -> respond(SETS, "+OK\r\n+OK\r\n:0\r\n")).hasMessage("unexpected reply to SET: :0");
        assertThatThrownBy(() -> respond(SETS, "+OK\r\n+OK\r\n:1\r\n+OK\r\n")).hasMessageContaining("unexpected reply");
        assertThatThrownBy(() -> respond(gets, value(0) + "$-1\r\n")).hasMessageContaining("unexpected reply");
        assertThatThrownBy(() -> respond(gets, value(0) + value(0))).hasMessageContaining("unexpected reply");
        assertThatThrownBy(() -> respond(gets, value(0) + value(1).replaceFirst("[a-z]\r", "?\r")))
                .hasMessageContaining("unexpected reply");
    }

    @Test
    void aTruncatedReplyIsReportedAsIncomplete() {
        byte[] bytes = value(1).getBytes(StandardCharsets.US_ASCII);
        for (int limit = 0; limit < bytes.length; limit++) {
            assertThat(RespMessages.endOfReply(bytes, 0, limit)).isEqualTo(-1);
        }
        assertThat(RespMessages.endOfReply(bytes, 0, bytes.length)).isEqualTo(bytes.length);
    }

    /** Returns a key's value as a bulk string, which is the same in a SET and in the reply to a GET. */
    private static String value(int key) {
        ByteBuffer set = ByteBuffer.allocate(RespMessages.BYTES_MAX);
        new RespMessages(2).putSet(set, key, new SplittableRandom());
        String text = StandardCharsets.US_ASCII.decode(set.flip()).toString();
        return text.substring(text.lastIndexOf('$'));
    }

    /** Sends these replies to a pipeline for two keys, and returns whether the load counts them as successful. */
    private static boolean respond(RedisTraffic traffic, String responses) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RespLoad load = new RespLoad(server.getLocalPort(), 1, 2, traffic);
                Socket socket = server.accept()) {
            socket.getOutputStream().write(responses.getBytes(StandardCharsets.US_ASCII));
            return load.coverAllKeys();
        }
    }
}
