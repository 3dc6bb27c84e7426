package io.tenure.peers.ratis;

import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.peers.ClusterLayout;
import io.tenure.peers.PeerSystem;
import io.tenure.peers.Versions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;

public final class RatisPeer implements PeerSystem {
    private final boolean isEager;

    /**
     * Ratis waits 1 ms between appends by default, which favours bulk writes. {@code isEager} removes the wait, which
     * favours single writes.
     */
    public RatisPeer(boolean isEager) {
        this.isEager = isEager;
    }

    @Override
    public String title() {
        return isEager ? "Ratis, no wait" : "Apache Ratis";
    }

    @Override
    public String version() {
        return Versions.of("ratis");
    }

    @Override
    public List<String> settings() {
        return List.of(
                "log synced by default (unsafe flush off)",
                "linearizable reads, by leader lease",
                "gRPC, the asynchronous ordered client with up to 2,048 requests in flight",
                "up to 16,384 pending requests",
                isEager
                        ? "no minimum time between two appends (wait-time.min=0)"
                        : "1 ms between two appends, its default",
                "at least two threads in the JVM's common pool: with one, each stage of its futures starts a thread",
                "default timeouts");
    }

    @Override
    public List<String> caveats() {
        return List.of("Snapshots are off.", "Its lease assumes clocks that run at one rate.");
    }

    @Override
    public List<String> jvmOptions() {
        int threads = Math.max(2, Runtime.getRuntime().availableProcessors() - 1);
        return List.of("-Djava.util.concurrent.ForkJoinPool.common.parallelism=" + threads);
    }

    /** The members, the same for nodes and clients. */
    static RaftGroup group(ClusterLayout layout) {
        List<RaftPeer> members = new ArrayList<>();
        for (int id = 0; id < ClusterLayout.NODES; id++) {
            members.add(RaftPeer.newBuilder()
                    .setId(name(id))
                    .setAddress(layout.address(id, 0))
                    .build());
        }
        UUID name = UUID.nameUUIDFromBytes("kv".getBytes(StandardCharsets.UTF_8));
        return RaftGroup.valueOf(RaftGroupId.valueOf(name), members);
    }

    static String name(int id) {
        return "n" + id;
    }

    @Override
    public void runNode(ClusterLayout layout, int id) throws Exception {
        RatisNode.run(layout, id, isEager);
    }

    @Override
    public ComparedClient connect(ClusterLayout layout) {
        return new RatisClient(group(layout));
    }
}
