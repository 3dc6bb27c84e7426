package io.tenure.api.redis.command;

import io.tenure.transport.client.ClientServerLimits;

/**
 * Bounds of one listener for Redis clients.
 *
 * @param clients the same as for the node's own protocol
 * @param timeoutMillis after which a request is given up
 * @param readOnlyStalenessMillis how old the data of a GET after READONLY may be; with 0 it is linearizable
 */
public record RedisLimits(ClientServerLimits clients, int timeoutMillis, int readOnlyStalenessMillis) {}
