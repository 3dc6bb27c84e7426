package io.tenure.bench.load;

/**
 * Which operations a load issues, and at what pace.
 *
 * @param outstanding operations under way at most, of all clients together
 * @param opsPerSecond pace of an open loop: each operation has an intended time from which its latency counts; 0 is a
 *     closed loop, in which an operation starts when another ends
 * @param keys how many keys there are; each operation picks one at random
 * @param keyDistribution how it picks
 * @param keyPrefix what stands before the number of a key
 * @param keyBytes length of the keys, zeros before the number making up for it; a key that is longer stays as it is
 * @param valueBytes length of the values; a unique value that is longer stays as it is
 * @param uniqueValues whether no value is ever written twice, which a history needs
 * @param valueKind what the values contain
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
        ValueKind valueKind) {

    /** Refuses what can't be carried out. */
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
                ValueKind.LETTERS);
    }

    /** All keys asked for alike, and as short as they can be. */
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

    /** Whether operations have intended times. */
    public boolean isOpenLoop() {
        return opsPerSecond > 0;
    }

    /** The same plan with other values. */
    public LoadPlan withValueKind(ValueKind kind) {
        return new LoadPlan(
                workload,
                outstanding,
                opsPerSecond,
                keys,
                keyDistribution,
                keyPrefix,
                keyBytes,
                valueBytes,
                uniqueValues,
                kind);
    }

    /** Whether values are written and read as bytes instead of strings. */
    public boolean isBinary() {
        return valueKind == ValueKind.BINARY;
    }
}
