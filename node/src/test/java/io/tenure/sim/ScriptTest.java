package io.tenure.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.sim.scripts.Script;
import io.tenure.sim.world.Trace;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@ExtendWith(NoLeakDetection.class)
class ScriptTest {
    @ParameterizedTest
    @EnumSource(Script.class)
    void violatesNoInvariant(Script script) {
        // Formatting the trace takes longer than the run itself, so only a failed script is repeated with a trace.
        assertThat(Simulation.run(script, new Trace(0, false)).failure())
                .as(() -> Simulation.run(script, new Trace(200, true)).trace())
                .isEmpty();
    }
}
