/** How Redis clients name keys: glob patterns, and the key prefixes of databases. */
package io.tenure.api.redis.keys;
