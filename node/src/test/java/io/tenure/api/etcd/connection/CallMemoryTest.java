package io.tenure.api.etcd.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.ScriptedPort;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.transport.Await;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** What both transports count for a call. */
final class CallMemoryTest {
    @Test
    void aTokenIsCounted() throws Exception {
        try (ScriptedPort port = new ScriptedPort(64 << 20, 100)) {
            var client = port.connect();
            for (int i = 0; i < 200; i++) {
                client.open(Rpc.WATCH, CallOptions.NONE.with("token", i + "x".repeat(7_000)));
                port.nextCall();
            }
            assertThat(port.get(port.memory::usedBytes)).isGreaterThan(200 * 7_000);
        }
    }

    @Test
    void aJsonWriteStaysCountedForAsLongAsTheNodeHoldsIt() throws Exception {
        try (ScriptedPort port = new ScriptedPort(64 << 20, 100);
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.portNumber)) {
            String body = "{\"key\":\"YQ==\",\"value\":\"" + "AAAA".repeat(100_000) + "\"}";
            String head = "POST /v3/kv/put HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n";
            socket.getOutputStream().write((head + body).getBytes(US_ASCII));
            ScriptedPort.Served served = port.nextCall();
            served.nextRequest();
            Runnable release = port.get(() -> {
                Runnable kept = served.call.keepMemory();
                served.call.end(StatusCode.DEADLINE_EXCEEDED, "late");
                return kept;
            });
            long keptBytes = port.get(port.memory::usedBytes);
            port.run(release);
            Await.until("the release", () -> port.get(port.memory::usedBytes) <= keptBytes - 300_000);
        }
    }
}
