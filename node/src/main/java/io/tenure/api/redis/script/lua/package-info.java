/**
 * The Lua interpreter, which is native code without limits of its own. So it runs in a worker process that can be
 * killed at any time. {@link io.tenure.api.redis.script.lua.LuaEngine} and {@code WorkerProcess} run in the node, and
 * the other classes in the worker.
 */
package io.tenure.api.redis.script.lua;
