package io.tenure.api.redis.script.lua;

import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TNUMBER;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TSTRING;

import io.tenure.api.redis.script.Sha1;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import party.iroiro.luajava.Lua;

/**
 * The functions of one Lua state that are written in Java. Scripts reach only {@code call} and {@code pcall} directly.
 */
final class HostFunctions {
    /** Returned by a function to raise the value on top of the stack as an error. */
    private static final int RAISE = -1;

    /**
     * {@link Random} has the generator of C's {@code lrand48}, which Redis uses, but it scrambles a seed with this
     * number.
     */
    private static final long SEED_SCRAMBLER = 0x5DEECE66DL;

    @FunctionalInterface
    private interface Body {
        /** Returns the number of results that it has pushed. */
        int call(LuaStack stack) throws IOException;
    }

    private final DataInputStream in;
    private final DataOutputStream out;

    /** The generator of {@code math.random}. Lua's own would be shared by all users' states in the process. */
    private final Random random = new Random();

    /** Whether the running script has called {@code redis.setresp(3)}. */
    boolean isResp3;

    /** Null unless the running script is part of a batch. */
    PredictedCalls predicted;

    HostFunctions(DataInputStream in, DataOutputStream out) {
        this.in = in;
        this.out = out;
    }

    /** Pushes a table of the functions. */
    void pushAll(Lua lua) {
        lua.newTable();
        add(lua, "call", stack -> call(stack) ? RAISE : 1);
        add(lua, "pcall", stack -> {
            call(stack);
            return 1;
        });
        add(lua, "log", this::log);
        add(lua, "sha1", stack -> {
            stack.api.lua_pushstring(stack.state, Sha1.of(stack.bytes(1)));
            return 1;
        });
        add(lua, "setresp", stack -> {
            isResp3 = stack.api.lua_tonumber(stack.state, 1) == 3;
            return 0;
        });
        add(lua, "random", stack -> {
            stack.api.lua_pushnumber(
                    stack.state, (double) ((random.nextInt() >>> 1) % Integer.MAX_VALUE) / Integer.MAX_VALUE);
            return 1;
        });
        add(lua, "seed", stack -> {
            random.setSeed((stack.api.lua_tointeger(stack.state, 1) << 16 | 0x330E) ^ SEED_SCRAMBLER);
            return 0;
        });
        lua.getLuaNatives().lua_pushlightuserdata(lua.getPointer(), 0);
        lua.setField(-2, "null");
    }

    /**
     * Registers a Java function whose exceptions halt the worker. LuaJava would otherwise keep them in the Lua state as
     * Java objects.
     */
    private static void add(Lua lua, String name, Body body) {
        lua.push((Lua caller) -> {
            try {
                return body.call(new LuaStack(caller));
            } catch (IOException | RuntimeException | Error e) {
                LuaWorker.halt(e);
                return 0;
            }
        });
        lua.setField(-2, name);
    }

    /** Has the node run a command, pushes its reply, and returns whether that is an error. */
    private boolean call(LuaStack stack) throws IOException {
        String wrong = wrongWithArguments(stack);
        if (wrong != null) {
            stack.pushTable("err", wrong.getBytes(StandardCharsets.US_ASCII));
            return true;
        }
        int count = stack.top();
        byte[][] words = new byte[count][];
        for (int i = 1; i <= count; i++) {
            words[i - 1] = stack.type(i) == LUA_TNUMBER
                    ? LuaStack.digits(stack.api.lua_tonumber(stack.state, i))
                    : stack.bytes(i);
        }
        stack.pop(count);
        DataInputStream reply = predicted == null ? askNode(words) : predicted.replyTo(words);
        if (reply == null) {
            stack.pushTable("err", "ERR this call was not predicted".getBytes(StandardCharsets.US_ASCII));
            return true;
        }
        return stack.pushReply(reply, isResp3);
    }

    /** Returns the stream on which the reply arrives. */
    private DataInputStream askNode(byte[][] words) throws IOException {
        out.writeByte(WorkerProtocol.CALL);
        out.writeInt(words.length);
        for (byte[] word : words) {
            WorkerProtocol.writeBytes(out, word);
        }
        out.flush();
        return in;
    }

    private static String wrongWithArguments(LuaStack stack) {
        int count = stack.top();
        if (count == 0) {
            return "ERR Please specify at least one argument for this redis lib call";
        }
        long bytes = 0;
        for (int i = 1; i <= count; i++) {
            int type = stack.type(i);
            if (type != LUA_TSTRING && type != LUA_TNUMBER) {
                return "ERR Lua redis lib command arguments must be strings or integers";
            }
            bytes += type == LUA_TSTRING ? stack.api.lua_objlen(stack.state, i) : LuaStack.DIGITS_MAX;
        }
        return bytes > WorkerProtocol.CALL_BYTES_MAX || count > WorkerProtocol.CALL_WORDS_MAX
                ? "ERR a command of more than " + WorkerProtocol.CALL_BYTES_MAX + " bytes or "
                        + WorkerProtocol.CALL_WORDS_MAX + " arguments"
                : null;
    }

    private int log(LuaStack stack) throws IOException {
        byte[] text = stack.bytes(1);
        out.writeByte(WorkerProtocol.LOG);
        WorkerProtocol.writeBytes(out, Arrays.copyOf(text, Math.min(text.length, WorkerProtocol.LOG_BYTES_MAX)));
        return 0;
    }
}
