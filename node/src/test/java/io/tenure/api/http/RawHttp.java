package io.tenure.api.http;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A connection that sends exactly the bytes it is given, one for each character. */
public final class RawHttp implements AutoCloseable {
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.1 ([0-9]{3}) ");

    private final Socket socket;
    private final InputStream in;

    RawHttp(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public RawHttp(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(30_000);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends the bytes, closes the sending side, and returns all responses. */
    static String exchange(int port, String requests) throws IOException {
        try (RawHttp http = new RawHttp(port)) {
            http.send(requests).socket.shutdownOutput();
            return http.readToEnd();
        }
    }

    static List<Integer> statuses(String responses) {
        return STATUS_LINE
                .matcher(responses)
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }

    public RawHttp send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    String readToEnd() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    /** The next response with its body, or the head of an event stream. */
    public String readResponse(boolean isHeadOnly) throws IOException {
        List<String> head = readBlock();
        int length = head.stream()
                .filter(line -> !isHeadOnly && line.startsWith("content-length: "))
                .mapToInt(line -> Integer.parseInt(line.substring(line.indexOf(' ') + 1)))
                .sum();
        return String.join("\n", head) + "\n\n" + new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
    }

    /** The lines up to the next empty one: the head of a response, or an event. */
    public List<String> readBlock() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            lines.add(line);
        }
        return lines;
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("after '" + line + "'");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
