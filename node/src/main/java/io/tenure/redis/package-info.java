/**
 * The Redis protocol, RESP2 and RESP3 (docs/redis.md). A {@code RedisConnection} reads commands; each becomes a {@code Plan}, steps of a
 * transaction with the way to word their results, or a {@code Job} of several requests. Plans that came together are one {@code Batch}.
 *
 * <p>Netty's codec for Redis is not used: it has no types of RESP3, makes an object and a buffer of every word, and can't pass over a
 * value that is too long. On the network thread.
 */
package io.tenure.redis;
