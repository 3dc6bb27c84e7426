package io.tenure.bench.measure.stalls;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.RespClient;
import io.tenure.cli.migration.Source;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A {@link RequestSender} on the Redis or the HTTP port. Unlike {@link RespClient}, it skips over responses, because a
 * thousand connections that each decode megabytes would slow the load down.
 */
final class TextSender implements RequestSender {
    private static final String CONTENT_LENGTH = "content-length:";

    private final Socket socket;
    private final InputStream in;
    private final ByteString request;

    /** The number of Redis replies to a request; 0 for HTTP. */
    private final int replies;

    private TextSender(int port, ByteString request, int replies) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Math.toIntExact(Stalls.TIMEOUT.toMillis()));
        in = new BufferedInputStream(socket.getInputStream());
        this.request = request;
        this.replies = replies;
    }

    /** Sends these commands, each a list of arguments, as one pipeline. */
    static Source redis(List<List<ByteString>> commands) {
        ByteString request = encode(commands);
        return (node, number) -> new TextSender(node.redis(), request, commands.size());
    }

    /** Sends this SUBSCRIBE or PSUBSCRIBE once. Each call then reads one confirmation or message. */
    static Source subscriber(List<ByteString> command) {
        ByteString request = encode(List.of(command));
        return (node, number) -> {
            TextSender sender = new TextSender(node.redis(), ByteString.EMPTY, 1);
            request.writeTo(sender.socket.getOutputStream());
            return sender;
        };
    }

    private static ByteString encode(List<List<ByteString>> commands) {
        StringBuilder text = new StringBuilder();
        for (List<ByteString> command : commands) {
            Stream<String> words = command.stream().map(word -> word.toString(StandardCharsets.ISO_8859_1));
            text.append(RespClient.encode(words.toArray(String[]::new)));
        }
        return ByteString.copyFrom(text.toString(), StandardCharsets.ISO_8859_1);
    }

    static Source http(String methodAndPath, ByteString body) {
        ByteString request = ByteString.copyFromUtf8(
                        methodAndPath + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.size() + "\r\n\r\n")
                .concat(body);
        return (node, number) -> new TextSender(node.http(), request, 0);
    }

    @Override
    public boolean call() throws IOException {
        request.writeTo(socket.getOutputStream());
        return replies == 0 ? skipHttpResponse() : skipRedisReplies(replies);
    }

    private boolean skipRedisReplies(long count) throws IOException {
        boolean isDone = true;
        for (long left = count; left > 0; left--) {
            String line = line();
            isDone &= line.charAt(0) != '-';
            if (line.charAt(0) == '*') {
                left += Math.max(0, Long.parseLong(line.substring(1)));
            } else if (line.charAt(0) == '$' && line.charAt(1) != '-') {
                in.skipNBytes(Long.parseLong(line.substring(1)) + 2);
            }
        }
        return isDone;
    }

    private boolean skipHttpResponse() throws IOException {
        boolean isDone = line().startsWith("HTTP/1.1 200");
        long length = 0;
        for (String line = line(); !line.isEmpty(); line = line()) {
            if (line.toLowerCase(Locale.ROOT).startsWith(CONTENT_LENGTH)) {
                length = Long.parseLong(line.substring(CONTENT_LENGTH.length()).strip());
            }
        }
        in.skipNBytes(length);
        return isDone;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int unit = in.read(); unit != '\n'; unit = in.read()) {
            if (unit < 0) {
                throw new EOFException("the node closed the connection");
            }
            line.append((char) unit);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
