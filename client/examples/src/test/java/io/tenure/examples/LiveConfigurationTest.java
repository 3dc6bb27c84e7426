package io.tenure.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenure.testkit.TenureExtension;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class LiveConfigurationTest {
    @RegisterExtension
    final TenureExtension tenure = new TenureExtension();

    @Test
    void settingsFollowChangesAndSurviveAnOutage() throws InterruptedException {
        CountDownLatch changed = new CountDownLatch(1);
        try (LiveConfiguration configuration = new LiveConfiguration(tenure.client(), changed::countDown)) {
            assertEquals("localhost", configuration.database().host());

            LiveConfiguration.main(new String[] {tenure.cluster().addresses()});
            changed.await();
            tenure.cluster().node(0).kill();

            assertEquals(new LiveConfiguration.Database("db1", "shop"), configuration.database());
        }
    }
}
