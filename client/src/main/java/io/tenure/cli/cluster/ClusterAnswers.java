package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Format;
import io.tenure.client.ClusterStatus;
import io.tenure.client.RoutedStatus;
import io.tenure.client.TransferResult;
import io.tenure.protocol.NamedNumbers;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/** The output of {@code kv health}, {@code kv status} and {@code kv transfer}. */
final class ClusterAnswers {
    private static final List<String> COLUMNS = List.of(
            "NODE",
            "ADDRESS",
            "ROLE",
            "TERM",
            "LEADER",
            "LEASE LEFT",
            "BEAT/LEASE/ELECTION MS",
            "LAST",
            "COMMIT",
            "MEMORY MIB",
            "VERSION",
            "FORMAT",
            "");

    private ClusterAnswers() {}

    static void printHealthy(PrintWriter out, Format format, int leader, String finding) {
        if (format == Format.TEXT) {
            out.println("healthy: node " + leader + " is the leader, and " + finding);
            return;
        }
        Answers.printJson(out, json -> {
            json.writeBooleanProperty("healthy", true);
            json.writeNumberProperty("leader", leader);
        });
    }

    static void printUnhealthyAsJson(PrintWriter out, String error) {
        Answers.printJson(out, json -> {
            json.writeBooleanProperty("healthy", false);
            json.writeStringProperty("error", error);
        });
    }

    static void printTransfer(PrintWriter out, Format format, TransferResult result) {
        if (format == Format.TEXT) {
            out.println("node " + result.leader() + " leads");
            return;
        }
        Answers.printJson(out, json -> {
            json.writeStringProperty("outcome", "done");
            json.writeNumberProperty("leader", result.leader());
            json.writeNumberProperty("term", result.term());
        });
    }

    static void printStatus(PrintWriter out, Format format, RoutedStatus routed) {
        ClusterStatus status = routed.status();
        if (format == Format.TEXT) {
            printTable(out, status);
            for (ClusterStatus.Node node : status.nodes()) {
                routed.routeTo(node)
                        .entrance()
                        .ifPresent(entrance ->
                                out.println("reached node " + node.id().orElseThrow() + " through " + entrance));
            }
            String endpoints = status.nodes().stream()
                    .flatMap(node -> etcdPort(status, node)
                            .map(port -> port.scheme() + port.address() + " (node "
                                    + node.id().orElseThrow() + ")")
                            .stream())
                    .collect(Collectors.joining(", "));
            if (!endpoints.isEmpty()) {
                out.println("etcd endpoints: " + endpoints);
            }
        } else {
            Answers.printJson(out, json -> writeStatus(json, routed));
        }
    }

    private record EtcdPort(String scheme, String address) {}

    /** The port of a node that does not respond is the one that it last announced to the others. */
    private static Optional<EtcdPort> etcdPort(ClusterStatus status, ClusterStatus.Node node) {
        if (node.report().isPresent()) {
            Map<String, Long> own = node.report().get().numbers();
            return NamedNumbers.etcdAddress(own).map(address -> new EtcdPort(NamedNumbers.etcdScheme(own), address));
        }
        return status.nodes().stream()
                .flatMap(other -> other.report().stream())
                .map(ClusterStatus.Report::numbers)
                .flatMap(numbers -> NamedNumbers.etcdAddress(numbers, node.id().orElse(-1))
                        .map(address -> new EtcdPort(NamedNumbers.etcdScheme(numbers), address))
                        .stream())
                .findFirst();
    }

