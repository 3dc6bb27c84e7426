package io.tenure.client.logic.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.protocol.SocketErrors;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An error names the MTU if connections open, but then carry nothing. */
final class LargePacketsTest {
    private final LogicScript script = new LogicScript(1, List.of("h0:7200"));

    @Test
    void aResponseThatIsLostOnConnectionAfterConnectionNamesTheMtu() {
        long read = script.get("large");
        script.pass(4_000);
        script.logic.close(script.now, "the caller gave up");
        script.runActions();
        assertThat(script.failed(read).reason())
                .contains("If node 0 at h0:7200 is")
                .endsWith(SocketErrors.CHECK_MTU);
    }

    @Test
    void aHandshakeThatHangsNamesTheMtu() {
        script.paused.add(0);
        long read = script.get("k");
        script.pass(LogicScript.DEADLINE_MILLIS);
        assertThat(script.failed(read).reason()).endsWith(SocketErrors.CHECK_MTU);
    }

    @Test
    void aNodeThatIsDownDoesNot() {
        script.down.add(0);
        long read = script.get("k");
        script.pass(LogicScript.DEADLINE_MILLIS);
        assertThat(script.failed(read).reason()).doesNotContain("MTU");
    }
}
