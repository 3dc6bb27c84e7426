package io.tenure.bench.fault.members;

import io.tenure.bench.fault.check.ClusterCheck;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessOptions;
import io.tenure.client.TenureException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench.jar members}. */
@Command(
        name = "members",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Changes the members of its own cluster under load. Then it checks that the history is linearizable, and that each acknowledged write is in the log once.",
            "resize: goes from 1 to 3 to 5 to 3 members, and replaces each, the leader last. No operation may fail, and no write may wait longer than in a rolling restart. Run it on a quiet machine.",
            "crashes: kills the leader, the new node or all nodes at each step of a replacement.",
            "upgrades: upgrades clusters of the previous version, one node at a time or after a stop of all, and rolls them back. Clients of both versions read, write and hold a lock. Some clusters span regions, which needs the address 127.0.0.2, as on Linux. No operation may fail while a majority runs, and no lock may be lost.",
            "The exit code is 1 if a check fails, and the data is then kept. It is 2 if the command could not run."
        },
        exitCodeOnExecutionException = 2)
public final class MembershipCommand implements Callable<Integer> {
    private static final double SETTLE_SECONDS = 3;

    private enum Check {
        RESIZE,
        CRASHES,
        UPGRADES
    }

    @Parameters(paramLabel = "CHECK", description = "resize, crashes or upgrades")
    private Check check;

    @Option(names = "--rate", paramLabel = "R", description = "resize: writes per second (${DEFAULT-VALUE})")
    private double rate = 5_000;

    @Option(names = "--victims", split = ",", paramLabel = "WHO", description = "crashes: leader, new_node, all (each)")
    private List<Crashes.Victim> victims = List.of(Crashes.Victim.values());

    @Option(names = "--replaced", split = ",", paramLabel = "WHO", description = "crashes: follower, leader (each)")
    private List<Crashes.Replaced> replaced = List.of(Crashes.Replaced.values());

    @Option(
            names = "--old-build",
            paramLabel = "DIR",
            description = "upgrades: a built checkout of the previous version")
    private Path oldBuild;

    @Option(
            names = "--short",
            description = "upgrades: only three clusters, of which those across regions end right after their upgrade")
    private boolean isShort;

    @Option(
            names = "--cases",
            split = ",",
            paramLabel = "CASE",
            description = "upgrades: ${COMPLETION-CANDIDATES} (each)")
    private List<UpgradeCase> cases = List.of();

    @Mixin
    private ProcessOptions options;

    private final List<String> problems = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!(rate >= 1)) {
            throw options.usageError("--rate must be at least 1");
        }
        if ((check == Check.UPGRADES) != (oldBuild != null)) {
            throw options.usageError("upgrades needs --old-build, and the other checks do not take it");
        }
        if ((isShort || !cases.isEmpty()) && check != Check.UPGRADES) {
            throw options.usageError("only upgrades takes --short and --cases");
        }
        Path oldNodeJar = oldJar("node/target/node.jar");
        Path oldKvJar = oldJar("client/target/kv.jar");
        // The resize check measures latency, so it uses the production JVM options, sized for five nodes.
        ClusterPlan plan = options.plan(
                "members", 3, List.of(), check == Check.RESIZE ? JvmOptions.deployed(5) : JvmOptions.SHORT_LIVED);
        try {
            switch (check) {
                case RESIZE -> resize(plan);
                case CRASHES -> crashes(plan);
                case UPGRADES -> upgrades(plan, oldNodeJar, oldKvJar);
            }
        } catch (IllegalStateException | TenureException e) {
            problems.add(e.getMessage());
        }
        return options.finish(plan.folder(), "VIOLATION", problems, "0 violations: " + ClusterCheck.PASSED);
    }

    /** Returns a jar of the old build, or null without {@code --old-build}. */
    private Path oldJar(String name) {
        Path jar = oldBuild == null ? null : oldBuild.resolve(name);
        if (jar != null && !Files.isRegularFile(jar)) {
            throw options.usageError(jar + " is missing; build that checkout with: mvn package -DskipTests");
        }
        return jar;
    }

    private void resize(ClusterPlan plan) throws IOException, InterruptedException {
        ProcessOptions.warnIfInMemory(plan);
        Resizing.Result result =
                Resizing.run(part(plan, "resize", 1, Resizing.SETTINGS), rate, SETTLE_SECONDS, System.out::println);
        System.out.printf(
                Locale.ROOT,
                "The longest wait of a write was %.1f ms in the membership changes, and %.1f ms in the rolling restart.%n",
                result.inChanges().toNanos() / 1e6,
                result.inRestart().toNanos() / 1e6);
        problems.addAll(result.problems());
        if (result.inChanges().compareTo(result.inRestart()) > 0) {
            problems.add("a write waited longer in a membership change than in the rolling restart");
        }
    }

    private void crashes(ClusterPlan plan) throws IOException, InterruptedException {
        for (Crashes.Replaced whom : replaced) {
            for (Crashes.Victim victim : victims) {
                List<Crashes.Case> steps = new ArrayList<>();
                for (Crashes.Step step : Crashes.Step.values()) {
                    steps.add(new Crashes.Case(step, victim, whom));
                }
                String name = ("replace-" + whom + "-kill-" + victim).toLowerCase(Locale.ROOT);
                problems.addAll(Crashes.run(part(plan, name, 3, Crashes.SETTINGS), steps, System.out::println));
            }
        }
    }

    private void upgrades(ClusterPlan plan, Path oldNodeJar, Path oldKvJar) throws IOException, InterruptedException {
        Upgrades.Jars jars = new Upgrades.Jars(oldNodeJar, oldKvJar, plan.nodeJar());
        List<UpgradeCase> usual = isShort ? UpgradeCase.SHORT : List.of(UpgradeCase.values());
        for (UpgradeCase each : cases.isEmpty() ? usual : cases) {
            ClusterPlan own = part(plan, each.name().toLowerCase(Locale.ROOT), 3, each.settings());
            problems.addAll(Upgrades.run(each, isShort, own, jars, System.out::println));
        }
    }

    /** Prints a heading, and returns the plan of a cluster in its own subdirectory. */
    private ClusterPlan part(ClusterPlan plan, String name, int nodes, List<String> settings) {
        Path folder = plan.folder().resolve(name);
        if (Files.exists(folder)) {
            throw options.usageError(folder + " exists already; name another directory with --data");
        }
        System.out.println("== " + name);
        return new ClusterPlan(nodes, plan.nodeJar(), folder, settings, plan.jvmOptions());
    }
}
