package io.tenure.bench.measure.redis;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tenure.bench.load.Median;
import io.tenure.bench.load.ReportPage;
import io.tenure.bench.load.Rounded;
import io.tenure.bench.measure.compare.Driver;
import io.tenure.bench.measure.redis.Cell.Endpoint;
import io.tenure.bench.measure.redis.RespLoad.Sample;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Renders the comparison with Redis as Markdown and JSON. */
record RedisReport(RedisComparison.Plan plan, RedisComparison.Results results, Map<String, String> machine) {
    private static final String SETTINGS = """
            - **Redis{version}**: a primary with `appendfsync always` and two replicas with `appendfsync {fsync}`, all with `appendonly yes` and \
            `save ""`. SETs are followed by `WAIT 1 0`, and count when that is answered. GET is answered by the primary, which does not make \
            sure that it still is the primary.
            - WAIT itself does not wait for the replica's disk: it asks whether a replica has received a write. But a replica of Redis 7.0 with \
            `appendfsync always` syncs what it has received before its answer leaves; with `everysec` it does not (`--replica-fsync`).
            - Redis takes no further command of a connection while its WAIT is open, so a WAIT after each SET undoes a pipeline. One WAIT \
            after the pipeline covers all its SETs, and is the fairer comparison.
            - **Tenure**: three nodes, default settings, dump.txt on. OK means synced to disk on a majority, so it is sent no WAIT, and \
            its figure for a pipeline of SETs appears in both rows. GET is linearizable. *Leader* is the leader's `redis.port`; *follower* \
            is that of another node, which forwards.""";

    static String name(Endpoint endpoint) {
        return switch (endpoint) {
            case REDIS -> "Redis";
            case LEADER -> "Tenure, leader";
            case FOLLOWER -> "Tenure, follower";
        };
    }

    static String name(RedisTraffic traffic) {
        String waits = switch (traffic.waits()) {
            case NEVER -> "";
            case AFTER_EACH -> ", WAIT after each SET";
            case AFTER_PIPELINE -> ", one WAIT after the pipeline";
        };
        return traffic.verb() + ", pipeline of " + traffic.pipeline() + waits;
    }

    String markdown() {
        ReportPage page = new ReportPage();
        page.heading(1, "Comparison with Redis");
        page.paragraph(method());
        page.items(machine.entrySet().stream()
                .map(fact -> fact.getKey() + ": " + fact.getValue())
                .toList());
        page.heading(2, "Figures");
        page.table(
                List.of(
                        "per second",
                        "Redis",
                        "Tenure, leader",
                        "leader / Redis",
                        "Tenure, follower",
                        "follower / Redis"),
                Cell.ROWS.stream().map(this::figures).toList());
        page.items(results.remarks());
        page.heading(2, "The leader's network thread");
        page.paragraph(
                "This is the thread's CPU time for one command. At the ceiling, the thread would use a whole core.");
        page.table(
                List.of("Request", "CPU µs", "Ceiling per second"),
                results.samples().keySet().stream()
                        .filter(cell -> cell.endpoint() != Endpoint.REDIS)
                        .map(this::networkThread)
                        .toList());
        page.heading(2, "What is compared");
        page.paragraph(SETTINGS.replace("{version}", (" " + results.redisVersion()).stripTrailing())
                .replace("{fsync}", plan.replicaFsync().word()));
        page.heading(2, "Rounds");
        page.paragraph("The generator is one thread, and shares the machine with the servers."
                + " Where it takes nearly a whole core, the figure is its limit.");
        page.table(
                List.of("", "per second, in each round", "cores taken by the generator"),
                results.samples().keySet().stream().map(this::rounds).toList());
        return page.markdown();
    }

    private List<String> figures(RedisTraffic row) {
        return List.of(
                name(row),
                rates(Endpoint.REDIS, row),
                rates(Endpoint.LEADER, row),
                Rounded.withRange(ratio(Endpoint.LEADER, row).stream().toArray()),
                rates(Endpoint.FOLLOWER, row),
                Rounded.withRange(ratio(Endpoint.FOLLOWER, row).stream().toArray()));
    }

    private String rates(Endpoint endpoint, RedisTraffic row) {
        return Rounded.withRange(byRound(Cell.of(endpoint, row), Sample::perSecond));
    }

