/**
 * The client's request handling as a pure state machine: where requests go, when they are retried, and which outcome is
 * reported.
 *
 * <p>Time and random numbers are arguments, and every effect is an {@link io.tenure.client.logic.Action}. The same
 * inputs give the same actions, so the simulator runs this code unchanged. It imports only the protocol module,
 * Protobuf and {@code java.base}. Applications use {@code TenureClient} instead.
 *
 * <p>To follow a write, read the classes in this order:
 *
 * <ol>
 *   <li>{@code RequestLogic} takes the call and creates an {@code Operation}.
 *   <li>{@code Delivery} queues it in {@code WriteQueues}, until the {@code SendWindow} has room and
 *       {@code SessionNumbers} has a request ID for it.
 *   <li>{@code LeaderSearch} picks the node for a small write. A large write waits for {@code NamedLeader}.
 *   <li>Each send is an {@code Attempt}. {@code Requests} builds its message, and {@code Outbox} batches SETs.
 *   <li>{@code RequestLogic} interprets the reply. It either has {@code Delivery} retry with the same request ID, or
 *       ends the operation with a result from {@code Outcomes}.
 *   <li>If no reply comes, {@code Timers} ends the attempt, and {@code Silence} replaces a dead connection.
 * </ol>
 *
 * <p>The other classes serve reads, watches, early commit and changes of members.
 */
package io.tenure.client.logic;
