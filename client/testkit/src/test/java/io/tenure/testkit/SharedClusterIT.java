package io.tenure.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** JUnit runs the tests of a class before those of its nested classes. */
@ExtendWith(TenureExtension.class)
final class SharedClusterIT {
    @BeforeAll
    static void writeAKey(TenureClient client) {
        client.set("name", "Sam");
    }

    @Test
    void aTestMayLeaveANodeDown(TenureCluster cluster) {
        assertThat(cluster.killLeader().isRunning()).isFalse();
    }

    @Nested
    final class Later {
        @Test
        void aNodeThatAnEarlierTestLeftDownIsRestartedWithItsKeys(TenureClient client) {
            assertThat(client.get("name")).hasValue("Sam");
        }
    }

    @AfterAll
    static void theClusterOutlivesTheNestedClass(TenureClient client) {
        assertThat(client.get("name")).hasValue("Sam");
    }
}
