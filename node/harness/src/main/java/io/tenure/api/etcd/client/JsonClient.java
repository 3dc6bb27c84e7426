package io.tenure.api.etcd.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * One HTTP/1.1 connection to an etcd port, which shows the chunks of a response as they were sent. A read fails after a
 * minute. One thread may send while another reads.
 */
public final class JsonClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    /** A response. The names of its headers are in lower case. */
    public record Response(int status, Map<String, String> headers, String body) {}

    private final Socket socket;
    private final InputStream in;

    /** Takes over a connected socket, which may use TLS. */
    public JsonClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Connects to a port on loopback. */
    public static JsonClient to(int port) {
        try {
            return new JsonClient(new Socket(InetAddress.getLoopbackAddress(), port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text of a POST. Each header is a line without its end. */
    public static String request(String path, String body, String... headers) {
        return head(path, "Content-Length: " + body.getBytes(UTF_8).length, headers) + body;
    }

    /** Returns the head of a POST whose body follows in {@linkplain #sendChunk chunks}. */
    public static String chunkedHead(String path, String... headers) {
        return head(path, "Transfer-Encoding: chunked", headers);
    }

    private static String head(String path, String framing, String... headers) {
        StringBuilder head = new StringBuilder("POST " + path + " HTTP/1.1\r\nHost: localhost\r\n" + framing);
        for (String header : headers) {
            head.append("\r\n").append(header);
        }
        return head + "\r\n\r\n";
    }

    public Response post(String path, String body, String... headers) throws IOException {
        return send(request(path, body, headers)).readResponse();
    }

    public JsonClient send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return this;
    }

    /** An empty chunk ends the body. */
    public JsonClient sendChunk(String text) throws IOException {
        return send(Integer.toHexString(text.getBytes(UTF_8).length) + "\r\n" + text + "\r\n");
    }

    public JsonClient halfClose() throws IOException {
        socket.shutdownOutput();
        return this;
    }

    /** Reads a response up to its body. */
    public Response readHead() throws IOException {
        int status = Integer.parseInt(readLine().substring(9, 12));
        Map<String, String> headers = new HashMap<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            String[] header = line.split(": ", 2);
            headers.put(header[0].toLowerCase(Locale.ROOT), header[1]);
        }
        return new Response(status, headers, "");
    }

    /** Reads a whole response, and throws an {@link EOFException} if it is cut off. */
    public Response readResponse() throws IOException {
        Response head = readHead();
        StringBuilder body = new StringBuilder();
        if (head.headers().containsKey("content-length")) {
            body.append(read(Integer.parseInt(head.headers().get("content-length"))));
        } else if (head.headers().containsKey("transfer-encoding")) {
            for (String chunk = readChunk(); !chunk.isEmpty(); chunk = readChunk()) {
                body.append(chunk);
            }
        } else {
            body.append(readToEnd());
        }
        return new Response(head.status(), head.headers(), body.toString());
    }

    /** Returns the next chunk, which is empty at the end of the body. */
    public String readChunk() throws IOException {
        String chunk = read(Integer.parseInt(readLine(), 16));
        if (!readLine().isEmpty()) {
            throw new IOException("a chunk is longer than it says");
        }
        return chunk;
    }

    /** Returns all that arrives until the server ends the connection. */
    public String readToEnd() throws IOException {
        return new String(in.readAllBytes(), UTF_8);
    }

    private String read(int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException("the connection has ended");
        }
        return new String(bytes, UTF_8);
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (String next = read(1); !next.equals("\n"); next = read(1)) {
            line.append(next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
