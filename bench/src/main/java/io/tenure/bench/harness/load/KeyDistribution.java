package io.tenure.bench.harness.load;

/** The probability distribution from which a load picks its keys. */
public enum KeyDistribution {
    UNIFORM,
    /** Key n is picked in proportion to 1 / (n + 1)^0.99, so a few keys are hot and most are cold. */
    ZIPF
}
