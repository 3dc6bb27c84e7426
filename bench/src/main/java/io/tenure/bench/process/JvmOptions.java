package io.tenure.bench.process;

import java.util.List;
import java.util.stream.Stream;

/** Heap and collector of node processes. */
public final class JvmOptions {
    /** For nodes that hold little and share a machine with others. */
    public static final List<String> SMALL = List.of("-XX:+UseSerialGC", "-Xmx128m");

    /** For those of tests: they end before the second compiler has earned the processor time that it takes. */
    public static final List<String> SHORT_LIVED = List.of("-XX:+UseSerialGC", "-Xmx128m", "-XX:TieredStopAtLevel=1");

    /** With these G1 has little to copy in a pause, however much a node holds. */
    static final String SHORT_PAUSES =
            "-XX:G1HeapRegionSize=2m -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1 -XX:MaxGCPauseMillis=10";

    /** With these the compiler is done in a third of the time, and its code is no slower. */
    public static final String SHORT_COMPILES = "-XX:InlineSmallCode=1000 -XX:FreqInlineSize=120";

    /** With this, loading classes causes no full collection. */
    public static final String ROOM_FOR_CLASSES = "-XX:MetaspaceSize=64m";

    static final String WARM_SOON = SHORT_COMPILES + " " + ROOM_FOR_CLASSES;

    /** A heap of one size, touched beforehand, in huge pages where there are any; G1 on a single core, too, unless another collector is asked for. */
    private static final List<String> ALONE = List.of(
            "-XX:InitialRAMPercentage=40",
            "-XX:MaxRAMPercentage=40",
            "-XX:+AlwaysPreTouch",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            "-XX:+AlwaysActAsServerClassMachine",
            "-XX:+ExitOnOutOfMemoryError");

    private static final int INITIAL_PERCENT = 10;
    private static final int MAX_PERCENT = 40;

    private JvmOptions() {}

    /**
     * Those of deploy/ssh/cluster.sh, for figures that tell what clients of a deployed cluster see. There a node has a host of its
     * own; here each gets its part of the memory.
     *
     * @param nodes on this machine
     */
    public static List<String> deployed(int nodes) {
        List<String> heap = nodes == 1 ? ALONE : sharing(nodes);
        return Stream.concat(heap.stream(), split(SHORT_PAUSES + " " + WARM_SOON).stream())
                .toList();
    }

    private static List<String> sharing(int nodes) {
        return List.of(
                "-XX:InitialRAMPercentage=" + Math.max(1, INITIAL_PERCENT / nodes),
                "-XX:MaxRAMPercentage=" + Math.max(1, MAX_PERCENT / nodes),
                "-XX:+ExitOnOutOfMemoryError");
    }

    /** The options of a command line. */
    public static List<String> split(String options) {
        return options.isBlank() ? List.of() : List.of(options.strip().split("\\s+"));
    }
}
