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
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Sends the common calls to an etcd port. The node has no gRPC client, so this class writes the frames of HTTP/2. */
final class EtcdCalls {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private EtcdCalls() {}

    static void send(HostPort address) throws IOException {
        ByteString key = ByteString.copyFromUtf8("key");
        PutRequest put = PutRequest.newBuilder().setKey(key).setValue(key).build();
        call(address, "KV/Put", put);
        call(address, "KV/Range", RangeRequest.newBuilder().setKey(key).build());
        call(
                address,
                "KV/Txn",
                TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                        .build());
        call(
                address,
                "Lease/LeaseGrant",
                LeaseGrantRequest.newBuilder().setTTL(60).build());
        call(
                address,
                "Watch/Watch",
                WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                        .build());
    }

    /** Waits for the first message of the response, which only a successful call has. */
    private static void call(HostPort address, String method, Message request) throws IOException {
        String path = "/etcdserverpb." + method;
        // In HPACK, these are :method POST, :scheme http, the :path and the content-type.
        String headers = "\203\206\004" + (char) path.length() + path + "\017\020\020application/grpc";
        byte[] message = request.toByteArray();
        try (Socket socket = new Socket()) {
            socket.connect(address.resolve(), TrainingCluster.TIMEOUT_MILLIS);
            socket.setSoTimeout(TrainingCluster.TIMEOUT_MILLIS);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            writeFrame(out, SETTINGS, 0, new byte[0]);
            writeFrame(out, HEADERS, END_HEADERS, headers.getBytes(StandardCharsets.ISO_8859_1));
            writeFrame(
                    out,
                    DATA,
                    END_STREAM,
                    ByteBuffer.allocate(5 + message.length)
                            .put((byte) 0)
                            .putInt(message.length)
                            .put(message)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (int head = in.readInt(); (head & 0xff) != DATA; head = in.readInt()) {
                if ((in.readByte() & END_STREAM) != 0 && (head & 0xff) == HEADERS) {
                    throw new IOException("the call " + path + " has failed");
                }
                in.skipNBytes(Integer.BYTES + (head >>> 8));
            }
        }
    }

    private static void writeFrame(DataOutputStream out, int type, int flags, byte[] payload) throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(type == SETTINGS ? 0 : 1);
        out.write(payload);
    }
}
