package io.tenure.sdk;

import io.tenure.client.TenureClient;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.Counter;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import java.io.PrintStream;
import java.time.Duration;

/** The example of docs/locks.md. */
final class RecipesExample {
    private RecipesExample() {}

    static void run(TenureClient client, PrintStream out) {
        try (KeepAlive alive = new KeepAlive(client, Duration.ofSeconds(15))) {
            // Take a lock, and make a write that succeeds only while the lock is held.
            FencedLock lock = new FencedLock(alive, "locks/report", "sam");
            try (HeldKey held = lock.acquire(Duration.ofSeconds(30)).orElseThrow()) {
                out.println(client.set("report", "done", held.guard()).held()); // true
            }

            // Elect a leader.
            Election election = new Election(alive, "billing/leader");
            try (HeldKey leadership = election.campaign("host-a")) {
                out.println(leadership.isHeld() + " " + election.leader()); // true Optional[host-a]
            }

            // Add to a counter.
            out.println(new Counter(client, "invoices").add(1)); // 1

            // Register a service instance.
            Registry registry = new Registry(alive, "billing/instances/");
            Registry.Registration listed = registry.register("host-a", "10.0.0.7:80");
            out.println(registry.instances()); // {host-a=10.0.0.7:80}

            // Keep a local copy of the keys with a prefix.
            try (CachedView view = new CachedView(client, "billing/")) {
                out.println(view.get("billing/instances/host-a")); // Optional[10.0.0.7:80]
            }
            listed.close();
        }
    }
}
