package io.tenure.bench.measure.compare;

import io.tenure.bench.measure.baseline.FsyncBaseline;
import java.util.Map;
import java.util.OptionalDouble;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders every sample of a comparison as JSON. */
final class JsonReport {
    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();

    private JsonReport() {}

    static String of(ComparisonResults results, ComparisonPlan plan, Map<String, String> machine) {
        ObjectNode root = JSON.createObjectNode();
        root.set("machine", JSON.valueToTree(machine));
        root.putObject("plan")
                .put("rounds", plan.rounds())
                .put("settle_s", plan.settleSeconds())
                .put("warmup_s", plan.warmupSeconds())
                .put("window_s", plan.seconds())
                .put("steady_window_s", plan.steadySeconds())
                .put("preload", plan.preload())
                .put("kills", plan.kills())
                .put("keys", Driver.KEYS)
                .put("key_bytes", Driver.KEY_BYTES)
                .put("value_lengths_vary", true)
                .put("value_bytes", Driver.VALUE_BYTES);
        root.set("systems", JSON.valueToTree(results.systems()));
        rows(root.putArray("rows"), results);
        ArrayNode samples = root.putArray("samples");
        for (ComparisonResults.Sample sample : results.samples()) {
            samples.addObject()
                    .put("system", sample.system())
                    .put("round", sample.round())
                    .put("line", sample.spec().name())
                    .set("figures", JSON.valueToTree(sample.figures()));
        }
        root.set("attempts", JSON.valueToTree(results.repeats().attempts()));
        ArrayNode fsyncs = root.putArray("forces");
        for (FsyncBaseline fsync : results.fsyncs()) {
            fsyncs.addObject()
                    .put("writers", fsync.writers())
                    .put("per_s", fsync.perSecond())
                    .put("p50_us", fsync.p50Micros())
                    .put("p99_us", fsync.p99Micros());
        }
        ArrayNode failures = root.putArray("troubles");
        for (ComparisonResults.Failure failure : results.failures()) {
            failures.addObject()
                    .put("system", failure.system())
                    .put("round", failure.round())
                    .put("line", failure.spec() == null ? null : failure.spec().name())
                    .put("reason", failure.reason());
        }
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
    }

    private static void rows(ArrayNode rows, ComparisonResults results) {
        for (Row row : Row.ALL) {
            ObjectNode node = rows.addObject()
                    .put("label", row.label())
                    .put("line", row.spec().name())
                    .put("figure", row.figure())
                    .put("better", row.larger() ? "more" : "less");
            ObjectNode medians = node.putObject("medians");
            results.systems().forEach(system -> put(medians, system.name(), row.of(results, system.name())));
            Row.Best best = row.best(results);
            if (best != null) {
                node.put("best_other", best.system().name());
            }
            put(node, "tenure_by_best", row.ratio(results));
            put(node, "floor", row.baselineValue(results));
            put(node, "tenure_by_floor", row.byBaseline(results, Systems.TENURE));
        }
    }

    private static void put(ObjectNode node, String name, OptionalDouble value) {
        if (value.isPresent()) {
            node.put(name, value.getAsDouble());
        }
    }
}
