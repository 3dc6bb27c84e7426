package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Charts;
import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.measure.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.json.JsonMapper;

/** Measures a {@link Curve} for each system in each round, and writes the report after each of them. */
final class CurveRun<P> {
    private final Curve<P> curve;
    private final ComparisonPlan plan;
    private final Systems systems;
    private final Map<String, String> facts;
    private final Map<String, List<List<P>>> results = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();
    private final RepeatRule repeats = new RepeatRule();

    CurveRun(Curve<P> curve, ComparisonPlan plan, Systems systems, Map<String, String> machine) {
        this.curve = curve;
        this.plan = plan;
        this.systems = systems;
        facts = new LinkedHashMap<>(machine);
    }

    /** Returns whether anything was measured. */
    boolean run(Path out) throws IOException, InterruptedException {
        Files.createDirectories(out);
        for (int round = 1; round <= plan.rounds(); round++) {

            for (String name : plan.order(round)) {
                measure(name, round);
                write(out);
            }
        }
        return !results.isEmpty();
    }

    private void measure(String name, int round) throws IOException, InterruptedException {
        Progress.print("round " + round + ": " + name);
        Path directory = plan.directory().resolve(name + "-" + round);
        try {
            Systems.Prepared prepared = systems.make(name, directory);
            SystemInfo system = prepared.info();
            facts.put(
                    system.title() + " " + system.version(),
                    String.join("; ", system.settings()) + ". " + String.join(" ", system.caveats()));
            List<P> points = measure(prepared.cluster(), directory, name + ", round " + round);
            results.computeIfAbsent(system.title(), title -> new ArrayList<>()).add(points);
        } catch (IOException | IllegalStateException e) {
            String failure = name + ", round " + round + ": " + e.toString().replace(directory.toString(), "DIR");
            Progress.print(failure);
            failures.add(failure);
        } finally {
            Directories.remove(directory);
        }
    }

    private List<P> measure(ComparedCluster cluster, Path directory, String label)
            throws IOException, InterruptedException {
        try (cluster) {
            cluster.startAll();
            try (DriverProcess driver = new DriverProcess(cluster.driverCommand(), directory.resolve("driver.err"))) {
                driver.execute("ready " + Comparison.READY_SECONDS, Curve.COMMAND_TIMEOUT);
                return curve.measure(cluster, driver, repeats, label);
            }
        }
    }

    private void write(Path out) throws IOException {
        try {
            JsonMapper.builderWithJackson2Defaults()
                    .build()
                    .writeValue(out.resolve("compare.json").toFile(), results);
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
        ReportPage page = new ReportPage();
        page.heading(1, curve.title());
        if (!results.isEmpty()) {
            Charts.write(out.resolve("compare.png"), curve.charts(results));
            page.picture("compare.png", curve.title());
            curve.describe(page, results);
            repeats.describe(page);
        }
        if (!failures.isEmpty()) {
            page.heading(2, "Errors");
            page.items(failures);
        }
        page.heading(2, "Machine and settings");
        results.forEach(
                (system, rounds) -> facts.put("completed rounds of " + system, rounds.size() + " of " + plan.rounds()));
        page.items(facts.entrySet().stream()
                .map(fact -> fact.getKey() + ": " + fact.getValue().strip())
                .toList());
        Files.writeString(out.resolve("compare.md"), page.markdown());
    }
}
