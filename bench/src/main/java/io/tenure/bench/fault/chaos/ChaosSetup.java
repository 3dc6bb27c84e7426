package io.tenure.bench.fault.chaos;

import io.tenure.bench.measure.geo.network.Matrix;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The network and the features of a cluster under test.
 *
 * @param regions the delays between nodes and clients; empty if there are none
 * @param prefixLeases whether the read leases are for prefixes, and one more member is a learner
 * @param binaryValues whether the cold keys get values that are not text
 * @param etcd whether the nodes have etcd ports, and some clients use them
 * @param oldBuild a built checkout of the previous version, which one node and one client run
 */
public record ChaosSetup(
        Optional<Matrix> regions,
        boolean earlyCommit,
        boolean quorumReads,
        boolean preallocateLog,
        boolean tls,
        boolean prefixLeases,
        boolean binaryValues,
        boolean etcd,
        Optional<Path> oldBuild) {
    public static final ChaosSetup LAN =
            new ChaosSetup(Optional.empty(), false, false, false, false, false, false, false, Optional.empty());

    static final String NODE_JAR = "node/target/node.jar";
    static final String KV_JAR = "client/target/kv.jar";

    /** Returns a violation if too few writes were confirmed early for the run to test early commit. */
    Optional<String> lackOfEarlyWrites(long early, long all) {
        return earlyCommit && 4 * early < all
                ? Optional.of(
                        "fewer than a quarter of the writes were confirmed early, so this run has not checked early commit")
                : Optional.empty();
    }
}
