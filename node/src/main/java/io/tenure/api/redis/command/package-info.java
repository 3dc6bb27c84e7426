/** The Redis commands. Each one becomes a reply, transaction steps, or a job of several requests. */
package io.tenure.api.redis.command;
