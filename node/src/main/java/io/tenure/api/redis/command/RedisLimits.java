package io.tenure.api.redis.command;

import io.tenure.transport.client.ClientServerLimits;
import java.util.function.IntSupplier;

/**
 * The limits of one Redis listener.
 *
 * @param clients the same limits as for the native protocol
 * @param timeoutMillis the time after which a request is abandoned, which may change with the timing
 * @param readOnlyStalenessMillis how stale a GET after READONLY may be; 0 makes it linearizable
 */
public record RedisLimits(ClientServerLimits clients, IntSupplier timeoutMillis, int readOnlyStalenessMillis) {}
