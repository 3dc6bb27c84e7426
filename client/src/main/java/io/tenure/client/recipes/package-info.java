/**
 * Locks, elections, counters, registries and cached views, made of the public methods of {@link io.tenure.client.TenureClient} alone.
 * Their methods block, throw what the client throws, and may be called by any thread but the client's own.
 */
package io.tenure.client.recipes;
