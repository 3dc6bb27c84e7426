package io.tenure.generated;

import com.google.protobuf.ByteString;
import io.tenure.reference.random.Arguments;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * What stays the same throughout a seed.
 *
 * @param requiresTls if not, root connects in plaintext, as all callers of a cluster without security do
 * @param settings further lines of the settings file
 */
record Setup(int nodes, boolean requiresTls, String settings, List<ByteString> keys) {
    private static final int SEEDS_PER_LARGE_CLUSTER = 16;
    private static final int SEEDS_PER_TLS_CLUSTER = 5;

    /** With these, most of the past is in old snapshots and segments, and no longer in the log. */
    private static final String SHORT_LOG = "segmentBytes: 4 KiB}\nsnapshots: {everyLogBytes: 4 KiB, keepLogBytes: 0}";

    /** Keys that are special in a URL, a pattern, a path or a shell, or that sort differently as Java's strings. */
    private static final List<ByteString> ODD_KEYS = Stream.concat(
                    Stream.of(
                                    "",
                                    "\0",
                                    "-k",
                                    "a/%41+&=#",
                                    "a/b/[*?]\\",
                                    "a/D",
                                    "b/\t\r",
                                    "a/b/\uff21",
                                    "a/b/\ud83d\ude00")
                            .map(Arguments::text),
                    Stream.of("ff", "61ff", "612fff", "612f622fffff", "612f3100")
                            .map(ByteString::fromHex))
            .toList();

    static Setup of(long seed, RandomGenerator random) {
        Stream<ByteString> odd =
                random.ints(random.nextInt(5), 0, ODD_KEYS.size()).distinct().mapToObj(ODD_KEYS::get);
        return new Setup(
                nextOfThreeNodes(seed) == seed ? 3 : 1,
                (seed + 1) % SEEDS_PER_TLS_CLUSTER == 0,
                "limits: {connectionsMax: 100, valueBytesMax: %d, %s%s"
                        .formatted(
                                Cluster.SIZES.valueBytesMax(),
                                random.nextInt(3) == 0 ? SHORT_LOG : "}",
                                random.nextInt(6) == 0 ? "\nthreading: dedicated" : ""),
                Stream.concat(Arguments.KEYS.stream(), odd).toList());
    }

    /** Returns the first seed from this one on that has three nodes. */
    static long nextOfThreeNodes(long seed) {
        return seed + Math.floorMod(-(seed + 1), SEEDS_PER_LARGE_CLUSTER);
    }

    Setup onOneNode() {
        return new Setup(1, requiresTls, settings, keys);
    }
}
