package io.tenure.bench.harness.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** Options of the commands that start a cluster of any size and timing. */
public final class ClusterOptions extends ProcessOptions {
    /** Leases of the timing profiles, in milliseconds. */
    private static final Map<String, Long> LEASES =
            new TreeMap<>(Map.of("lan", 350L, "geo", 1_200L, "assignment", 8_000L));

    @Option(names = "--nodes", paramLabel = "N", description = "number of nodes (${DEFAULT-VALUE})")
    private int nodes = 3;

    @Option(names = "--profile", description = "timing: lan, geo or assignment (${DEFAULT-VALUE})")
    private String profile = "lan";

    /**
     * Returns the plan of a cluster.
     *
     * @param settings lines of YAML, without the timing profile
     * @param jvmOptions the JVM options to which {@code --jvm-options} is appended
     */
    public ClusterPlan plan(String purpose, List<String> settings, List<String> jvmOptions) throws IOException {
        leaseMillis();
        List<String> allSettings = new ArrayList<>(List.of("profile: " + profile));
        allSettings.addAll(settings);
        return plan(purpose, nodes(), allSettings, jvmOptions);
    }

    public String profile() {
        return profile;
    }

    public int nodes() {
        if (nodes < 1) {
            throw usageError("--nodes must be at least 1");
        }
        return nodes;
    }

    /** Refuses a cluster that has no majority without one of its nodes. */
    public void checkThatOneNodeCanFail() {
        if (nodes < 3) {
            throw usageError("--nodes must be at least 3, so that one node can fail");
        }
    }

    public long leaseMillis() {
        Long lease = LEASES.get(profile);
        if (lease == null) {
            throw usageError("--profile must be one of " + LEASES.keySet() + ", not " + profile);
        }
        return lease;
    }
}
