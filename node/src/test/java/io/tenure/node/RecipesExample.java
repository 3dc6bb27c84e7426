package io.tenure.node;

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

/** An example of docs/clients.md, as it stands there. */
final class RecipesExample {
    private RecipesExample() {}

    static void run(TenureClient client, PrintStream out) {
        try (KeepAlive alive = new KeepAlive(client, Duration.ofSeconds(10))) {
            // A lock, and a write that only its holder can make.
            FencedLock lock = new FencedLock(alive, "locks/report", "sam");
            try (HeldKey held = lock.acquire(Duration.ofSeconds(30)).orElseThrow()) {
                out.println(client.set("report", "done", held.guard()).held()); // true
            }

            // An election.
            Election election = new Election(alive, "billing/leader");
            try (HeldKey office = election.campaign("host-a")) {
                out.println(office.isHeld() + " " + election.leader()); // true Optional[host-a]
            }

            // A counter.
            out.println(new Counter(client, "invoices").add(1)); // 1

            // A registry.
            Registry registry = new Registry(alive, "billing/instances/");
            Registry.Registration listed = registry.register("host-a", "10.0.0.7:80");
            out.println(registry.instances()); // {host-a=10.0.0.7:80}

            // A cached view.
            try (CachedView view = new CachedView(client, "billing/")) {
                out.println(view.get("billing/instances/host-a")); // Optional[10.0.0.7:80]
            }
            listed.close();
        }
    }
}
