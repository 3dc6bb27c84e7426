package io.tenure.bench.measure.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.measure.etcd.ClusterRun.Window;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EtcdReportTest {
    @Test
    void ratiosCompareMediansAndNeedBothSystems() {
        EtcdReport report = new EtcdReport();
        for (double perSecond : List.of(30_000.0, 24_000.0, 20_000.0)) {
            report.add(Row.PUT, Store.TENURE, new Window(perSecond, 50, 8, 2, 5));
        }
        report.add(Row.PUT, Store.ETCD, new Window(8_000, 200, 10, 8, 20));
        report.add("A gap", Store.TENURE, 400);

        assertThat(report.markdown(List.of()))
                .contains("| Put of 100 B; 64 | 24,000 (20,000 to 30,000) | 8,000 | 3.0 | 50 (50 to 50) | 200 | 0.25 |")
                .contains("| A gap | 400 | - | - |");
    }
}
