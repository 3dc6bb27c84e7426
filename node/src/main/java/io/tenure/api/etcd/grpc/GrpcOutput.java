package io.tenure.api.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.CallOutput;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes the responses and the status of one gRPC call. Confined to the port's loop. */
final class GrpcOutput implements CallOutput {
    private static final int NO_PREFIX = -1;

    private final GrpcConnection connection;
    private final StreamOutput stream;
    private boolean hasHeaders;
    private boolean isAmidMessage;

    GrpcOutput(GrpcConnection connection, StreamOutput stream) {
        this.connection = connection;
        this.stream = stream;
    }

    boolean hasRoomFor(Http2Call call) {
        return stream.hasRoomFor(call);
    }

    @Override
    public void send(Message response) {
        sendHead(response, response.getSerializedSize());
        isAmidMessage = false;
    }

    @Override
    public void sendHead(Message head, long totalBytes) {
        if (!hasHeaders) {
            hasHeaders = true;
            stream.write(GrpcHeaders.RESPONSE);
        }
        isAmidMessage = true;
        write(head, (int) totalBytes);
    }

    @Override
    public void sendPart(Message part, boolean isLast) {
        isAmidMessage = !isLast;
        write(part, NO_PREFIX);
    }

    void sendEncoded(ByteString part, boolean isLast) {
        isAmidMessage = !isLast;
        part.asReadOnlyByteBufferList().forEach(stream.append(part.size())::writeBytes);
    }

    private void write(Message message, int lengthInPrefix) {
        int length = message.getSerializedSize();
        ByteBuf data = stream.append(MessageBuffer.PREFIX_BYTES + length);
        int start = data.writerIndex();
        if (lengthInPrefix != NO_PREFIX) {
            data.setByte(start, 0).setInt(start + 1, lengthInPrefix);
            start += MessageBuffer.PREFIX_BYTES;
        }
        try {
            message.writeTo(CodedOutputStream.newInstance(data.internalNioBuffer(start, length)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        data.writerIndex(start + length);
    }

    /** Ends the call after all that was sent. Half a message cannot be followed by a status, so it is reset then. */
    @Override
    public void end(StatusCode code, String message) {
        if (isAmidMessage) {
            reset(code);
        } else {
            stream.end(hasHeaders ? GrpcHeaders.trailers(code, message) : GrpcHeaders.trailersOnly(code, message));
        }
    }

    /**
     * Drops what is unsent. Clients resume a watch after INTERNAL_ERROR. REFUSED_STREAM would promise that nothing was
     * done, so they would repeat a write.
     */
    private void reset(StatusCode code) {
        stream.reset(code == StatusCode.DEADLINE_EXCEEDED ? Http2Error.CANCEL : Http2Error.INTERNAL_ERROR);
    }

    @Override
    public void abort(StatusCode code, String message) {
        if (stream.isFull()) {
            reset(code);
        } else {
            end(code, message);
        }
    }

    /** gRPC repeats a refused stream by itself, and the GOAWAY before it makes it choose another connection. */
    @Override
    public void sendAway(String why) {
        connection.sendAway(why);
        stream.reset(Http2Error.REFUSED_STREAM);
    }
}
