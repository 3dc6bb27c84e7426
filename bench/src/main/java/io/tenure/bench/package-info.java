/**
 * The {@code bench.jar} command. Measurements are in {@code measure} and {@code jmh}, and fault tests are in
 * {@code fault}.
 */
package io.tenure.bench;
