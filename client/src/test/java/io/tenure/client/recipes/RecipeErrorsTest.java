package io.tenure.client.recipes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.client.FakeCluster;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.TransactionReply;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A recipe that finds an unexpected value must name the key in its error. */
@Timeout(300)
final class RecipeErrorsTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final TenureClient client = TenureClient.connect(cluster.options());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void aNonNumericCounterFailsWithItsKeyInTheError() {
        client.set("visits", "many");
        cluster.script = (node, request) -> request.hasTransaction()
                ? done().setTransaction(TransactionReply.newBuilder().setSettled(true))
                : null;
        Counter counter = new Counter(client, "visits");

        assertThatThrownBy(counter::get)
                .isInstanceOf(NumberFormatException.class)
                .hasMessage("counter 'visits' is not an integer");
        assertThatThrownBy(() -> counter.add(2))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("counter 'visits' is not an integer, or adding 2");
    }

    @Test
    void aRegistryValueThatIsNotUtf8FailsWithItsKeyInTheError() {
        KeyState.Builder instance = KeyState.newBuilder()
                .setKey(ByteString.copyFromUtf8("up/a"))
                .setVersion(KeyVersion.newBuilder().setValue(ByteString.fromHex("ff")));
        cluster.script = (node, request) -> request.hasScan()
                ? done().setScan(ScanReply.newBuilder().setCount(1).addKeys(instance))
                : null;

        try (KeepAlive keepAlive = new KeepAlive(client, Duration.ofSeconds(10))) {
            assertThatThrownBy(new Registry(keepAlive, "up/")::instances)
                    .hasMessageStartingWith("the value of key \"up/a\" is not valid UTF-8");
        }
    }

    private static ClientReply.Builder done() {
        return ClientReply.newBuilder().setOutcome(Outcome.DONE);
    }
}
