package io.tenure.bench.fault.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("measuring")
final class EtcdFleetIT {
    @Test
    void watchesMoveAwayFromAKilledNodeAndAMissingKeyCountsAsALostLease(@TempDir Path directory) throws Exception {
        ClusterPlan plan = ClassArchive.plan(3, directory, "geo");
        try (EtcdCluster cluster = EtcdCluster.start(Store.TENURE, plan, EtcdCluster.Security.TLS)) {
            EtcdFleet fleet = new EtcdFleet(cluster, 5, number -> List.of(1, 2, 0));
            fleet.watch();
            assertThat(fleet.silentWatches()).isZero();

            cluster.node(1).kill();
            cluster.node(1).start();
            cluster.awaitCaughtUp();
            assertThat(fleet.silentWatches()).isZero();
            assertThat(fleet.replaceLostLeases()).isZero();

            DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                    .setKey(Requests.key(EtcdInstance.GROUP, 3))
                    .build();
            cluster.ask(0, Rpc.DELETE_RANGE, delete);
            assertThat(fleet.replaceLostLeases()).isOne();
            assertThat(fleet.replaceLostLeases()).isZero();
        }
    }
}
