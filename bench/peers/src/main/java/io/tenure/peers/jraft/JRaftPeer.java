package io.tenure.peers.jraft;

import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.peers.ClusterLayout;
import io.tenure.peers.PeerSystem;
import io.tenure.peers.Versions;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** SOFAJRaft, with reads by lease or by quorum. */
public final class JRaftPeer implements PeerSystem {
    static final String GROUP = "kv";

    private final boolean byLease;

    /** With {@code byLease}, ReadIndex relies on the leader's lease instead of asking a majority. */
    public JRaftPeer(boolean byLease) {
        this.byLease = byLease;
    }

    @Override
    public String title() {
        return byLease ? "SOFAJRaft" : "SOFAJRaft (quorum reads)";
    }

    @Override
    public String version() {
        return Versions.of("jraft");
    }

    @Override
    public List<String> settings() {
        return List.of(
                "RaftOptions sync=true and syncMeta=true",
                "log in RocksDB, its default",
                "reads by readIndex, " + (byLease ? "ReadOnlyLeaseBased" : "ReadOnlySafe"),
                "election timeout 1000 ms, its default",
                "its own transport (Bolt), requests handled on the transport's thread, one connection, pipelined",
                "messages carried as bytes by a serializer of their own");
    }

    @Override
    public List<String> caveats() {
        return List.of(
                "Snapshots are off.",
                byLease
                        ? "Its documentation warns that lease reads rest on clocks; its default is ReadOnlySafe."
                        : "ReadOnlySafe asks a majority for every batch of reads.");
    }

    /** Disables the transport's own logging setup, which is incompatible with this version of Logback. */
    @Override
    public List<String> jvmOptions() {
        return List.of("-Dsofa.middleware.log.disable=true");
    }

    @Override
    public void runNode(ClusterLayout layout, int id) throws Exception {
        var _ = new JRaftNode(layout, id, byLease ? ReadOnlyOption.ReadOnlyLeaseBased : ReadOnlyOption.ReadOnlySafe);
        new CountDownLatch(1).await();
    }

    @Override
    public ComparedClient connect(ClusterLayout layout) {
        return new JRaftClient(layout);
    }
}
