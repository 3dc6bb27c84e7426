package io.tenure.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ClusterPerTestIT {
    private static final List<ClusterNode> USED = new ArrayList<>();

    @RegisterExtension
    final TenureExtension tenure = new TenureExtension();

    @RepeatedTest(2)
    void eachTestBeginsWithoutKeys() {
        USED.add(tenure.cluster().node(0));
        assertThat(tenure.client().add("tests", 1).sum()).isEqualTo(1);
    }

    @AfterAll
    static void theClustersAreClosed() {
        assertThat(USED).hasSize(2).noneMatch(ClusterNode::isRunning);
    }
}
