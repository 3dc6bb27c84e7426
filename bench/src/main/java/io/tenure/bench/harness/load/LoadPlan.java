package io.tenure.bench.harness.load;

/**
 * The operations that a load issues, and their rate.
 *
 * @param outstanding the most operations in flight, over all clients
 * @param opsPerSecond the rate of an open loop, or 0 for a closed loop, in which an operation starts when another ends
 * @param keys the number of keys, from which each operation picks one at random
 * @param keyPrefix the text before a key's number
 * @param keyBytes the length to which keys are padded with zeros
 * @param valueBytes the length of the values; a unique value may be longer
 * @param uniqueValues whether no value is written twice, which a history requires
 * @param varyingLengths whether value lengths are spread evenly from 50% to 150% of {@code valueBytes}; it does not
 *     apply to unique values
 */
public record LoadPlan(
        Workload workload,
        int outstanding,
        double opsPerSecond,
        int keys,
        KeyDistribution keyDistribution,
        String keyPrefix,
        int keyBytes,
        int valueBytes,
        boolean uniqueValues,
        ValueKind valueKind,
        boolean varyingLengths) {

    public LoadPlan {
        if (outstanding < 1 || keys < 1) {
            throw new IllegalArgumentException("outstanding and keys must be at least 1");
        }
        if (valueBytes < 0 || keyBytes < 0 || opsPerSecond < 0) {
            throw new IllegalArgumentException("key size, value size and rate must not be negative");
        }
        if (valueKind != ValueKind.LETTERS && (uniqueValues || workload == Workload.ADD)) {
            throw new IllegalArgumentException(
                    "a history and the workload add choose their own values; leave out the value kind");
        }
        if (valueKind == ValueKind.BINARY && workload == Workload.CAS) {
            throw new IllegalArgumentException("the workload cas writes text; choose letters, json or non_latin");
        }
    }

    /** A plan whose values are letters. */
    public LoadPlan(
            Workload workload,
            int outstanding,
            double opsPerSecond,
            int keys,
            KeyDistribution keyDistribution,
            String keyPrefix,
            int keyBytes,
            int valueBytes,
            boolean uniqueValues) {
        this(
                workload,
                outstanding,
                opsPerSecond,
                keys,
                keyDistribution,
                keyPrefix,
                keyBytes,
                valueBytes,
                uniqueValues,
                ValueKind.LETTERS,
                false);
    }

    /** A plan with unpadded keys that are picked uniformly. */
    public LoadPlan(
            Workload workload,
            int outstanding,
            double opsPerSecond,
            int keys,
            String keyPrefix,
            int valueBytes,
            boolean uniqueValues) {
        this(
                workload,
                outstanding,
                opsPerSecond,
                keys,
                KeyDistribution.UNIFORM,
                keyPrefix,
                0,
                valueBytes,
                uniqueValues);
    }

    /** Returns whether operations start on a fixed schedule. */
    public boolean isOpenLoop() {
        return opsPerSecond > 0;
    }

    /** Whether values are written and read as bytes instead of strings. */
    public boolean isBinary() {
        return valueKind == ValueKind.BINARY;
    }
}
