/**
 * Runs Lua scripts as optimistic transactions. Scripts that wait for the same keys share one read and one commit, and
 * after a conflict a follower hands its scripts to the leader. The interpreter is behind
 * {@link io.tenure.api.redis.script.ScriptEngine}.
 */
package io.tenure.api.redis.script;
