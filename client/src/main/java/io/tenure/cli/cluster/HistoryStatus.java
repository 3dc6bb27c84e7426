package io.tenure.cli.cluster;

import io.tenure.client.ClusterStatus;
import io.tenure.protocol.NamedNumbers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How far back the history reaches. Secured nodes report only to callers with the monitor role. */
public final class HistoryStatus {
    /**
     * Smaller differences in the length of history are ignored, because even nodes that started together differ by
     * seconds.
     */
    private static final long NOTABLE_MILLIS = 10_000;

    private static final long NONE = Long.MAX_VALUE;

    /** The oldest revision and time that a set of nodes can still read. */
    private record Reach(long revision, long millis) {
        static Reach without(ClusterStatus status, List<Integer> ids) {
            return new Reach(
                    least(status, ids, NamedNumbers.HISTORY_OLDEST_REVISION, 0),
                    least(status, ids, NamedNumbers.HISTORY_OLDEST_MILLIS, 1));
        }

        boolean isShorterThan(Reach other) {
            return revision > other.revision || millis - other.millis > NOTABLE_MILLIS;
        }

        String text() {
            return "revision " + revision
                    + (millis == NONE ? "" : ", and by time to " + Instant.ofEpochSecond((millis + 999) / 1000));
        }
    }

    private HistoryStatus() {}

    /**
     * The line for {@code kv status}. A read uses any node that has the state, so the line shows the longest history.
     */
    static Optional<String> line(ClusterStatus status) {
        Reach all = Reach.without(status, List.of());
        String onlyCopy = status.nodes().stream()
                .flatMap(node -> node.id().stream().boxed())
                .flatMap(id -> Stream.of(Reach.without(status, List.of(id)))
                        .filter(rest -> rest.revision != NONE && rest.isShorterThan(all))
                        .map(rest -> "; without node " + id + ", only to " + rest.text()))
                .collect(Collectors.joining());
        return all.revision == NONE
                ? Optional.empty()
                : Optional.of("history: reaches back to " + all.text() + onlyCopy);
    }

    /** Returns a warning if the other nodes that respond have a shorter history than these members. */
    public static Optional<String> lossByRemoving(ClusterStatus status, List<Integer> ids) {
        Reach all = Reach.without(status, List.of());
        Reach rest = Reach.without(status, ids);
        if (!rest.isShorterThan(all)) {
            return Optional.empty();
        }
        return Optional.of("this change shortens the history, which is not copied between members. It reaches back to "
                + all.text() + ". On the remaining members that respond, "
                + (rest.revision == NONE ? "there is none" : "it reaches only to " + rest.text()));
    }

    private static long least(ClusterStatus status, List<Integer> excludedIds, String name, long validMin) {
        return status.nodes().stream()
                .filter(node -> node.id().stream().noneMatch(excludedIds::contains))
                .flatMap(node -> node.report().stream())
                .filter(report -> !report.role().equals(ClusterStatus.Report.REMOVED))
                .mapToLong(report -> report.numbers().getOrDefault(name, NONE))
                .filter(number -> number >= validMin)
                .min()
                .orElse(NONE);
    }
}
