package io.tenure.sdk;

import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Page;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The example of scans, TTLs and watches in docs/java-sdk.md. */
final class RangesExample {
    private RangesExample() {}

    static void run(TenureClient client, PrintStream out) {
        // Scan and count the keys with a prefix.
        client.setAll(Map.of("user/ann", "1", "user/bob", "2", "user/cy", "3"));
        KeyRange users = KeyRange.prefix("user/");
        Page page = client.scan(Scan.of(users).reversed().withLimit(2));
        out.println(page.entries().stream().map(KeyEntry::key).toList()); // [user/cy, user/bob]
        out.println(client.count(users)); // 3

        // Give a key a TTL, and watch it expire.
        client.expire("user/bob", Duration.ofMillis(100));
        Watch watch = client.watch(users, page.position());
        List<KeyEntry> changes = List.of();
        while (changes.isEmpty()) {
            changes = watch.next().entries();
        }
        out.println(changes.get(0).key() + " " + changes.get(0).isExpired()); // user/bob true
        out.println(client.deleteAll(users)); // 2
    }
}
