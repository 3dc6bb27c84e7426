package io.tenure.cli.cluster;

import io.tenure.client.ClusterStatus;
import io.tenure.protocol.NamedNumbers;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** The lines of {@code kv status} about TLS. A cluster without security has none. */
public final class SecurityStatus {
    private static final List<String> STAGES = List.of("off", "accept", "connect", "require");
    private static final long STAGE_REQUIRE = 3;
    private static final Duration SOON = Duration.ofDays(30);

    private SecurityStatus() {}

    /** Returns the lines, with the remaining validity of certificates as of {@code now}. */
    public static List<String> lines(ClusterStatus status, Instant now) {
        SortedMap<Integer, Long> stages = numbers(status, NamedNumbers.SECURITY_STAGE);
        if (stages.values().stream().allMatch(stage -> stage == 0)) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add("security stage: " + byNode(stages, SecurityStatus::stageName));
        SortedMap<Integer, Long> plaintext = numbers(status, NamedNumbers.PLAINTEXT_CONNECTIONS);
        // A node without security does not report this metric.
        plaintext.keySet().removeIf(node -> stages.get(node) == 0);
        long total = plaintext.values().stream().mapToLong(Long::longValue).sum();
        if (total > 0 || stages.containsValue(1L) || stages.containsValue(2L)) {
            lines.add("plaintext connections: " + byNode(plaintext, Long::toString));
        }
        addExpiry(lines, "node certificate", numbers(status, NamedNumbers.CERTIFICATE_EXPIRES_SECONDS), now);
        addExpiry(lines, "CA certificate", numbers(status, NamedNumbers.CA_EXPIRES_SECONDS), now);
        addClientExpiry(lines, status, now);
        return List.copyOf(lines);
    }

    private static void addClientExpiry(List<String> lines, ClusterStatus status, Instant now) {
        String prefix = NamedNumbers.CLIENT_CERTIFICATE_EXPIRES_SECONDS_OF;
        status.nodes().stream()
                .flatMap(node -> node.report().stream())
                .flatMap(report -> report.numbers().entrySet().stream())
                .filter(number -> number.getKey().startsWith(prefix))
                .min(Map.Entry.comparingByValue())
                .ifPresent(first -> lines.add(expiryLine(
                        "client certificate",
                        first.getValue(),
                        "of user " + first.getKey().substring(prefix.length()),
                        now)));
    }

    /** Returns this metric for each node that has sent metrics, with 0 where it is missing. */
    private static SortedMap<Integer, Long> numbers(ClusterStatus status, String name) {
        SortedMap<Integer, Long> byNode = new TreeMap<>();
        for (ClusterStatus.Node node : status.nodes()) {
            node.report()
                    .filter(report -> !report.numbers().isEmpty())
                    .ifPresent(report ->
                            byNode.put(node.id().orElseThrow(), report.numbers().getOrDefault(name, 0L)));
        }
        return byNode;
    }

    private static String stageName(long stage) {
        return stage >= 0 && stage <= STAGE_REQUIRE ? STAGES.get((int) stage) : Long.toString(stage);
    }

    private static String byNode(SortedMap<Integer, Long> values, LongFunction<String> text) {
        if (values.values().stream().distinct().count() == 1) {
            return text.apply(values.get(values.firstKey()))
                    + (values.size() == 1 ? " on node " : " on nodes ")
                    + values.keySet().stream().map(String::valueOf).collect(Collectors.joining(", "));
        }
        return values.entrySet().stream()
                .map(each -> text.apply(each.getValue()) + " on node " + each.getKey())
                .collect(Collectors.joining(", "));
    }

    private static void addExpiry(List<String> lines, String what, SortedMap<Integer, Long> seconds, Instant now) {
        seconds.entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .min(Map.Entry.comparingByValue())
                .ifPresent(first -> lines.add(expiryLine(what, first.getValue(), "on node " + first.getKey(), now)));
    }

    private static String expiryLine(String what, long epochSeconds, String whose, Instant now) {
        Instant expiry = Instant.ofEpochSecond(epochSeconds);
        Duration left = Duration.between(now, expiry);
        String days = left.toDays() == 1 ? "1 day" : left.toDays() + " days";
        String remark =
                left.isNegative() ? "EXPIRED" : "in " + days + (left.compareTo(SOON) < 0 ? "; RENEW IT SOON" : "");
        return "first " + what + " to expire: " + LocalDate.ofInstant(expiry, ZoneOffset.UTC) + " " + whose + " ("
                + remark + ")";
    }
}
