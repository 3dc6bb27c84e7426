package io.tenure.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Text as it was typed. A JVM reads its arguments in the charset of the locale, which under cron, ssh and in containers
 * is often ASCII. Any other character then becomes the same replacement character, so that two words which differ no
 * longer do.
 */
public final class TypedText {
    /** The replacement character, which the JVM substitutes for bytes that it cannot decode. */
    static final char LOST = '\uFFFD';

    /** Where Linux keeps the bytes that a process was started with. */
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private TypedText() {}

    /**
     * The arguments of this process, read as UTF-8.
     *
     * @param args as the JVM hands them to {@code main}
     * @throws IllegalArgumentException if they are not UTF-8, or their original bytes are unavailable; the message says
     *     what to do
     */
    public static String[] arguments(String... args) {
        String[] typed = args.clone();
        List<byte[]> words = null;
        for (int i = 0; i < args.length; i++) {
            if (LocaleCharset.mayMisread(args[i])) {
                if (words == null) {
                    words = commandLine();
                }
                int place = words.size() - args.length + i;
                typed[i] = argument(args[i], i + 1, place < 0 ? new byte[0] : words.get(place), LocaleCharset.CHARSET);
            }
        }
        return typed;
    }

    /** Decodes one argument again from its original bytes. */
    static String argument(String arg, int number, byte[] bytes, Charset locale) {
        // The bytes belong to another argument if the launcher read its arguments from a file.
        if (!new String(bytes, locale).equals(arg)) {
            throw new IllegalArgumentException("argument " + number + " can't be read in the charset of the locale, "
                    + locale + "; set LC_ALL=C.UTF-8");
        }
        return decode("argument " + number, bytes);
    }

    /**
     * Decodes UTF-8 strictly.
     *
     * @param what names the bytes in the error message
     * @throws IllegalArgumentException if they are not UTF-8; the message gives the position
     */
    public static String decode(String what, byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        CoderResult result = decoder.decode(in, out, true);
        if (result.isError()) {
            throw new IllegalArgumentException(what + " is not UTF-8 from byte " + (in.position() + 1) + " on");
        }
        return out.flip().toString();
    }

    /** Returns the raw bytes of each command-line argument, or an empty list if the system does not provide them. */
    private static List<byte[]> commandLine() {
        List<byte[]> words = new ArrayList<>();
        try {
            byte[] all = Files.readAllBytes(COMMAND_LINE);
            int start = 0;
            for (int at = 0; at < all.length; at++) {
                if (all[at] == 0) {
                    words.add(Arrays.copyOfRange(all, start, at));
                    start = at + 1;
                }
            }
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(words);
    }
}
