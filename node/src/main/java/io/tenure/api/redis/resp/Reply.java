package io.tenure.api.redis.resp;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.KeyVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** An immutable reply in RESP3 types. A RESP2 client gets the closest type that RESP2 has. */
public sealed interface Reply extends Encodable {
    Reply OK = new Status("OK");
    Reply NULL = new Absent("$-1\r\n");
    Reply NULL_ARRAY = new Absent("*-1\r\n");
    Reply LINE_END = new Raw(ByteString.copyFromUtf8("\r\n"));

    /** A longer bulk string is encoded in pieces. */
    int PIECE_BYTES_MAX = 32 << 10;

    static Reply text(String lines) {
        return new Text(List.of(new Raw(ByteString.copyFromUtf8(lines))));
    }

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

    /** Returns a map from alternating names and values. */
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

    record Status(String word) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            out.writeByte('+').writeCharSequence(word, StandardCharsets.UTF_8);
            endLine(out);
        }

        @Override
        public long ownBytes() {
            return (long) OVERHEAD_BYTES + word.length();
        }
    }

    /** An error that begins with its code, such as ERR. It may quote user input, so it is sent as one line. */
    record Failure(String text) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            out.writeByte('-').writeCharSequence(OneLine.of(text, Limits.REASON_CHARS_MAX), StandardCharsets.UTF_8);
            endLine(out);
        }

        @Override
        public long ownBytes() {
            return OVERHEAD_BYTES + 2L * text.length();
        }
    }

    record Whole(long number) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            writeHead(out, ':', number);
        }
    }

    record Bulk(ByteString bytes) implements Reply {
        private boolean isShort() {
            return bytes.size() <= PIECE_BYTES_MAX;
        }

        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            writeHead(out, '$', bytes.size());
            if (isShort()) {
                endLine(out.writeBytes(bytes.asReadOnlyByteBuffer()));
            }
        }

        @Override
        public List<Reply> parts() {
            if (isShort()) {
                return List.of();
            }
            List<Reply> pieces = new ArrayList<>();
            for (int from = 0; from < bytes.size(); from += PIECE_BYTES_MAX) {
                pieces.add(new Raw(bytes.substring(from, Math.min(bytes.size(), from + PIECE_BYTES_MAX))));
            }
            pieces.add(LINE_END);
            return List.copyOf(pieces);
        }

        @Override
        public long ownBytes() {
            return OVERHEAD_BYTES + (isShort() ? bytes.size() : 0L);
        }
    }

    /** A piece of a longer reply. */
    record Raw(ByteString bytes) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            out.writeBytes(bytes.asReadOnlyByteBuffer());
        }

        @Override
        public long ownBytes() {
            return (long) OVERHEAD_BYTES + bytes.size();
        }
    }

    /** Human-readable lines, which {@code redis-cli} prints verbatim. */
    record Text(List<Raw> lines) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            String format = resp3 ? "txt:" : "";
            long bytes = lines.stream().mapToLong(line -> line.bytes().size()).sum();
            writeHead(out, resp3 ? '=' : '$', format.length() + bytes);
            out.writeCharSequence(format, StandardCharsets.US_ASCII);
        }

        @Override
        public List<Reply> parts() {
            List<Reply> parts = new ArrayList<>(lines);
            parts.add(LINE_END);
            return parts;
        }
    }

    record Absent(String inResp2) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            out.writeCharSequence(resp3 ? "_\r\n" : inResp2, StandardCharsets.US_ASCII);
        }
    }

    record Array(List<Reply> parts) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            writeHead(out, '*', parts.size());
        }
    }

    record Pairs(List<Reply> parts) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            writeHead(out, resp3 ? '%' : '*', resp3 ? parts.size() / 2 : parts.size());
        }
    }

    /** A set, which only scripts return. */
    record Members(List<Reply> parts) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            writeHead(out, resp3 ? '~' : '*', parts.size());
        }
    }

    /** A boolean, a double or a big number, which only scripts return. {@code inResp2} must have no parts. */
    record Typed(char type, String line, Reply inResp2) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            if (resp3) {
                out.writeByte(type).writeCharSequence(line, StandardCharsets.UTF_8);
                endLine(out);
            } else {
                inResp2.writeStart(out, false);
            }
        }

        @Override
        public long ownBytes() {
            return 2 * inResp2.ownBytes();
        }
    }

    /** A message about a subscription. */
    record Push(List<Reply> parts) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            writeHead(out, resp3 ? '>' : '*', parts.size());
        }
    }

    /** Several replies to one command. */
    record Sequence(List<Reply> parts) implements Reply {
        @Override
        public void writeStart(ByteBuf out, boolean resp3) {
            // Only the parts are sent.
        }
    }
}
