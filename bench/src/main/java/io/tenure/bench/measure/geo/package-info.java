/**
 * Measures a multi-region cluster from each region, on real hosts or on an emulated network
 * ({@link io.tenure.bench.measure.geo.network.Wan}). Each result is compared with the lower bound that the distances
 * set.
 */
package io.tenure.bench.measure.geo;
