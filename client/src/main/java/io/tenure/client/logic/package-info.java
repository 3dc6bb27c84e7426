/**
 * The client's request handling as a pure state machine: where requests go, when they are retried, and which outcome is
 * reported.
 *
 * <p>Time and random numbers are arguments, and every effect is an {@link io.tenure.client.logic.Action}. The same
 * inputs give the same actions, so the simulator runs this code unchanged. It imports only the protocol module,
 * Protobuf and {@code java.base}. Applications use {@code TenureClient} instead.
 */
package io.tenure.client.logic;
