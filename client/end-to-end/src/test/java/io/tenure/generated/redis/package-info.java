/** The commands of the Redis port. */
package io.tenure.generated.redis;
