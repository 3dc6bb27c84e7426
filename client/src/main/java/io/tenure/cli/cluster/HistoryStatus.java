package io.tenure.cli.cluster;

import io.tenure.client.ClusterStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** How far back the history reaches. Older nodes report nothing, and secured ones report only to a monitor. */
final class HistoryStatus {
    private HistoryStatus() {}

    /** The line for {@code kv status}. A read uses any node that has the state, so the longest history counts. */
    static Optional<String> line(ClusterStatus status) {
        String time = numbers(status, "historyOldestMillis")
                .filter(millis -> millis > 0)
                .min(Long::compare)
                .map(millis -> ", and by time to " + Instant.ofEpochSecond((millis + 999) / 1000))
                .orElse("");
        return numbers(status, "historyOldestRevision")
                .filter(revision -> revision >= 0)
                .min(Long::compare)
                .map(revision -> "history: reaches back to revision " + revision + time);
    }

    private static Stream<Long> numbers(ClusterStatus status, String name) {
        return status.nodes().stream()
                .flatMap(node -> node.report().stream())
                .flatMap(report -> Stream.ofNullable(report.numbers().get(name)));
    }
}
