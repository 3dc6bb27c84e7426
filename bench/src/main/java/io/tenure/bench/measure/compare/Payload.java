package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.KeyDistribution;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.ValueKind;
import io.tenure.bench.harness.load.Workload;

/**
 * The values of a workload. Large values have so few keys that they fit into the heap of every system, and all kinds of
 * one size share their keys. The sizes are means. Lengths vary, because overwriting a value of the same length is
 * Tenure's best case.
 */
enum Payload {
    SMALL("100 bytes", ValueKind.LETTERS, Driver.VALUE_BYTES, Driver.KEYS),
    LETTERS_4K("4 KiB of letters", ValueKind.LETTERS, 4 << 10, 4_000),
    JSON_4K("4 KiB of JSON", ValueKind.JSON, 4 << 10, 4_000),
    NON_LATIN_4K("4 KiB of non-Latin text", ValueKind.NON_LATIN, 4 << 10, 4_000),
    RANDOM_4K("4 KiB of random bytes", ValueKind.BINARY, 4 << 10, 4_000),
    JSON_100K("100 KiB of JSON", ValueKind.JSON, 100 << 10, 200),
    RANDOM_100K("100 KiB of random bytes", ValueKind.BINARY, 100 << 10, 200);

    final String title;
    final int keys;
    private final ValueKind kind;
    private final int bytes;

    Payload(String title, ValueKind kind, int bytes, int keys) {
        this.title = title;
        this.kind = kind;
        this.bytes = bytes;
        this.keys = keys;
    }

    LoadPlan plan(Workload workload, int outstanding, double opsPerSecond) {
        return plan(workload, outstanding, opsPerSecond, keys);
    }

    LoadPlan plan(Workload workload, int outstanding, double opsPerSecond, int keys) {
        String prefix = this == SMALL ? "key-" : "v" + bytes + "-";
        return new LoadPlan(
                workload,
                outstanding,
                opsPerSecond,
                keys,
                KeyDistribution.UNIFORM,
                prefix,
                Driver.KEY_BYTES,
                bytes,
                false,
                kind,
                true);
    }

    /**
     * Returns the payload for systems other than Tenure. They treat values as opaque, so JSON represents all large
     * values of its size.
     */
    Payload ofOtherSystems() {
        return switch (this) {
            case SMALL -> SMALL;
            case LETTERS_4K, JSON_4K, NON_LATIN_4K, RANDOM_4K -> JSON_4K;
            case JSON_100K, RANDOM_100K -> JSON_100K;
        };
    }
}
