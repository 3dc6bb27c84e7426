package io.tenure.bench.fault.failover;

import io.tenure.bench.harness.load.Median;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats the results of failover scenarios as a table and as JSON. */
final class FailoverReport {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Figure DONE = new Figure("new leader after, ms", "done_ms", FailoverRound::doneMillis);
    private static final List<Figure> FIGURES = List.of(
            new Figure("longest gap in writes, ms", "write_gap_ms", FailoverRound::writeGapMillis),
            new Figure("longest gap in reads, ms", "read_gap_ms", FailoverRound::readGapMillis),
            DONE,
            new Figure("failed operations", "failures", FailoverRound::failures));

    private final List<ScenarioResult> all = new ArrayList<>();

    private record ScenarioResult(FailoverPlan plan, List<FailoverRound> rounds, List<String> problems) {}

    /** A value that is measured in each round, with its title in the table and its JSON key. */
    private record Figure(String title, String key, ToDoubleFunction<FailoverRound> value) {
        String title(FailoverScenario scenario) {
            boolean endsWithAll = scenario == FailoverScenario.HEAL || scenario == FailoverScenario.ROLLING;
            return equals(DONE) && endsWithAll ? "all caught up after, ms" : title;
        }

        List<Double> sorted(ScenarioResult result) {
            return result.rounds.stream().map(value::applyAsDouble).sorted().toList();
        }
    }

    void add(FailoverPlan plan, List<FailoverRound> rounds, List<String> problems) {
        all.add(new ScenarioResult(plan, List.copyOf(rounds), List.copyOf(problems)));
    }

    /** Returns a row for each figure, with the median and all values in ascending order. */
    String toTable() {
        StringBuilder table = new StringBuilder("| scenario | figure | median | all |\n|---|---|---|---|\n");
        for (ScenarioResult result : all) {
            for (Figure figure : FIGURES) {
                List<Double> sorted = figure.sorted(result);
                table.append(String.format(
                        Locale.ROOT,
                        "| %s | %s | %s | %s |%n",
                        name(result.plan.scenario()),
                        figure.title(result.plan.scenario()),
                        text(median(sorted)),
                        sorted.stream().map(FailoverReport::text).collect(Collectors.joining(" "))));
            }
        }
        return table.toString();
    }

    String toJson(String profile, int nodes) {
        ObjectNode top = JSON.createObjectNode().put("profile", profile).put("nodes", nodes);
        ArrayNode scenarios = top.putArray("scenarios");
        for (ScenarioResult result : all) {
            ObjectNode scenario = scenarios
                    .addObject()
                    .put("scenario", name(result.plan.scenario()))
                    .put("writers", result.plan.writers())
                    .put("readers", result.plan.readers())
                    .put("ops_s", result.plan.opsPerSecond())
                    .put("keys", result.plan.keys());
            ObjectNode medians = scenario.putObject("median");
            for (Figure figure : FIGURES) {
                medians.put(figure.key, tenths(median(figure.sorted(result))));
            }
            ArrayNode rounds = scenario.putArray("rounds");
            for (FailoverRound round : result.rounds) {
                ObjectNode each = rounds.addObject();
                for (Figure figure : FIGURES) {
                    each.put(figure.key, tenths(figure.value.applyAsDouble(round)));
                }
            }
            ArrayNode problems = scenario.putArray("problems");
            result.problems.forEach(problems::add);
        }
        return top.toPrettyString();
    }

    static String name(FailoverScenario scenario) {
        return scenario.name().toLowerCase(Locale.ROOT);
    }

    private static double median(List<Double> sorted) {
        return Median.of(sorted.stream().mapToDouble(Double::doubleValue).toArray())
                .orElseThrow();
    }

    private static double tenths(double value) {
        return Math.round(value * 10) / 10.0;
    }

    private static String text(double value) {
        return value >= 10 || value == Math.rint(value)
                ? String.format(Locale.ROOT, "%.0f", value)
                : String.format(Locale.ROOT, "%.1f", value);
    }
}
