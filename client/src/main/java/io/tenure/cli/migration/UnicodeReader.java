package io.tenure.cli.migration;

import io.tenure.cli.common.InvalidInputException;
import io.tenure.protocol.FileKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Decodes JSON text in UTF-8, UTF-16 or UTF-32, with or without a byte order mark. Jackson's own decoding would replace
 * or accept some invalid bytes. This reader throws {@link CharacterCodingException} for them, but only after it has
 * delivered all the text before them, so that the error has the right line. It does not close the stream.
 */
final class UnicodeReader extends Reader {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SIGNATURE_BYTES = 4;

    private final InputStream in;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES);
    private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES).flip();
    private final CharsetDecoder decoder;
    private boolean isAtEnd;

    UnicodeReader(InputStream in) throws IOException {
        this.in = in;
        byte[] start = in.readNBytes(FileKind.START_BYTES);
        Optional<String> otherKind = FileKind.explain(start);
        if (otherKind.isPresent()) {
            throw new InvalidInputException("the input " + otherKind.get());
        }
        Charset charset = charset(HexFormat.of().formatHex(start, 0, Math.min(start.length, SIGNATURE_BYTES)));
        decoder = charset.newDecoder();
        bytes.put(start).flip();
        ByteBuffer mark = charset.encode("\uFEFF");
        if (start.length >= mark.remaining() && bytes.slice(0, mark.remaining()).equals(mark)) {
            bytes.position(mark.remaining());
        }
    }

    /** JSON begins with an ASCII character, so the zero bytes show the encoding if no byte order mark does. */
    private static Charset charset(String startHex) {
        if (startHex.matches("fffe0000|..000000")) {
            return Charset.forName("UTF-32LE");
        }
        if (startHex.matches("0000feff|000000..")) {
            return Charset.forName("UTF-32BE");
        }
        if (startHex.matches("(fffe|..00).*")) {
            return StandardCharsets.UTF_16LE;
        }
        return startHex.matches("(feff|00).*") ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    String encoding() {
        return decoder.charset().name();
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (!chars.hasRemaining() && !decodeMore()) {
            return -1;
        }
        int count = Math.min(length, chars.remaining());
        chars.get(target, offset, count);
        return count;
    }

    private boolean decodeMore() throws IOException {
        while (true) {
            CoderResult result = decoder.decode(bytes, chars.clear(), isAtEnd);
            if (chars.flip().hasRemaining()) {
                return true;
            }
            if (result.isError()) {
                result.throwException();
            }
            if (isAtEnd) {
                return false;
            }
            bytes.compact();
            int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
            isAtEnd = count < 0;
            bytes.position(bytes.position() + Math.max(count, 0)).flip();
        }
    }

    @Override
    public void close() {
        // The stream belongs to the caller, which may read it again.
    }
}
