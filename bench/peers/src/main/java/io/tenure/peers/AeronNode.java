package io.tenure.peers;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import java.io.File;
import java.util.concurrent.CountDownLatch;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NoOpLock;

/** One node: media driver, archive, consensus module and the map, in one JVM. */
public final class AeronNode {
    /** This sync level covers a file's data, but not its metadata. */
    private static final int SYNC_DATA = 1;

    private static final String MTU = "8k";

    private AeronNode() {}

    /**
     * Runs the node until the process is killed. The arguments are the directory for buffers, the comma-separated ports
     * of all nodes, this node's ID from 0 to 2, and its data directory.
     */
    public static void main(String[] arguments) throws InterruptedException {
        ClusterLayout layout = new ClusterLayout(arguments[0], arguments[1]);
        int id = Integer.parseInt(arguments[2]);
        File directory = new File(arguments[3]);
        File archiveDirectory = new File(directory, "archive");
        File clusterDirectory = new File(directory, "cluster");
        String local = "aeron:ipc?term-length=64k";
        ErrorHandler errors = error -> System.err.println("node " + id + ": " + error);

        MediaDriver.Context media =
                layout.driver("node" + id).termBufferSparseFile(true).errorHandler(errors);
        String driver = media.aeronDirectoryName();
        AeronArchive.Context toOthers = new AeronArchive.Context().controlResponseChannel(ClusterLayout.ANY_PORT);
        Archive.Context archive = new Archive.Context()
                .aeronDirectoryName(driver)
                .archiveDir(archiveDirectory)
                .controlChannel("aeron:udp?endpoint=" + layout.archiveAddress(id))
                .archiveClientContext(toOthers)
                .localControlChannel(local)
                .replicationChannel(ClusterLayout.ANY_PORT)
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
                .clusterMembers(layout.members())
                .clusterDir(clusterDirectory)
                .ingressChannel("aeron:udp?mtu=" + MTU)
                // A message may fill an eighth of a term, and the largest value has 150 KiB.
                .egressChannel("aeron:udp?term-length=2m|mtu=" + MTU)
                .logChannel("aeron:udp?term-length=64m|mtu=" + MTU)
                .replicationChannel(ClusterLayout.ANY_PORT)
                .archiveContext(toOwn.clone())
                .fileSyncLevel(SYNC_DATA)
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
}
