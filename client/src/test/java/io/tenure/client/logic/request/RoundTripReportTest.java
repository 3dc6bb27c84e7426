package io.tenure.client.logic.request;

import static io.tenure.client.logic.LogicScript.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.LogicScript.Sent;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.RoundTrip;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A long-lived client reports its round-trip times to the cluster. */
class RoundTripReportTest {
    private final LogicScript world = new LogicScript(1);

    @Test
    void roundTripsAreMeasuredAndThenReported() {
        world.asForwarder();
        ask();
        world.pass(2_900);
        ask();
        assertThat(world.sent).as("a short-lived client sends no probes").isEmpty();

        world.pass(200);
        List<Sent> first = askAndTakeProbes();
        assertThat(first)
                .hasSize(3)
                .allSatisfy(probe -> assertThat(roundTrips(probe)).isEmpty());
        for (Sent probe : first) {
            world.pass(10);
            world.answer(probe, reply(probe.node(), Outcome.DONE));
        }

        world.pass(1_000);
        List<Sent> second = askAndTakeProbes();
        assertThat(second).hasSize(3);
        assertThat(roundTrips(second.get(0)).stream().map(RoundTrip::getMicros))
                .containsExactlyInAnyOrder(10_000L, 20_000L, 30_000L);

        second.forEach(probe -> world.answer(probe, reply(probe.node(), Outcome.DONE)));
        world.pass(9_000);
        assertThat(askAndTakeProbes())
                .as("later probes are less frequent")
                .allMatch(idleTest -> roundTrips(idleTest).isEmpty());
    }

    private void ask() {
        world.get("k");
        world.done(world.next());
    }

    /** Runs a read, and returns the probes that were sent with it. */
    private List<Sent> askAndTakeProbes() {
        world.get("k");
        List<Sent> probes =
                world.sent.stream().filter(each -> each.request().hasStatus()).toList();
        world.sent.removeAll(probes);
        world.done(world.next());
        return probes;
    }

    private static List<RoundTrip> roundTrips(Sent probe) {
        return probe.request().getStatus().getRoundTripsList();
    }
}
