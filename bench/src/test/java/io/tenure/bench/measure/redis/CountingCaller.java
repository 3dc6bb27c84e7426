package io.tenure.bench.measure.redis;

import io.tenure.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Repeats INCR on one key. Read its fields only after it has stopped. */
final class CountingCaller extends Caller {
    final List<Long> sums = new ArrayList<>();

    /** The number of INCRs that took effect but whose result was lost. */
    long lost;

    /** The number of INCRs with an unknown outcome. */
    long unknown;

    private final List<String[]> commands;

    CountingCaller(String key, int port, int pipeline) {
        super(port);
        commands = Collections.nCopies(pipeline, new String[] {"INCR", key});
    }

    @Override
    List<String[]> next() {
        return commands;
    }

    @Override
    void note(List<String[]> sent, List<Answer> answers) {
        for (Answer answer : answers) {
            if (answer.isLost()) {
                lost++;
            } else if (answer.outcome() == Outcome.UNKNOWN) {
                unknown++;
            } else if (answer.outcome() == Outcome.OK) {
                sums.add(Long.parseLong(answer.text().substring(1)));
            }
        }
    }
}
