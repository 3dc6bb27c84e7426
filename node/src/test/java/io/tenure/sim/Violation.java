package io.tenure.sim;

/** An invariant does not hold: the simulated system is wrong, or the invariant is. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String invariant;

    /** Creates a violation with the invariant's name and a description. */
    public Violation(String invariant, String what) {
        super(invariant + ": " + what);
        this.invariant = invariant;
    }

    public String invariant() {
        return invariant;
    }
}
