package io.tenure.sim.scripts;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.tenure.sim.NoLeakDetection;
import io.tenure.sim.world.Trace;
import io.tenure.sim.world.World;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link CenterScripts#loadShifts} with several seeds, because it depends on which frames are lost. */
@Tag("full")
@ExtendWith(NoLeakDetection.class)
final class ShiftingLoadTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void theLeaderMovesAtMostThreeTimesInHalfAnHour(long seed) {
        World world = new World(CenterScripts.world(seed), new SplittableRandom(seed), new Trace(0, false));

        assertThatCode(() -> CenterScripts.loadShifts(world)).doesNotThrowAnyException();
    }
}
