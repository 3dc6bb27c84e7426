/**
 * Locks, leader election, counters, service registries and cached views, built on the public methods of
 * {@link io.tenure.client.TenureClient}.
 *
 * <p>Their methods block, and throw the same exceptions as the client. Any thread may call them except the client's own
 * callback thread, where only {@code close} is allowed. An interrupt ends a wait with a
 * {@link io.tenure.client.TenureException}, keeps the thread's interrupt flag set, and leaves no key behind.
 */
package io.tenure.client.recipes;
