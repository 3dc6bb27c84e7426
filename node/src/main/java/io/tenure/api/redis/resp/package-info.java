/**
 * The Redis wire protocol, RESP2 and RESP3. Netty's codec is not used, because it lacks the RESP3 types, allocates for
 * every argument, and cannot skip a value that is too long.
 */
package io.tenure.api.redis.resp;
