package io.tenure.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The manual's base class for Spring Boot, which keeps the first test class's client for all later classes. */
final class StaticClusterIT {
    abstract static class IntegrationTest {
        static final TenureCluster TENURE = TenureCluster.start(1);
        static final TenureClient CACHED_BEAN = TenureClient.connect(TENURE.addresses());

        @Test
        void theCachedClientReachesTheClusterOfThisClass() {
            CACHED_BEAN.set("class", getClass().getName());
            assertThat(TENURE.client().get("class")).hasValue(getClass().getName());
        }
    }

    @Nested
    final class First extends IntegrationTest {}

    @Nested
    final class Second extends IntegrationTest {}

    /** An application leaves this to the end of the JVM, but the kit's other tests must find no nodes running. */
    @AfterAll
    static void stop() {
        IntegrationTest.CACHED_BEAN.close();
        IntegrationTest.TENURE.close();
    }
}
