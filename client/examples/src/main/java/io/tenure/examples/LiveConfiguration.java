package io.tenure.examples;

import io.tenure.client.TenureClient;
import io.tenure.client.recipes.CachedView;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** Keeps an application's settings in memory, and follows their changes without a restart. */
public final class LiveConfiguration implements AutoCloseable {
    private static final String PREFIX = "examples/config/";

    /** Settings that must change together. */
    public record Database(String host, String user) {}

    private final CachedView view;

    /** Loads the settings. The listener runs on its own thread after each later change. */
    public LiveConfiguration(TenureClient client, Runnable listener) {
        view = new CachedView(client, PREFIX, changes -> listener.run());
    }

    /** Reads from local memory, so it returns the last known settings while the cluster is unreachable. */
    public Database database() {
        // Two calls of view.get could see the host from before a change and the user from after it.
        Map<String, String> values = view.snapshot().values();
        return new Database(
                values.getOrDefault(PREFIX + "host", "localhost"), values.getOrDefault(PREFIX + "user", "guest"));
    }

    /** Changes both settings in one transaction. */
    public static void publish(TenureClient client, Database database) {
        client.setAll(Map.of(PREFIX + "host", database.host(), PREFIX + "user", database.user()));
    }

    @Override
    public void close() {
        view.close();
    }

    /** Changes the settings as an operator would, and prints them before and after. */
    public static void main(String[] arguments) throws InterruptedException {
        String addresses = arguments.length > 0 ? arguments[0] : "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202";
        CountDownLatch changed = new CountDownLatch(1);
        try (TenureClient client = TenureClient.connect(addresses);
                LiveConfiguration configuration = new LiveConfiguration(client, changed::countDown)) {
            Database before = configuration.database();
            System.out.println("Before: " + before);
            publish(client, new Database(before.host().equals("db1") ? "db2" : "db1", "shop"));
            changed.await();
            System.out.println("After: " + configuration.database());
        }
    }
}
