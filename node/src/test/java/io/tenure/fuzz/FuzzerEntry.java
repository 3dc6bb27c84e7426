package io.tenure.fuzz;

import java.util.Arrays;
import java.util.List;

/** Jazzer's entry point. If no target is configured, the first byte of each input selects one. */
public final class FuzzerEntry {
    /** The system property that names the target. */
    static final String TARGET = "fuzz.target";

    private static final List<FuzzTarget> TARGETS = List.of(FuzzTarget.values());

    private static FuzzTarget only;

    private FuzzerEntry() {}

    /**
     * Jazzer calls this once. Running the corpus here keeps class loading and instrumentation out of the timeout per
     * input.
     */
    public static void fuzzerInitialize() {
        String label = System.getProperty(TARGET);
        only = label == null ? null : FuzzTarget.of(label);
        for (FuzzTarget target : only == null ? TARGETS : List.of(only)) {
            Corpus.of(target).forEach(kept -> target.run(kept.input()));
        }
    }

    /** Called by the fuzzer, for each input. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (only != null) {
            only.run(input);
        } else if (input.length > 0) {
            selectedTarget(input).run(withoutSelector(input));
        }
    }

    /** Prefixes the input with the byte that selects its target. */
    static byte[] withSelector(FuzzTarget target, byte[] input) {
        byte[] withSelector = new byte[1 + input.length];
        withSelector[0] = (byte) TARGETS.indexOf(target);
        System.arraycopy(input, 0, withSelector, 1, input.length);
        return withSelector;
    }

    /** Returns the target that the first byte selects. */
    static FuzzTarget selectedTarget(byte[] withSelector) {
        return TARGETS.get(Math.floorMod(withSelector[0], TARGETS.size()));
    }

    static byte[] withoutSelector(byte[] withSelector) {
        return Arrays.copyOfRange(withSelector, 1, withSelector.length);
    }
}