    private static void writeStatus(JsonGenerator json, RoutedStatus routed) {
        ClusterStatus status = routed.status();
        json.writeStringProperty("cluster", status.cluster());
        writeIdentities(json, status);
        Answers.writeId(json, "leader", status.leader());
        NamedNumbers.profileInForce(leaderNumbers(status))
                .ifPresent(profile -> json.writeStringProperty("timing", profile));
        json.writeArrayPropertyStart("nodes");
        for (ClusterStatus.Node node : status.nodes()) {
            Optional<ClusterStatus.Report> report = node.report();
            json.writeStartObject();
            Answers.writeId(json, "id", node.id());
            json.writeStringProperty("address", node.address());
            Optional<EtcdPort> etcd = etcdPort(status, node);
            if (etcd.isPresent()) {
                json.writeStringProperty("etcdAddress", etcd.get().address());
            }
            json.writeStringProperty(
                    "role", report.map(ClusterStatus.Report::role).orElse("UNREACHABLE"));
            Answers.writeNumber(json, "term", report.map(ClusterStatus.Report::term));
            Answers.writeNumber(
                    json,
                    "leader",
                    report.map(ClusterStatus.Report::leader)
                            .filter(id -> id >= 0)
                            .map(Integer::longValue));
            Answers.writeNumber(json, "leaseLeftMillis", report.flatMap(ClusterAnswers::lease));
            Answers.writeNumber(json, "lastIndex", report.map(ClusterStatus.Report::lastIndex));
            Answers.writeNumber(json, "commitIndex", report.map(ClusterStatus.Report::commitIndex));
            writeTiming(json, report.flatMap(ClusterStatus.Report::timing));
            report.flatMap(found -> NamedNumbers.profile(found.numbers()))
                    .ifPresent(profile -> json.writeStringProperty("profile", profile));
            String error = report.map(ClusterStatus.Report::trouble).orElse(node.error());
            json.writeStringProperty("error", error.isEmpty() ? null : error);
            writeNumbers(json, report.map(ClusterStatus.Report::numbers).orElse(Map.of()));
            json.writeStringProperty(
                    "version", report.flatMap(ClusterStatus.Report::version).orElse(null));
            if (routed.routeTo(node).entrance().isPresent()) {
                json.writeStringProperty(
                        "through", routed.routeTo(node).entrance().get());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Writes the cluster identities, unless they only repeat the field {@code cluster}. */
    private static void writeIdentities(JsonGenerator json, ClusterStatus status) {
        if (status.addressesByCluster().keySet().stream().allMatch(status.cluster()::equals)) {
            return;
        }
        json.writeObjectPropertyStart("identities");
        for (Map.Entry<String, List<String>> each : status.addressesByCluster().entrySet()) {
            json.writeName(each.getKey());
            json.writeArray(
                    each.getValue().toArray(String[]::new), 0, each.getValue().size());
        }
        json.writeEndObject();
    }

    private static void writeNumbers(JsonGenerator json, Map<String, Long> numbers) {
        if (!numbers.isEmpty()) {
            json.writeObjectPropertyStart("numbers");
            for (Map.Entry<String, Long> number : numbers.entrySet()) {
                json.writeNumberProperty(number.getKey(), number.getValue());
            }
            json.writeEndObject();
        }
    }

    private static void writeTiming(JsonGenerator json, Optional<ClusterStatus.Timing> timing) {
        if (timing.isEmpty()) {
            json.writeNullProperty("timing");
            return;
        }
        json.writeObjectPropertyStart("timing");
        json.writeNumberProperty("heartbeatMillis", timing.get().heartbeatMillis());
        json.writeNumberProperty("leaseMillis", timing.get().leaseMillis());
        json.writeNumberProperty("electionTimeoutMinMillis", timing.get().electionTimeoutMinMillis());
        json.writeNumberProperty("electionTimeoutMaxMillis", timing.get().electionTimeoutMaxMillis());
        json.writeEndObject();
    }

    /** Formats the memory that a node's keys and values use, and its limit. */
    private static String memory(Map<String, Long> numbers) {
        Long used = numbers.get(NamedNumbers.DATA_BYTES);
        Long max = numbers.get(NamedNumbers.DATA_BYTES_MAX);
        return used == null || max == null ? "-" : (used >> 20) + " of " + (max >> 20);
    }

    private static String timing(ClusterStatus.Timing timing) {
        return timing.heartbeatMillis() + " / " + timing.leaseMillis() + " / " + timing.electionTimeoutMinMillis()
                + ".." + timing.electionTimeoutMaxMillis();
    }

    private static Optional<Long> lease(ClusterStatus.Report report) {
        return report.leaseLeftMillis() < 0 ? Optional.empty() : Optional.of(report.leaseLeftMillis());
    }

    /** A node without a term, such as one whose disk was wiped, has never followed a leader. */
    private static String role(ClusterStatus.Report report) {
        return report.term() < 0 && report.role().equals("FOLLOWER") ? "WAITING" : report.role();
    }

    private static void printTable(PrintWriter out, ClusterStatus status) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(COLUMNS);
        for (ClusterStatus.Node node : status.nodes()) {
            String id = node.id().isPresent() ? String.valueOf(node.id().getAsInt()) : "?";
            rows.add(node.report()
                    .map(report -> List.of(
                            id,
                            node.address(),
                            role(report),
                            report.term() < 0 ? "-" : String.valueOf(report.term()),
                            report.leader() < 0 ? "-" : String.valueOf(report.leader()),
                            lease(report).map(millis -> millis + " ms").orElse("-"),
                            report.timing().map(ClusterAnswers::timing).orElse("-"),
                            String.valueOf(report.lastIndex()),
                            String.valueOf(report.commitIndex()),
                            memory(report.numbers()),
                            report.version().orElse("-"),
                            Objects.toString(report.numbers().get(NamedNumbers.FORMAT), "-"),
                            report.trouble()))
                    .orElseGet(() -> List.of(
                            id,
                            node.address(),
                            "UNREACHABLE",
                            "-",
                            "-",
                            "-",
                            "-",
                            "-",
                            "-",
                            "-",
                            "-",
                            "-",
                            node.error())));
        }
        if (!status.cluster().isEmpty()) {
            out.println("cluster " + status.cluster());
        }
        Answers.printRows(out, rows);
        printTiming(out, status);
        printQuorumReads(out, status);
        SecurityStatus.lines(status, Instant.now()).forEach(out::println);
    }

    private static void printTiming(PrintWriter out, ClusterStatus status) {
        Map<String, Long> numbers = leaderNumbers(status);
        NamedNumbers.profileInForce(numbers)
                .ifPresent(profile -> out.println("timing: " + profile
                        + (isChosen(numbers)
                                ? ", chosen by the distances between the voters"
                                : ", fixed by the leader's settings")));
    }

    private static boolean isChosen(Map<String, Long> numbers) {
        return NamedNumbers.profile(numbers).equals(Optional.of("auto"));
    }

    private static Map<String, Long> leaderNumbers(ClusterStatus status) {
        return status.nodes().stream()
                .filter(node -> node.id().equals(status.leader()))
                .flatMap(node -> node.report().stream())
                .map(ClusterStatus.Report::numbers)
                .findFirst()
                .orElse(Map.of());
    }

    private static void printQuorumReads(PrintWriter out, ClusterStatus status) {
        List<String> ids = status.nodes().stream()
                .filter(node -> node.report()
                        .filter(report -> NamedNumbers.hasQuorumReads(report.numbers()))
                        .isPresent())
                .map(node -> String.valueOf(node.id().orElseThrow()))
                .toList();
        if (!ids.isEmpty()) {
            out.println("quorumReads is on for " + (ids.size() == 1 ? "node " : "nodes ") + String.join(", ", ids));
        }
    }
}
