package io.tenure.processes.redis;

import io.tenure.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Repeats INCR on one key. Read its fields only after it has stopped. */
final class CountingClient extends PipelineClient {
    final List<Long> sums = new ArrayList<>();

    /** The number of INCRs that took effect but whose result was lost. */
    long lost;

    /** The number of INCRs with an unknown outcome. */
    long unknown;

    private final List<String[]> commands;

    CountingClient(String key, int port, int pipeline) {
        super(port);
        commands = Collections.nCopies(pipeline, new String[] {"INCR", key});
    }

    @Override
    List<String[]> next() {
        return commands;
    }

    @Override
    void record(List<String[]> sent, List<RecordedReply> responses) {
        for (RecordedReply response : responses) {
            if (response.isLost()) {
                lost++;
            } else if (response.outcome() == Outcome.UNKNOWN) {
                unknown++;
            } else if (response.outcome() == Outcome.OK) {
                sums.add(Long.parseLong(response.text().substring(1)));
            }
        }
    }
}
