package io.tenure.cli.cluster;

import io.tenure.client.ClusterStatus;
import io.tenure.protocol.NamedNumbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the nodes report about consistency checks. Secured nodes report only to callers with the monitor role. */
public final class CheckStatus {
    private CheckStatus() {}

    /** The lines for {@code kv status}. */
    public static List<String> lines(ClusterStatus status) {
        List<String> lines = new ArrayList<>();
        lastCheck(status)
                .ifPresent(last -> lines.add("last consistency check: " + last.ageMillis() / 1000
                        + " s ago at index " + last.index() + "; " + last.equal() + " equal, "
                        + last.different() + " different, " + last.notChecked() + " not checked"));
        List<String> warnings = warnings(status);
        lines.addAll(warnings);
        if (warnings.isEmpty()
                && status.nodes().stream()
                        .anyMatch(node -> numbersOf(node).getOrDefault(NamedNumbers.CHECK_DIFFERENCES, 0L) > 0)) {
            lines.add("an earlier check found a difference; the logs of the nodes have the details");
        }
        return lines;
    }

    /** Returns warnings about data differences between members that an operator has yet to resolve. */
    public static List<String> warnings(ClusterStatus status) {
        List<String> warnings = new ArrayList<>();
        for (ClusterStatus.Node node : status.nodes()) {
            long index = numbersOf(node).getOrDefault(NamedNumbers.CHECK_DIFFERED_AT_INDEX, 0L);
            if (index > 0) {
                warnings.add(
                        "warning: the data of node " + node.id().orElseThrow() + " differed from the majority at index "
                                + index + "; see docs/failures.md#if-a-member-differs");
            }
        }
        if (warnings.isEmpty()
                && lastCheck(status).filter(last -> last.different() > 0).isPresent()) {
            warnings.add("warning: the members had different data in the last check; run 'kv check'");
        }
        return warnings;
    }

    private static Optional<NamedNumbers.Check> lastCheck(ClusterStatus status) {
        return NamedNumbers.lastCheck(status.nodes().stream().map(CheckStatus::numbersOf));
    }

    private static Map<String, Long> numbersOf(ClusterStatus.Node node) {
        return node.report().map(ClusterStatus.Report::numbers).orElse(Map.of());
    }
}
