package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A comparison goes on with the next system after an {@link IOException}. */
final class DriverProcessTest {
    @Test
    void aTruncatedResponseIsAnIoError() {
        assertThatThrownBy(() -> DriverProcess.parse("{\"ops\":"))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("Unexpected end-of-input");
    }
}
