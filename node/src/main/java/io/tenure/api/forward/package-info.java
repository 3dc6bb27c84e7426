/**
 * The node as a client of its own cluster, for the Redis and HTTP ports. It runs the request logic of the SDK, so a
 * write takes effect at most once even if the leader changes.
 */
package io.tenure.api.forward;
