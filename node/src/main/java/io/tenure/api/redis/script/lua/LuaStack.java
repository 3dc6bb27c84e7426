package io.tenure.api.redis.script.lua;

import io.tenure.api.redis.script.ScriptValues;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.lua51.Lua51Natives;

/**
 * The stack of one Lua state or coroutine. It moves strings of any bytes, and uses raw access, so that no code of a
 * script runs.
 */
final class LuaStack {
    /** The longest result of {@link #digits}. */
    static final int DIGITS_MAX = 24;

    private static final byte[] LITERAL_START = "return '".getBytes(StandardCharsets.US_ASCII);

    /**
     * A reused buffer for the source to compile, because direct buffers are freed late. It can be static, because only
     * one thread runs Lua.
     */
    private static ByteBuffer source = ByteBuffer.allocateDirect(WorkerProtocol.BUFFER_BYTES);

    final Lua51Natives api;
    final long state;

    LuaStack(Lua lua) {
        api = (Lua51Natives) lua.getLuaNatives();
        state = lua.getPointer();
    }

    int type(int index) {
        return api.lua_type(state, index);
    }

    int top() {
        return api.lua_gettop(state);
    }

    void pop(int count) {
        api.lua_pop(state, count);
    }

    void reserve(int slots) {
        if (api.lua_checkstack(state, slots) == 0) {
            throw new IllegalStateException("the Lua stack is full");
        }
    }

    /** Returns the bytes of the value at this stack index, which must be a string. */
    byte[] bytes(int index) {
        ByteBuffer buffer = (ByteBuffer) api.luaJ_todirectbuffer(state, index);
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /** Pushes a field of the table at an absolute index, and returns its type. */
    int pushField(int table, String name) {
        api.lua_pushstring(state, name);
        api.lua_rawget(state, table);
        return type(-1);
    }

    /** Pushes the function that a text compiles to, or else the error message. Returns whether it has compiled. */
    boolean compile(byte[] text, String name) {
        return api.luaJ_loadbuffer(state, emptySource(text.length).put(text), text.length, name) == 0;
    }

    private static ByteBuffer emptySource(int bytes) {
        if (source.capacity() < bytes) {
            source = ByteBuffer.allocateDirect(Math.max(bytes, 2 * source.capacity()));
        }
        return source.clear();
    }

    /** Calls a function that is not expected to fail. */
    void call(int arguments, int results) {
        if (api.lua_pcall(state, arguments, results, 0) != 0) {
            throw new IllegalStateException(api.lua_tostring(state, -1));
        }
    }

    /** Pushes a string. LuaJava passes only text, so binary data is compiled from a string literal. */
    void push(byte[] bytes) {
        if (isPlainAscii(bytes)) {
            api.lua_pushstring(state, new String(bytes, StandardCharsets.US_ASCII));
            return;
        }
        ByteBuffer literal =
                emptySource(LITERAL_START.length + 2 * bytes.length + 1).put(LITERAL_START);
        for (byte each : bytes) {
            switch (each) {
                case '\\', '\'' -> literal.put((byte) '\\').put(each);
                case '\n' -> literal.put((byte) '\\').put((byte) 'n');
                case '\r' -> literal.put((byte) '\\').put((byte) 'r');
                default -> literal.put(each);
            }
        }
        literal.put((byte) '\'');
        if (api.luaJ_loadbuffer(state, literal, literal.position(), "=literal") != 0) {
            throw new IllegalStateException(api.lua_tostring(state, -1));
        }
        call(0, 1);
    }

    private static boolean isPlainAscii(byte[] bytes) {
        for (byte each : bytes) {
            if (each <= 0) {
                return false;
            }
        }
        return true;
    }

    /** Reads a list of strings, and pushes it as a table. */
    void pushWords(DataInputStream in) throws IOException {
        int count = in.readInt();
        api.lua_createtable(state, count, 0);
        for (int i = 1; i <= count; i++) {
            push(WorkerProtocol.readBytes(in, Integer.MAX_VALUE));
            api.lua_rawseti(state, -2, i);
        }
    }

    /** Pushes a table such as {@code {ok = text}}. */
    void pushTable(String field, byte[] text) {
        api.lua_createtable(state, 0, 1);
        push(text);
        api.lua_setfield(state, -2, field);
    }

    /** Reads a command's reply, and pushes it as Redis would. Returns whether it is an error. */
    boolean pushReply(DataInputStream in, boolean isResp3) throws IOException {
        reserve(4);
        byte type = in.readByte();
        switch (type) {
            case ScriptValues.INTEGER -> api.lua_pushnumber(state, (double) in.readLong());
            case ScriptValues.BULK -> push(WorkerProtocol.readBytes(in, Integer.MAX_VALUE));
            case ScriptValues.STATUS -> pushTable("ok", WorkerProtocol.readBytes(in, Integer.MAX_VALUE));
            case ScriptValues.ERROR -> pushTable("err", WorkerProtocol.readBytes(in, Integer.MAX_VALUE));
            case ScriptValues.ARRAY -> {
                int count = in.readInt();
                api.lua_createtable(state, count, 0);
                for (int i = 1; i <= count; i++) {
                    pushReply(in, isResp3);
                    api.lua_rawseti(state, -2, i);
                }
            }
            case ScriptValues.NULL -> {
                if (isResp3) {
                    api.lua_pushnil(state);
                } else {
                    api.lua_pushboolean(state, 0);
                }
            }
            default -> throw new IllegalStateException("a reply of the unknown type " + type);
        }
        return type == ScriptValues.ERROR;
    }

    /** A number as C's {@code %.17g} prints it, which is how Redis passes it to a command. */
    static byte[] digits(double number) {
        return text(number).getBytes(StandardCharsets.US_ASCII);
    }

    private static String text(double number) {
        if (!Double.isFinite(number)) {
            return Double.isNaN(number) ? "nan" : number > 0 ? "inf" : "-inf";
        }
        if (number == Math.rint(number) && Math.abs(number) < 1e17) {
            return Long.toString((long) number);
        }
        BigDecimal rounded = new BigDecimal(number)
                .round(new MathContext(17, RoundingMode.HALF_EVEN))
                .stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        return exponent >= -4 && exponent < 17
                ? rounded.toPlainString()
                : rounded.movePointLeft(exponent).stripTrailingZeros().toPlainString()
                        + String.format(Locale.ROOT, "e%+03d", exponent);
    }
}
