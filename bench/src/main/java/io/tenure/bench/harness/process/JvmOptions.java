package io.tenure.bench.harness.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The JVM options of node processes. */
public final class JvmOptions {
    /** The options for nodes that store little data and share a machine. */
    public static final List<String> SMALL = List.of("-XX:+UseSerialGC", "-Xmx128m");

    /** The options for nodes in tests, which exit before the optimizing JIT compiler would pay off. */
    public static final List<String> SHORT_LIVED = List.of("-XX:+UseSerialGC", "-Xmx128m", "-XX:TieredStopAtLevel=1");

    private static final String HEAP_MAX = "-XX:MaxRAMPercentage=";

    /** The percentage of a host's memory for the initial heaps of all its nodes, as in deploy/lib/jvm-options.sh. */
    private static final int SHARED_INITIAL_PERCENT = 10;

    private JvmOptions() {}

    /**
     * Returns the options of a deployed node from deploy/jvm.options, so that figures show what its clients would see.
     *
     * @param nodes how many nodes run on this machine and share its memory, or 0 if the launcher is not told
     */
    public static List<String> deployed(int nodes) {
        if (nodes == 0) {
            return sections("node", "server");
        }
        if (nodes == 1) {
            return sections("node", "dedicated", "server");
        }
        return Stream.concat(
                        Stream.of("-XX:InitialRAMPercentage=" + Math.max(1, SHARED_INITIAL_PERCENT / nodes)),
                        sections("node", "server").stream().map(option -> shared(option, nodes)))
                .toList();
    }

    /**
     * Lists the options for a report, and says whether the launcher would choose them for so many nodes on one machine.
     */
    public static String describe(List<String> options, int nodes) {
        return String.join(" ", options)
                + (options.equals(deployed(nodes))
                        ? ", which is exactly what bin/tenure sets"
                                + (nodes == 0 ? "" : " with TENURE_NODES_PER_HOST=" + nodes)
                        : ", which is not what bin/tenure sets");
    }

    /** Leaves out G1 if the options name another collector, as deploy/lib/jvm-options.sh does. */
    static List<String> withoutReplacedG1(List<String> options) {
        boolean isReplaced =
                options.stream().anyMatch(option -> option.matches("-XX:\\+Use(Serial|Parallel|Z|Shenandoah)GC"));
        return options.stream()
                .filter(option -> !(isReplaced && option.equals("-XX:+UseG1GC")))
                .toList();
    }

    private static String shared(String option, int nodes) {
        if (!option.startsWith(HEAP_MAX)) {
            return option;
        }
        int tenths = ((int) Double.parseDouble(option.substring(HEAP_MAX.length()))) * 10 / nodes;
        return HEAP_MAX + tenths / 10 + "." + tenths % 10;
    }

    /** Returns the options with which every node's JIT compiler finishes sooner. */
    public static String shortCompiles() {
        return ofEveryNode("Inline");
    }

    /** Returns the option with which class loading triggers no garbage collection. */
    public static String metaspace() {
        return ofEveryNode("Metaspace");
    }

    private static String ofEveryNode(String part) {
        return sections("node").stream().filter(option -> option.contains(part)).collect(Collectors.joining(" "));
    }

    /** The build copies deploy/jvm.options into bench.jar, which also runs on hosts without a checkout. */
    private static List<String> sections(String... names) {
        String text;
        try (InputStream in = JvmOptions.class.getResourceAsStream("/jvm.options")) {
            text = new String(
                    Objects.requireNonNull(in, "the resource jvm.options is missing from the class path")
                            .readAllBytes(),
                    StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> options = new ArrayList<>();
        boolean isWanted = false;
        for (String line :
                text.lines().map(each -> each.strip().replaceFirst("\\s.*", "")).toList()) {
            if (line.startsWith("[")) {
                isWanted = Stream.of(names).anyMatch(name -> line.equals("[" + name + "]"));
            } else if (isWanted && line.startsWith("-")) {
                options.add(line);
            }
        }
        return List.copyOf(options);
    }

    /** Splits a command line at whitespace. */
    public static List<String> split(String options) {
        return options.isBlank() ? List.of() : List.of(options.strip().split("\\s+"));
    }
}
