package io.tenure.sim.invariants;

/** An invariant does not hold: the simulated system is wrong, or the invariant is. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates a violation with the invariant's name and a description. */
    public Violation(String invariant, String what) {
        super(invariant + ": " + what);
    }
}
