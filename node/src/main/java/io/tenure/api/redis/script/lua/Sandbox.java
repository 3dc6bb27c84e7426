package io.tenure.api.redis.script.lua;

import static party.iroiro.luajava.lua51.Lua51Consts.LUA_GCCOLLECT;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_GCCOUNT;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.lua51.Lua51;

/**
 * The Lua state of one user, with the scripts that it has compiled. {@code sandbox.lua} decides what scripts can reach
 * in it.
 */
final class Sandbox implements AutoCloseable {
    /** The most memory that a Lua state may keep between scripts. */
    private static final long IDLE_BYTES_MAX = 2 << 20;

    /** The stack positions of the results of {@code sandbox.lua}. */
    private static final int COMPILE = 1;

    private static final int RUN = 2;

    private final Lua lua = new Lua51();
    private final LuaStack stack = new LuaStack(lua);
    private final DataInputStream in;
    private final HostFunctions host;

    Sandbox(DataInputStream in, DataOutputStream out) throws IOException {
        this.in = in;
        host = new HostFunctions(in, out);
        // The libraries io, os, debug and package are never opened.
        List.of("string", "table", "math").forEach(lua::openLibrary);
        lua.setTop(0);
        pushChunk("sandbox.lua");
        host.pushAll(lua);
        pushChunk("cjson.lua");
        pushChunk("guards.lua");
        stack.call(3, 2);
    }

    private void pushChunk(String name) throws IOException {
        try (InputStream text = Sandbox.class.getResourceAsStream(name)) {
            if (!stack.compile(text.readAllBytes(), "=" + name)) {
                throw new IllegalStateException(lua.toString(-1));
            }
        }
    }

    /**
     * Reads a script with its arguments, runs it, and returns its encoded reply. Returns null if that is too large.
     *
     * @param predicted null if the script is to send its calls to the node
     */
    byte[] runNext(PredictedCalls predicted) throws IOException {
        host.predicted = predicted;
        boolean onlyCompiles = in.readBoolean();
        host.isResp3 = false;
        lua.pushValue(onlyCompiles ? COMPILE : RUN);
        stack.push(WorkerProtocol.readBytes(in, Integer.MAX_VALUE));
        stack.pushWords(in);
        stack.pushWords(in);
        stack.call(3, 1);
        byte[] result = ResultWriter.encode(stack, host.isResp3);
        lua.setTop(RUN);
        return result;
    }

    /**
     * Returns the memory that the Lua state uses. Any thread may call it while the state is open, because it only reads
     * a counter.
     */
    long usedBytes() {
        return 1024L * stack.api.lua_gc(stack.state, LUA_GCCOUNT, 0);
    }

    /** Returns whether this Lua state is small enough to keep for its owner's next script. */
    boolean isSmall() {
        if (usedBytes() <= IDLE_BYTES_MAX) {
            return true;
        }
        stack.api.lua_gc(stack.state, LUA_GCCOLLECT, 0);
        return usedBytes() <= IDLE_BYTES_MAX / 2;
    }

    @Override
    public void close() {
        lua.close();
    }
}
