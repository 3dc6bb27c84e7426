package io.tenure.bench.fault.scenarios;

import java.io.IOException;
import java.util.List;

/** One scenario of the assignment. Its title states the steps and the expected result. */
public record AssignmentScenario(String title, Steps steps) {
    @FunctionalInterface
    public interface Steps {
        /**
         * Runs the scenario, and checks logs.txt and dump.txt.
         *
         * @return lines of evidence for the report
         * @throws IllegalStateException if a check fails
         */
        List<String> run() throws IOException, InterruptedException;
    }
}
