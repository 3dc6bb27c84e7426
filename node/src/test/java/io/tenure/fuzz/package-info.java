/**
 * Fuzzes the code that parses a node's input (frames, files and settings) with a coverage-guided fuzzer, and sends
 * corrupt input to running nodes. {@link io.tenure.fuzz.FuzzTarget} lists the targets, {@link io.tenure.fuzz.Corpus}
 * reads their saved inputs, and {@code node/fuzz.sh} starts a long run.
 */
package io.tenure.fuzz;
