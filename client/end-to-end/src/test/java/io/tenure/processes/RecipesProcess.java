package io.tenure.processes;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.Counter;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An application that uses every recipe, for {@link RecipesIT} to pause. It does what the key "app/order" says. */
public final class RecipesProcess {
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(5);

    private RecipesProcess() {}

    /** The only argument is the list of the cluster's addresses. */
    public static void main(String[] args) throws InterruptedException {
        BlockingQueue<String> orders = new LinkedBlockingQueue<>();
        try (TenureClient client =
                        TenureClient.connect(ClientOptions.of(args[0]).withTimeout(Duration.ofMinutes(1)));
                KeepAlive keepAlive = new KeepAlive(client, TIME_TO_LIVE);
                CachedView view = new CachedView(
                        client,
                        "app/",
                        changes -> changes.stream()
                                .filter(change -> change.key().equals("app/order"))
                                .forEach(change -> orders.add(change.value())))) {
            HeldKey lock =
                    new FencedLock(keepAlive, "lock", "first").tryAcquire().orElseThrow();
            HeldKey leadership = new Election(keepAlive, "leader").campaign("first");
            Registry.Registration listed = new Registry(keepAlive, "instances/").register("first", "here");
            Counter counter = new Counter(client, "counter");
            long sum = 0;
            for (String order = "begin"; !"end".equals(order); order = orders.poll(20, TimeUnit.MILLISECONDS)) {
                if (counter.add(1) != ++sum) {
                    throw new IllegalStateException("addition " + sum + " has not counted once");
                }
                if (order != null) {
                    client.set(
                            "answer/" + order,
                            lock.isHeld() + " "
                                    + client.set("work", order, lock.guard()).held() + " " + leadership.isHeld() + " "
                                    + client.set("work", order, leadership.guard())
                                            .held() + " "
                                    + view.snapshot().values());
                }
            }
            lock.ended().join();
            lock.close();
            listed.close();
        }
    }
}
