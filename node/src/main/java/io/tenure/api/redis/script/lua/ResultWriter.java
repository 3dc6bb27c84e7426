package io.tenure.api.redis.script.lua;

import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TBOOLEAN;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TNIL;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TNUMBER;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TSTRING;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TTABLE;

import io.tenure.api.redis.script.ScriptValues;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Converts what a script has returned into a reply, by the rules of Redis. */
final class ResultWriter {
    private static final class TooLargeException extends Exception {
        private static final long serialVersionUID = 1;
    }

    private final LuaStack stack;
    private final boolean isResp3;
    private ByteBuffer out = ByteBuffer.allocate(128);
    private int values;

    private ResultWriter(LuaStack stack, boolean isResp3) {
        this.stack = stack;
        this.isResp3 = isResp3;
    }

    /** Encodes the value on top of the stack, and may leave more values there. Returns null if it exceeds a limit. */
    static byte[] encode(LuaStack stack, boolean isResp3) {
        ResultWriter writer = new ResultWriter(stack, isResp3);
        try {
            writer.write(0);
            return Arrays.copyOf(writer.out.array(), writer.out.position());
        } catch (TooLargeException e) {
            return null;
        }
    }

    /** Writes and pops the top value. */
    private void write(int depth) throws TooLargeException {
        if (++values > ScriptValues.VALUES_MAX) {
            throw new TooLargeException();
        }
        int index = stack.top();
        switch (stack.type(index)) {
            case LUA_TSTRING -> writeString(ScriptValues.BULK);
            case LUA_TNUMBER ->
                space(1 + Long.BYTES).put(ScriptValues.INTEGER).putLong((long)
                        stack.api.lua_tonumber(stack.state, index));
            case LUA_TBOOLEAN -> writeBoolean(stack.api.lua_toboolean(stack.state, index) != 0);
            case LUA_TTABLE -> writeTable(index, depth);
            default -> space(1).put(ScriptValues.NULL);
        }
        stack.api.lua_settop(stack.state, index - 1);
    }

    private void writeBoolean(boolean isTrue) throws TooLargeException {
        if (isResp3) {
            write(ScriptValues.BOOLEAN, new byte[] {(byte) (isTrue ? 't' : 'f')});
        } else if (isTrue) {
            space(1 + Long.BYTES).put(ScriptValues.INTEGER).putLong(1);
        } else {
            space(1).put(ScriptValues.NULL);
        }
    }

    private void writeTable(int table, int depth) throws TooLargeException {
        stack.reserve(16);
        if (depth == ScriptValues.DEPTH_MAX) {
            write(ScriptValues.ERROR, "ERR reached lua stack limit".getBytes(StandardCharsets.US_ASCII));
        } else if (stack.pushField(table, "err") == LUA_TSTRING) {
            writeString(ScriptValues.ERROR);
        } else if (stack.pushField(table, "ok") == LUA_TSTRING) {
            writeString(ScriptValues.STATUS);
        } else if (stack.pushField(table, "double") == LUA_TNUMBER) {
            write(ScriptValues.DOUBLE, LuaStack.digits(stack.api.lua_tonumber(stack.state, -1)));
        } else if (stack.pushField(table, "big_number") == LUA_TSTRING) {
            writeString(ScriptValues.BIG_NUMBER);
        } else if (stack.pushField(table, "verbatim_string") == LUA_TTABLE
                && stack.pushField(stack.top(), "string") == LUA_TSTRING) {
            writeString(ScriptValues.BULK);
        } else if (stack.pushField(table, "map") == LUA_TTABLE) {
            writeEntries(ScriptValues.MAP, depth);
        } else if (stack.pushField(table, "set") == LUA_TTABLE) {
            writeEntries(ScriptValues.SET, depth);
        } else {
            writeArray(table, depth);
        }
    }

    /** An array ends at its first nil. */
    private void writeArray(int table, int depth) throws TooLargeException {
        int countAt = beginList(ScriptValues.ARRAY);
        int count = 0;
        stack.api.lua_rawgeti(stack.state, table, 1);
        while (stack.type(-1) != LUA_TNIL) {
            write(depth + 1);
            count++;
            stack.api.lua_rawgeti(stack.state, table, count + 1);
        }
        out.putInt(countAt, count);
    }

    /** Writes the keys of the table on top of the stack, and for a map also their values. */
    private void writeEntries(byte type, int depth) throws TooLargeException {
        int table = stack.top();
        int countAt = beginList(type);
        int count = 0;
        stack.api.lua_pushnil(stack.state);
        while (stack.api.lua_next(stack.state, table) != 0) {
            stack.api.lua_pushvalue(stack.state, -2);
            write(depth + 1);
            if (type == ScriptValues.MAP) {
                write(depth + 1);
                count += 2;
            } else {
                stack.pop(1);
                count++;
            }
        }
        out.putInt(countAt, count);
    }

    /** Returns the offset of the count. */
    private int beginList(byte type) throws TooLargeException {
        return space(1 + Integer.BYTES).put(type).putInt(0).position() - Integer.BYTES;
    }

    private void writeString(byte type) throws TooLargeException {
        if (stack.api.lua_objlen(stack.state, -1) > ScriptValues.BYTES_MAX) {
            throw new TooLargeException();
        }
        write(type, stack.bytes(-1));
    }

    private void write(byte type, byte[] bytes) throws TooLargeException {
        space(1 + Integer.BYTES + bytes.length).put(type).putInt(bytes.length).put(bytes);
    }

    private ByteBuffer space(int bytes) throws TooLargeException {
        int needed = out.position() + bytes;
        if (needed > ScriptValues.BYTES_MAX) {
            throw new TooLargeException();
        }
        if (needed > out.capacity()) {
            out = ByteBuffer.allocate(Math.max(needed, 2 * out.capacity())).put(out.flip());
        }
        return out;
    }
}
