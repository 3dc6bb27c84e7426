package io.tenure.sdk;

import static io.tenure.client.Condition.absent;
import static io.tenure.client.Condition.hasRevision;
import static io.tenure.client.Condition.hasValue;

import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.Versioned;
import io.tenure.client.WriteResult;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The example of operations in docs/java-sdk.md. */
final class OperationsExample {
    private OperationsExample() {}

    static void run(TenureClient client, PrintStream out) {
        // Add to a counter.
        client.add("visits", 1);
        out.println(client.add("visits", 10).sum()); // 11

        // Create a key only if it is absent, and delete it only if it has the expected value.
        out.println(client.set("lock", "sam", absent("lock")).held()); // true
        WriteResult second = client.set("lock", "drake", absent("lock"));
        out.println(second.conflict().flatMap(conflict -> conflict.found().value())); // Optional[sam]
        out.println(client.delete("lock", hasValue("lock", "sam")).held()); // true

        // Write and read several keys atomically.
        client.setAll(new TreeMap<>(Map.of("sam", "100", "drake", "0")));
        Versioned sam = client.getAll(List.of("sam", "drake")).get(0);
        out.println(sam.value()); // Optional[100]

        // Run a transaction only if the key has not changed since it was read.
        Transaction pay = Transaction.when(hasRevision("sam", sam.revision()))
                .then(Step.add("sam", -30), Step.add("drake", 30), Step.delete("visits"));
        out.println(client.execute(pay).held()); // true
        out.println(client.execute(pay).held()); // false

        // A delete reports whether the key existed.
        out.println(client.delete("visits").changed()); // false

        // Keys and values can be binary.
        client.setBytes(new byte[] {-1}, new byte[0]);
        out.println(client.getBytes(new byte[] {-1}).orElseThrow().length); // 0
    }
}
