package io.tenure.api.redis;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A minimal blocking Redis client that never retries. Strings have one character per byte (ISO 8859-1). Replies are
 * returned in a short form: {@code +OK}, {@code -ERR ...}, {@code :1}, {@code "value"}, {@code nil}, {@code [a, b]},
 * and <code>{a, b}</code> for a RESP3 map.
 */
public final class RespClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;

    private final Socket socket;
    private final InputStream in;

    /** Connects to a port on loopback. */
    public RespClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Takes over a connected socket. */
    public RespClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    private RespClient(byte[] replies) {
        socket = null;
        in = new ByteArrayInputStream(replies);
    }

    /** Returns the replies in these bytes, which must all be complete. */
    public static List<String> parse(byte[] replies) throws IOException {
        RespClient reader = new RespClient(replies);
        List<String> all = new ArrayList<>();
        while (reader.in.available() > 0) {
            all.add(reader.read());
        }
        return all;
    }

    /** Encodes a command as a RESP array of bulk strings. */
    public static String encode(String... words) {
        StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        return text.toString();
    }

    /** Sends one command, and returns its reply. */
    public String call(String... words) throws IOException {
        send(encode(words));
        return read();
    }

    /** Sends these bytes in a single write. */
    public void send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Shuts down the socket's output. Replies can still be read. */
    public void endOutput() throws IOException {
        socket.shutdownOutput();
    }

    /**
     * Reads the next reply.
     *
     * @throws EOFException if the connection is closed
     */
    public String read() throws IOException {
        String line = line();
        char type = line.charAt(0);
        if (type == '_' || line.equals("$-1") || line.equals("*-1")) {
            return "nil";
        }
        return switch (type) {
            case '$', '=' -> bulk(Integer.parseInt(line.substring(1)));
            case '*', '>' -> "[" + items(Integer.parseInt(line.substring(1))) + "]";
            case '%' -> "{" + items(2 * Integer.parseInt(line.substring(1))) + "}";
            default -> line;
        };
    }

    private String bulk(int length) throws IOException {
        String text = new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
        if (!line().isEmpty()) {
            throw new IOException("a bulk string is longer than it says");
        }
        return '"' + text + '"';
    }

    private String items(int count) throws IOException {
        List<String> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            items.add(read());
        }
        return String.join(", ", items);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int unit = in.read(); unit != '\n'; unit = in.read()) {
            if (unit < 0) {
                throw new EOFException("the connection is closed");
            }
            line.append((char) unit);
        }
        return line.substring(0, line.length() - 1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
