package io.tenure.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScriptTest {
    @ParameterizedTest
    @EnumSource(Script.class)
    void holds(Script script) {
        // To put a story into words takes longer than to play it.
        assertThat(Simulation.run(script, new Story(0, false)).failure())
                .as(() -> Simulation.run(script, new Story(200, true)).story())
                .isEmpty();
    }
}
