package io.tenure.api.etcd.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.tenure.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/** An HTTP/2 client that sends exactly the frames that a test gives it. */
public final class RawHttp2 implements AutoCloseable {
    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int GOAWAY = 7;
    public static final int CONTINUATION = 9;
    public static final int PADDED = 8;
    public static final int ACK = 1;
    public static final int END_STREAM = 1;
    public static final int END_HEADERS = 4;

    public record Frame(int type, int flags, int stream, ByteBuffer payload) {}

    private final Socket socket;
    private final DataInputStream in;

    public RawHttp2(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Await.TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        send(frame(SETTINGS, 0, 0, new byte[0]));
    }

    public static byte[] frame(int type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    /** The headers of a gRPC call, as literals that HPACK does not index. */
    public static byte[] headers(int stream, String path, String... more) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        List<String> own =
                List.of(":method", "POST", ":scheme", "http", ":path", path, "content-type", "application/grpc");
        for (List<String> texts : List.of(own, List.of(more))) {
            for (int i = 0; i < texts.size(); i++) {
                if (i % 2 == 0) {
                    block.write(0);
                }
                block.write(texts.get(i).length());
                block.writeBytes(texts.get(i).getBytes(US_ASCII));
            }
        }
        return frame(HEADERS, END_HEADERS, stream, block.toByteArray());
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Returns the next frame of this type, and skips others. It throws {@code EOFException} if the node closes. */
    public Frame next(int type) throws IOException {
        while (true) {
            int lengthAndType = in.readInt();
            Frame frame = new Frame(
                    lengthAndType & 0xff,
                    in.readByte(),
                    in.readInt(),
                    ByteBuffer.wrap(in.readNBytes(lengthAndType >>> 8)));
            if (frame.type() == type) {
                return frame;
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
