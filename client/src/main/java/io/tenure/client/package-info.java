/**
 * The Java SDK for Tenure. Start with {@link io.tenure.client.TenureClient}, which reads and writes keys, follows
 * leader changes, and retries requests without applying a write twice. Locks and leader election are in
 * {@link io.tenure.client.recipes}.
 *
 * <p>Each client runs on one daemon thread, a Netty event loop, which also completes its futures. The packages
 * {@code logic} and {@code shaded} are internal.
 */
package io.tenure.client;
