/**
 * Locks, elections, counters, registries and cached views, made of the public methods of {@link io.tenure.client.TenureClient} alone.
 * Their methods block, throw what the client throws, and may be called by any thread but the client's own;
 * {@code close} may be called there, too. An interrupt ends a wait with a {@link io.tenure.client.TenureException}, keeps the thread's
 * flag set, and leaves no key behind.
 */
package io.tenure.client.recipes;
