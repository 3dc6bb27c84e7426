package io.tenure.peers.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.peers.ClusterLayout;
import io.tenure.peers.PeerSystem;
import io.tenure.peers.Versions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

public final class AeronPeer implements PeerSystem {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    /** With its default of 128 KiB, Aeron is much slower with large values and with hundreds of sessions. */
    private static final int SOCKET_BUFFER_BYTES = 2 << 20;

    private final boolean sharesIngress;

    /**
     * With {@code sharesIngress}, all sessions send through one publication, which packs their requests into few
     * datagrams. Otherwise, many sessions at a fixed rate overflow a UDP buffer, and retransmissions displace the
     * requests.
     */
    public AeronPeer(boolean sharesIngress) {
        this.sharesIngress = sharesIngress;
    }

    @Override
    public String title() {
        return sharesIngress ? "Aeron Cluster, shared ingress" : "Aeron Cluster";
    }

    @Override
    public String version() {
        return Versions.of("aeron");
    }

    @Override
    public List<String> settings() {
        return List.of(
                "fileSyncLevel=1 for archive, catalog and cluster: data synced before a position counts",
                "threading mode SHARED for media driver and archive, as its documentation recommends for few cores",
                "default idle strategies (backoff)",
                "mtu=8k, and socket buffers and a receiver window of 2 MiB instead of 128 KiB",
                "leader heartbeat timeout 1 s instead of 10 s, so that a killed leader is replaced as soon"
                        + " as elsewhere",
                "reads go through the log",
                "one session for each client, all polled by one thread"
                        + (sharesIngress ? ", and sending through one publication" : ""));
    }

    @Override
    public List<String> caveats() {
        return List.of(
                "Its default is fileSyncLevel=0, which syncs nothing.",
                "Its buffers are files in shared memory, of which resident memory counts what was touched.",
                "No snapshot is taken.",
                "On Linux, its socket buffers need net.core.rmem_max and net.core.wmem_max of at least 2 MiB.",
                "Its threads poll, four in each node; they alone can saturate two cores.");
    }

    /** Returns the settings that the media drivers of the nodes and the client share. */
    static MediaDriver.Context driverContext(ClusterLayout layout, String who) {
        return new MediaDriver.Context()
                .aeronDirectoryName(driverDirectory(layout, who).toString())
                .threadingMode(ThreadingMode.SHARED)
                .socketRcvbufLength(SOCKET_BUFFER_BYTES)
                .socketSndbufLength(SOCKET_BUFFER_BYTES)
                .initialWindowLength(SOCKET_BUFFER_BYTES)
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true);
    }

    /** Returns the directory for a media driver's buffers, in shared memory if the machine has it. */
    static Path driverDirectory(ClusterLayout layout, String who) {
        Path base = Files.isDirectory(SHARED_MEMORY) ? SHARED_MEMORY : layout.directory();
        return base.resolve("tenure-compare-aeron-" + layout.port(0, 0) + "-" + who);
    }

    @Override
    public List<Path> extraDirectories(ClusterLayout layout) {
        List<Path> directories = new ArrayList<>();
        for (int id = 0; id < ClusterLayout.NODES; id++) {
            directories.add(driverDirectory(layout, "node" + id));
        }
        directories.add(driverDirectory(layout, "client"));
        return directories;
    }

    @Override
    public int restartSeconds() {
        return RESTART_SECONDS + AeronMarkFiles.ACTIVE_SECONDS;
    }

    @Override
    public void runNode(ClusterLayout layout, int id) throws Exception {
        AeronNode.run(layout, id);
    }

    @Override
    public ComparedClient connect(ClusterLayout layout) {
        return new AeronClient(layout, sharesIngress);
    }
}
