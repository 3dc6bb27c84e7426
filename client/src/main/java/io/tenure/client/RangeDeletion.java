package io.tenure.client;

import io.tenure.protocol.Limits;
import java.util.List;

/** Deletes the keys of a range in steps, each a transaction that any node's limits allow. What is written meanwhile stays. */
final class RangeDeletion {
    private RangeDeletion() {}

    /** Returns how many it has deleted. */
    static long run(TenureClient client, KeyRange range) {
        Scan scan = Scan.of(range)
                .keysOnly()
                .withReadOptions(ReadOptions.of(client.options().linearizableReadMode()));
        // A transaction, as keys have revisions only from the cluster's first one on.
        long startIndex = client.execute(Transaction.of()).index();
        long deleted = 0;
        for (Page page = client.scan(scan); !page.entries().isEmpty(); page = client.scan(scan)) {
            List<KeyEntry> step = firstStep(page.entries());
            List<KeyEntry> old = step.stream()
                    .filter(entry -> entry.revision() <= startIndex)
                    .toList();
            // If it does not hold, the next scan lacks a key or finds it newer.
            if (old.isEmpty() || client.execute(deleting(old)).held()) {
                deleted += old.size();
                scan = scan.beyond(step.get(step.size() - 1).wire.getKey(), page.index());
            }
        }
        return deleted;
    }

    private static List<KeyEntry> firstStep(List<KeyEntry> entries) {
        int bytes = 0;
        for (int count = 0; count < entries.size(); count++) {
            bytes += entries.get(count).wire.getKey().size();
            if (bytes > Limits.KEY_BYTES_MAX) {
                return entries.subList(0, count);
            }
        }
        return entries;
    }

    private static Transaction deleting(List<KeyEntry> entries) {
        return Transaction.when(entries.stream()
                        .map(entry -> Condition.hasRevision(entry.keyBytes(), entry.revision()))
                        .toList())
                .then(entries.stream()
                        .map(entry -> Step.delete(entry.keyBytes()))
                        .toList());
    }
}
