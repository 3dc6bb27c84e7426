/** Publish and subscribe for Redis clients, and keyspace notifications. */
package io.tenure.api.redis.pubsub;