    private List<String> networkThread(Cell cell) {
        double[] micros = Arrays.stream(byRound(cell, Sample::serverMicros))
                .filter(each -> each > 0)
                .toArray();
        String port =
                cell.endpoint() == Endpoint.LEADER ? ", at the leader's Redis port" : ", at a follower's Redis port";
        return List.of(name(cell.traffic()) + port, Rounded.withRange(micros), Rounded.ceiling(micros));
    }

    private List<String> rounds(Cell cell) {
        return List.of(
                name(cell.endpoint()) + ": " + name(cell.traffic()),
                results.samples().get(cell).stream()
                        .map(sample -> text("%,.0f", OptionalDouble.of(sample.perSecond())))
                        .collect(Collectors.joining("; ")),
                text("%.2f", median(cell, Sample::generatorCores)));
    }

    private String method() {
        return String.format(
                Locale.ROOT,
                "Each system runs three processes on the same machine and disk. One load generator serves"
                        + " both and verifies every reply. It has %d connections, each with one pipeline in flight."
                        + " Keys have %d bytes, there are %,d of them, and values have %d bytes. After a warm-up of"
                        + " %s s, the systems alternate in windows of %s s, each after %s s of further warm-up. Cells"
                        + " show the median and range of %d rounds.",
                RedisComparison.CONNECTIONS,
                Driver.KEY_BYTES,
                plan.keys(),
                Driver.VALUE_BYTES,
                plain(plan.settleSeconds()),
                plain(plan.seconds()),
                plain(plan.warmupSeconds()),
                plan.rounds());
    }

    String json() {
        ObjectMapper mapper = new ObjectMapper();
        ObjectNode all = mapper.createObjectNode();
        all.set("machine", mapper.valueToTree(machine));
        all.put("redisVersion", results.redisVersion());
        all.putObject("plan")
                .put("connections", RedisComparison.CONNECTIONS)
                .put("keys", plan.keys())
                .put("keyBytes", Driver.KEY_BYTES)
                .put("valueBytes", Driver.VALUE_BYTES)
                .put("replicaFsync", plan.replicaFsync().word())
                .put("rounds", plan.rounds())
                .put("settleSeconds", plan.settleSeconds())
                .put("warmupSeconds", plan.warmupSeconds())
                .put("seconds", plan.seconds());
        ArrayNode rows = all.putArray("rows");
        for (RedisTraffic row : Cell.ROWS) {
            ObjectNode line = rows.addObject().put("name", name(row));
            for (Endpoint endpoint : Endpoint.values()) {
                rate(endpoint, row).ifPresent(rate -> {
                    ObjectNode figure = line.putObject(endpoint.name().toLowerCase(Locale.ROOT));
                    figure.put("perSecond", rate);
                    ratio(endpoint, row).ifPresent(ratio -> figure.put("timesRedis", ratio));
                    figure.set("rounds", mapper.valueToTree(results.samples().get(Cell.of(endpoint, row))));
                });
            }
        }
        all.set("remarks", mapper.valueToTree(results.remarks()));
        return all.toPrettyString() + "\n";
    }

    private OptionalDouble rate(Endpoint endpoint, RedisTraffic row) {
        return median(Cell.of(endpoint, row), Sample::perSecond);
    }

    private OptionalDouble ratio(Endpoint endpoint, RedisTraffic row) {
        double redis = rate(Endpoint.REDIS, row).orElse(0);
        return redis > 0 ? OptionalDouble.of(rate(endpoint, row).orElseThrow() / redis) : OptionalDouble.empty();
    }

    private OptionalDouble median(Cell cell, ToDoubleFunction<Sample> figure) {
        return Median.of(byRound(cell, figure));
    }

    private double[] byRound(Cell cell, ToDoubleFunction<Sample> figure) {
        return results.samples().getOrDefault(cell, List.of()).stream()
                .mapToDouble(figure)
                .toArray();
    }

    private static String text(String format, OptionalDouble figure) {
        return figure.isPresent() ? String.format(Locale.ROOT, format, figure.getAsDouble()) : "-";
    }

    private static String plain(double number) {
        return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }
}
