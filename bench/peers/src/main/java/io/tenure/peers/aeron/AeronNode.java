package io.tenure.peers.aeron;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.tenure.bench.measure.compare.LoadSpec;
import io.tenure.peers.ClusterLayout;
import java.io.File;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NoOpLock;

/** One node: media driver, archive, consensus module and the map, in one JVM. */
final class AeronNode {
    /** This sync level covers a file's data, but not its metadata. */
    private static final int SYNC_DATA = 1;

    private static final String MTU = "8k";
    private static final long HEARTBEAT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long HEARTBEAT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private AeronNode() {}

    /** Runs the node until the process is killed. */
    static void run(ClusterLayout layout, int id) throws InterruptedException {
        String driver = AeronPeer.driverDirectory(layout, "node" + id).toString();
        File directory = layout.nodeDirectory(id).toFile();
        File archiveDirectory = new File(directory, "archive");
        File clusterDirectory = new File(directory, "cluster");
        AeronMarkFiles.awaitInactive(driver, archiveDirectory, clusterDirectory);
        String anyPort = "aeron:udp?endpoint=" + ClusterLayout.HOST + ":0";
        String local = "aeron:ipc?term-length=64k";
        ErrorHandler errors = error -> System.err.println("node " + id + ": " + error);

        MediaDriver.Context media = AeronPeer.driverContext(layout, "node" + id)
                .termBufferSparseFile(true)
                .errorHandler(errors);
        AeronArchive.Context toOthers = new AeronArchive.Context().controlResponseChannel(anyPort);
        Archive.Context archive = new Archive.Context()
                .aeronDirectoryName(driver)
                .archiveDir(archiveDirectory)
                .controlChannel("aeron:udp?endpoint=" + layout.address(id, 4))
                .archiveClientContext(toOthers)
                .localControlChannel(local)
                .replicationChannel(anyPort)
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .fileSyncLevel(SYNC_DATA)
                .catalogFileSyncLevel(SYNC_DATA)
                .errorHandler(errors);
        AeronArchive.Context toOwn = new AeronArchive.Context()
                .lock(NoOpLock.INSTANCE)
                .controlRequestChannel(local)
                .controlResponseChannel(local)
                .aeronDirectoryName(driver);
        ConsensusModule.Context consensus = new ConsensusModule.Context()
                .aeronDirectoryName(driver)
                .clusterMemberId(id)
                .clusterMembers(members(layout))
                .clusterDir(clusterDirectory)
                .maxConcurrentSessions(2 * LoadSpec.M256.clients())
                .ingressChannel("aeron:udp?mtu=" + MTU)
                // A message may fill an eighth of a term, and the largest value has 150 KiB.
                .egressChannel("aeron:udp?term-length=2m|mtu=" + MTU)
                .logChannel("aeron:udp?term-length=64m|mtu=" + MTU)
                .replicationChannel(anyPort)
                .archiveContext(toOwn.clone())
                .fileSyncLevel(SYNC_DATA)
                .leaderHeartbeatTimeoutNs(HEARTBEAT_TIMEOUT_NANOS)
                .leaderHeartbeatIntervalNs(HEARTBEAT_INTERVAL_NANOS)
                .errorHandler(errors);
        ClusteredServiceContainer.Context service = new ClusteredServiceContainer.Context()
                .aeronDirectoryName(driver)
                .archiveContext(toOwn.clone())
                .clusterDir(clusterDirectory)
                .clusteredService(new MapService())
                .errorHandler(errors);

        // These services are never closed, because the process ends by being killed.
        ClusteredMediaDriver.launch(media, archive, consensus);
        ClusteredServiceContainer.launch(service);
        new CountDownLatch(1).await();
    }

    /** Returns the ingress, consensus, log, catch-up and archive addresses of all members. */
    private static String members(ClusterLayout layout) {
        StringBuilder members = new StringBuilder();
        for (int id = 0; id < ClusterLayout.NODES; id++) {
            members.append(id);
            for (int port = 0; port < 5; port++) {
                members.append(',').append(layout.address(id, port));
            }
            members.append('|');
        }
        return members.toString();
    }

    /** Returns the client addresses of all nodes. */
    static String ingressEndpoints(ClusterLayout layout) {
        StringBuilder endpoints = new StringBuilder();
        for (int id = 0; id < ClusterLayout.NODES; id++) {
            endpoints.append(id == 0 ? "" : ",").append(id).append('=').append(layout.address(id, 0));
        }
        return endpoints.toString();
    }
}
