package io.tenure.api.redis.script;

/**
 * The limits of a node that apply to the transactions of scripts.
 *
 * @param timeoutMillis after this time, a script is neither started nor retried
 */
public record ScriptLimits(int keyBytesMax, int valueBytesMax, int timeoutMillis) {}
