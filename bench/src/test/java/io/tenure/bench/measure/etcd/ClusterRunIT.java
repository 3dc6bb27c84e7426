package io.tenure.bench.measure.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.EtcdCluster.Security;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the loads very briefly against Tenure. */
@Tag("measuring")
final class ClusterRunIT {
    @TempDir
    Path directory;

    private EtcdCluster start() throws Exception {
        ClusterPlan plan = ClassArchive.plan(3, directory, "geo").withJvmOption("-Xmx1g");
        return EtcdCluster.start(Store.TENURE, plan, Security.NONE);
    }

    @Test
    void eachLoadGetsRightResponses() throws Exception {
        try (EtcdCluster cluster = start()) {
            try (Callers callers = new Callers(cluster, 3)) {
                KeyTraffic.create(callers, 0, KeyTraffic.KEYS);
            }
            for (Row row : List.of(
                    Row.PUT,
                    Row.RANGE,
                    Row.UPDATE,
                    Row.PAGE,
                    Row.WATCH_KEYS,
                    Row.WATCH_PREFIX,
                    Row.LOCK,
                    Row.LIST,
                    Row.RANGE_LARGE,
                    Row.TENFOLD_LEASES)) {
                try (Callers callers = new Callers(cluster, 3)) {
                    Traffic traffic = row.prepare(callers, 1);
                    callers.forEach(1, traffic::next);
                    assertThat(callers.take().getTotalCount())
                            .as("the events of one operation of %s", row)
                            .isEqualTo(row == Row.WATCH_PREFIX ? 10_000 : row == Row.WATCH_KEYS ? 1 : 0);
                }
            }
        }
    }

    @Test
    void aWrongResponseGivesAFailureInPlaceOfAFigure() throws Exception {
        try (EtcdCluster cluster = start()) {
            EtcdReport report = new EtcdReport();
            ClusterRun run = new ClusterRun(cluster, new ClusterRun.Plan(0, 0, 3, 1, null), report);

            // Nothing has created the keys, so only the writes can succeed.
            run.measure(List.of(Row.PUT, Row.RANGE, Row.FAILOVER));

            assertThat(report.hasFailures()).isTrue();
            assertThat(report.markdown(List.of()))
                    .containsPattern("\\| Put of 100 B; 64 \\| [1-9]")
                    .containsPattern("of the leader, ms \\| [1-9]")
                    .containsPattern("- Tenure, range: .*a Range has not returned its key")
                    .doesNotContain(Row.RANGE.title);
        }
    }
}
