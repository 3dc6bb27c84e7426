/**
 * Locks, leader election, counters, service registries and cached views, built on the public methods of
 * {@link io.tenure.client.TenureClient}.
 *
 * <p>Their methods block, and throw the same exceptions as the client. Any thread may call them except the client's own
 * callback thread, where only {@code close} is allowed. An interrupt ends a wait with a
 * {@link io.tenure.client.CallInterruptedException}, keeps the thread's interrupt flag set, and leaves no key behind.
 * Only a {@link Counter} can be left with an unknown outcome.
 *
 * <p>{@code close} also works on an interrupted thread, and waits for its deletion for up to the client's timeout. In
 * an outage, only the first {@code close} waits that long. A failed deletion is retried while the {@link KeepAlive} is
 * open. Otherwise, the key expires.
 *
 * <p>The application's load and callbacks do not delay renewals. Callbacks on {@link HeldKey#ended} may block, and they
 * run even if the system can start no more threads. The listener of a {@link CachedView} may block too: the view stays
 * current until 16 MiB of changes are waiting for it.
 *
 * <p>If a certificate check starts to fail, running views, registrations, renewals and campaigns log it and retry.
 * Other calls throw, and a lock without renewals still ends. The client pauses its handshakes for up to ten seconds, or
 * until its credential files change.
 */
package io.tenure.client.recipes;
