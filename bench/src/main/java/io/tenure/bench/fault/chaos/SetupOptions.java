package io.tenure.bench.fault.chaos;

import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.measure.geo.network.Matrix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code bench.jar chaos} that choose the network, the features and the versions. */
final class SetupOptions {
    /** The longest round trip at which the timing profile {@code lan} keeps a stable leader. */
    private static final double LAN_ROUND_TRIP_MILLIS_MAX = 100;

    @Option(
            names = "--regions",
            paramLabel = "MATRIX",
            description =
                    "spread nodes and clients over regions with delays between them: gcp3, gcp3us, gcp5, or a file like those")
    private String regions;

    @Option(
            names = "--early-commit",
            description = "switch early commit on; fails unless a quarter of the writes is confirmed early")
    private boolean earlyCommit;

    @Option(names = "--quorum-reads", description = "switch quorumReads on")
    private boolean quorumReads;

    @Option(names = "--preallocate-log", description = "switch preallocateLog on")
    private boolean preallocateLog;

    @Option(names = "--tls", description = "all nodes and clients use TLS, with certificates")
    private boolean tls;

    @Option(
            names = "--prefix-leases",
            description =
                    "like --read-leases, but for prefixes, with one more member that is a learner, and with the fault change-prefixes")
    private boolean prefixLeases;

    @Option(names = "--binary-values", description = "write values that are not text to the cold keys")
    private boolean binaryValues;

    @Option(
            names = "--old-build",
            paramLabel = "DIR",
            description = "a built checkout of the previous version, which node 1 and one more client run")
    private Path oldBuild;

    @Option(names = "--etcd", description = "add clients of the etcd port that read, write, watch and hold a lock")
    private boolean etcd;

    /** Refuses options that contradict each other. */
    ChaosSetup setup(ClusterOptions cluster) throws IOException {
        if (earlyCommit && regions == null) {
            throw cluster.usageError("--early-commit needs --regions, because it does nothing without delays");
        }
        if (oldBuild != null && tls) {
            throw cluster.usageError(
                    "--old-build cannot be combined with --tls, because the old client uses plaintext");
        }
        for (String jar : List.of(ChaosSetup.NODE_JAR, ChaosSetup.KV_JAR)) {
            if (oldBuild != null && !Files.isRegularFile(oldBuild.resolve(jar))) {
                throw cluster.usageError("--old-build: " + oldBuild.resolve(jar)
                        + " is missing; build it with: mvn package -DskipTests");
            }
        }
        return new ChaosSetup(
                regions == null ? Optional.empty() : Optional.of(matrix(cluster)),
                earlyCommit,
                quorumReads,
                preallocateLog,
                tls,
                prefixLeases,
                binaryValues,
                etcd,
                Optional.ofNullable(oldBuild));
    }

    private Matrix matrix(ClusterOptions cluster) throws IOException {
        Matrix matrix;
        try {
            matrix = Matrix.of(regions);
        } catch (IllegalArgumentException e) {
            throw cluster.usageError("--regions: " + e.getMessage());
        }
        if (cluster.profile().equals("lan")
                && matrix.roundTrips().millis().stream()
                        .flatMap(List::stream)
                        .anyMatch(millis -> millis > LAN_ROUND_TRIP_MILLIS_MAX)) {
            throw cluster.usageError(
                    "the regions of " + regions + " are too far apart for the profile lan; add --profile geo");
        }
        return matrix;
    }
}
