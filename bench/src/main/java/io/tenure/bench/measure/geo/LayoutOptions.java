package io.tenure.bench.measure.geo;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options for early commit and read leases, which mean the same on an emulated network and on real hosts. */
final class LayoutOptions {
    @Option(
            names = "--read-leases",
            paramLabel = "all|REGION,...",
            arity = "0..1",
            fallbackValue = "all",
            description = "give read leases to the nodes in these regions (all), and compare the results with the"
                    + " goals of read leases")
    private String readLeases;

    @Option(
            names = "--early-commit",
            description =
                    "switch early commit on at any distance, and compare the results with the goals of fast writes")
    private boolean earlyCommit;

    @Option(
            names = "--read-lease-prefix",
            paramLabel = "PREFIX",
            description = "give read leases for this prefix to all nodes, or to those of --read-leases. It may be"
                    + " repeated, and the first one is measured")
    private List<String> prefixes = new ArrayList<>();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    FastWrites fastWrites() {
        return new FastWrites(earlyCommit, prefixes);
    }

    /** The regions whose nodes get a read lease. {@code leader} is empty if its region is not chosen yet. */
    List<String> holders(List<String> regions, String leader) {
        if (readLeases == null && prefixes.isEmpty()) {
            return List.of();
        }
        List<String> named =
                readLeases == null || readLeases.equals("all") ? regions : List.of(readLeases.split(",", -1));
        if (!regions.containsAll(named)) {
            throw usage("--read-leases takes all, or some of " + String.join(", ", regions) + ", not " + readLeases);
        }
        if (named.stream().allMatch(leader::equals)) {
            throw usage("--read-leases must name a region other than the leader's, which is " + leader);
        }
        return named.stream().distinct().toList();
    }

    void checkPrefixes(double seconds) {
        for (String prefix : prefixes) {
            if (!prefix.matches("[A-Za-z0-9/:._-]{1,64}")) {
                throw usage("--read-lease-prefix takes 1 to 64 letters, digits and characters of /:._-, not '" + prefix
                        + "'");
            }
            if (FastWrites.OTHER_PREFIXES.stream()
                    .anyMatch(other -> other.startsWith(prefix) || prefix.startsWith(other))) {
                throw usage("--read-lease-prefix " + prefix + " overlaps the benchmark's other keys "
                        + FastWrites.OTHER_PREFIXES + "; choose another, such as config/");
            }
        }
        if (!prefixes.isEmpty() && seconds < 2) {
            throw usage("--read-lease-prefix needs --seconds 2 or more, because the prefix gets one write a second");
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
