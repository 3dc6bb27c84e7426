package io.tenure.redis;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.KeyVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An answer, in the types of RESP3; a client of RESP2 gets the nearest that it has. Immutable. */
sealed interface Reply {
    Reply OK = new Status("OK");
    Reply NULL = new Absent("$-1\r\n");
    Reply NULL_ARRAY = new Absent("*-1\r\n");

    void write(ByteBuf out, boolean resp3);

    static Reply of(long number) {
        return new Whole(number);
    }

    static Reply of(boolean yes) {
        return new Whole(yes ? 1 : 0);
    }

    static Reply of(String text) {
        return new Bulk(ByteString.copyFromUtf8(text));
    }

    /** The value, or null if the key is absent. */
    static Reply of(KeyVersion version) {
        return version.hasValue() ? new Bulk(version.getValue()) : NULL;
    }

    static Reply array(Reply... items) {
        return new Array(List.of(items));
    }

    /** Of names and values in turn. */
    static Reply map(Reply... items) {
        return new Pairs(List.of(items));
    }

    /** A bulk string straight from an array. */
    static void writeBulk(ByteBuf out, byte[] bytes, int from, int length) {
        writeHead(out, '$', length);
        endLine(out.writeBytes(bytes, from, length));
    }

    private static void writeHead(ByteBuf out, char type, long number) {
        out.writeByte(type).writeCharSequence(Long.toString(number), StandardCharsets.US_ASCII);
        endLine(out);
    }

    private static void endLine(ByteBuf out) {
        out.writeShort('\r' << Byte.SIZE | '\n');
    }

    private static void writeAll(ByteBuf out, List<Reply> items, boolean resp3) {
        items.forEach(item -> item.write(out, resp3));
    }

    record Status(String word) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            out.writeByte('+').writeCharSequence(word, StandardCharsets.US_ASCII);
            endLine(out);
        }
    }

    /** Begins with the word that clients go by. What a user wrote may stand in it: it is made one line. */
    record Failure(String text) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            out.writeByte('-').writeCharSequence(OneLine.of(text, Limits.REASON_CHARS_MAX), StandardCharsets.UTF_8);
            endLine(out);
        }
    }

    record Whole(long number) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            writeHead(out, ':', number);
        }
    }

    record Bulk(ByteString bytes) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            writeHead(out, '$', bytes.size());
            endLine(out.writeBytes(bytes.asReadOnlyByteBuffer()));
        }
    }

    /** Lines for a person, which {@code redis-cli} shows as they are. */
    record Text(String lines) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            byte[] bytes = (resp3 ? "txt:" + lines : lines).getBytes(StandardCharsets.UTF_8);
            writeHead(out, resp3 ? '=' : '$', bytes.length);
            endLine(out.writeBytes(bytes));
        }
    }

    record Absent(String inResp2) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            out.writeCharSequence(resp3 ? "_\r\n" : inResp2, StandardCharsets.US_ASCII);
        }
    }

    record Array(List<Reply> items) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            writeHead(out, '*', items.size());
            writeAll(out, items, resp3);
        }
    }

    record Pairs(List<Reply> items) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            writeHead(out, resp3 ? '%' : '*', resp3 ? items.size() / 2 : items.size());
            writeAll(out, items, resp3);
        }
    }

    /** One message for each channel of a subscription. */
    record Pushes(List<List<Reply>> messages) implements Reply {
        @Override
        public void write(ByteBuf out, boolean resp3) {
            for (List<Reply> message : messages) {
                writeHead(out, resp3 ? '>' : '*', message.size());
                writeAll(out, message, resp3);
            }
        }
    }
}
