package io.tenure.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScriptTest {
    @ParameterizedTest
    @EnumSource(Script.class)
    void holds(Script script) {
        // Formatting the trace takes longer than the run itself, so only a failed script is repeated with a trace.
        assertThat(Simulation.run(script, new Story(0, false)).failure())
                .as(() -> Simulation.run(script, new Story(200, true)).story())
                .isEmpty();
    }
}
