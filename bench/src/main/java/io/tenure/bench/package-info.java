/**
 * The {@code bench.jar} command. Measurements are in {@code measure}, and fault runs in {@code fault}. Both build on
 * {@code harness}.
 */
package io.tenure.bench;
