/**
 * Adds known bugs to the product, one at a time, and checks that a test fails for each. {@code node/mutants.sh} starts
 * it.
 */
package io.tenure.mutants;
