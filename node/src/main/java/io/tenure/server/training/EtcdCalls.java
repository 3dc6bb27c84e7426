package io.tenure.server.training;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.protocol.HostPort;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Sends the common calls to an etcd port. The node has no gRPC client, so this class writes the frames of HTTP/2. */
final class EtcdCalls {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int CALLS_AT_ONCE = 16;

    /** A slow disk must not hold up an installation, so the calls of one kind end after this time. */
    private static final long KIND_NANOS_MAX = TimeUnit.SECONDS.toNanos(8);

    private EtcdCalls() {}

    /** Sends up to so many calls of each kind that reads or writes keys, and one of the other kinds. */
    static void send(HostPort address, int calls) throws IOException {
        IntFunction<PutRequest> put = number -> PutRequest.newBuilder()
                .setKey(key(number))
                .setValue(ByteString.copyFromUtf8("value".repeat(1 + number % 40)))
                .build();
        call(address, "KV/Put", calls, put);
        call(
                address,
                "KV/Range",
                calls,
                number -> RangeRequest.newBuilder().setKey(key(number)).build());
        call(
                address,
                "KV/Txn",
                calls,
                number -> TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put.apply(number)))
                        .build());
        call(
                address,
                "Lease/LeaseGrant",
                1,
                _ -> LeaseGrantRequest.newBuilder().setTTL(60).build());
        call(
                address,
                "Watch/Watch",
                1,
                number -> WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key(number)))
                        .build());
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }

    private static void call(HostPort address, String method, int calls, IntFunction<? extends Message> requests)
            throws IOException {
        String path = "/etcdserverpb." + method;
        try (Socket socket = new Socket()) {
            socket.connect(address.resolve(), TrainingCluster.TIMEOUT_MILLIS);
            socket.setSoTimeout(TrainingCluster.TIMEOUT_MILLIS);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            writeFrame(out, SETTINGS, 0, 0, new byte[0]);
            // This window has room for all responses, and the node's has room for the few requests in flight.
            writeFrame(
                    out,
                    WINDOW_UPDATE,
                    0,
                    0,
                    ByteBuffer.allocate(Integer.BYTES).putInt(1 << 30).array());
            long startNanos = System.nanoTime();
            for (int first = 0;
                    first < calls && System.nanoTime() - startNanos < KIND_NANOS_MAX;
                    first += CALLS_AT_ONCE) {
                int count = Math.min(CALLS_AT_ONCE, calls - first);
                for (int number = first; number < first + count; number++) {
                    writeCall(out, 2 * number + 1, path, requests.apply(number).toByteArray());
                }
                out.flush();
                awaitResponses(in, 2 * first + 1, count, path);
            }
        }
    }

    private static void writeCall(DataOutputStream out, int stream, String path, byte[] message) throws IOException {
        // In HPACK, these are :method POST, :scheme http, the :path and the content-type.
        String headers = "\203\206\004" + (char) path.length() + path + "\017\020\020application/grpc";
        writeFrame(out, HEADERS, END_HEADERS, stream, headers.getBytes(StandardCharsets.ISO_8859_1));
        ByteBuffer data = ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message);
        writeFrame(out, DATA, END_STREAM, stream, data.array());
    }

    /** Waits for the first message of each response, which only a successful call has. */
    private static void awaitResponses(DataInputStream in, int firstStream, int count, String path) throws IOException {
        Set<Integer> answered = new HashSet<>();
        while (answered.size() < count) {
            int head = in.readInt();
            boolean isLast = (in.readByte() & END_STREAM) != 0;
            int stream = in.readInt();
            in.skipNBytes(head >>> 8);
            if (stream >= firstStream && (head & 0xff) == DATA) {
                answered.add(stream);
            } else if (stream >= firstStream && (head & 0xff) == HEADERS && isLast && !answered.contains(stream)) {
                throw new IOException("the call " + path + " has failed");
            }
        }
    }

    private static void writeFrame(DataOutputStream out, int type, int flags, int stream, byte[] payload)
            throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }
}
