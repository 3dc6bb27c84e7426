package io.tenure.raft;

import io.tenure.gateway.LeaseReadSteps;
import io.tenure.model.StoreReader;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;

/**
 * Runs the product's lease read for one key on a test node, step by step, so that a test can interleave other events.
 */
final class ClientRead {
    /** The result of a read that the lease does not cover. Production would fall back to a quorum read. */
    static final String NOT_BY_LEASE = "not by lease";

    static final String ABSENT = "absent";

    private static final int STEPS = 5;

    private final LeaseReadSteps steps;

    private ClientRead(TestNode node, String key, StoreReader store) {
        steps = new LeaseReadSteps(node::publishedLease, store, () -> node.now, Lines.hash(key));
        steps.start(key);
    }

    /** Runs a whole read of {@code key}, and returns its result. */
    static String at(TestNode node, String key) {
        return begin(node, key).finish();
    }

    /** Begins a read; no step is taken yet. */
    static ClientRead begin(TestNode node, String key) {
        return new ClientRead(node, key, new Applied(node, Long.MAX_VALUE));
    }

    /** Begins a read on a state machine that has applied only up to {@code appliedIndex}. */
    static String at(TestNode node, String key, long appliedIndex) {
        return new ClientRead(node, key, new Applied(node, appliedIndex)).finish();
    }

    ClientRead take(int count) {
        for (int i = 0; i < count; i++) {
            steps.advance();
        }
        return this;
    }

    /** Takes the steps that are left. */
    String finish() {
        take(STEPS);
        if (!steps.read().succeeded()) {
            return NOT_BY_LEASE;
        }
        return steps.value() == null ? ABSENT : steps.value();
    }

    /** The store that results from applying a node's entries up to an index. */
    private record Applied(TestNode node, long indexMax) implements StoreReader {
        @Override
        public long appliedIndex() {
            return Math.min(node.appliedIndex(), indexMax);
        }

        @Override
        public byte[] find(byte[] keyBytes) {
            String key = new String(keyBytes, StandardCharsets.UTF_8);
            byte[] found = null;
            for (String line : node.appliedLines().subList(0, (int) appliedIndex())) {
                String[] fields = line.split(" ", -1);
                if (fields[0].equals("SET") && fields[1].equals(key)) {
                    found = KeyValue.of(key, fields[2]);
                }
            }
            return found;
        }
    }
}
