package io.tenure.api.etcd.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** A client's call that records what the service does, and checks that it keeps the contract of {@link Call}. */
final class RecordedCall implements Call {
    Listener listener;
    boolean needsLeader;
    boolean isJson;
    Identity identity = Identity.UNSECURED;
    String token;

    /** The call is writable until it has been sent so many more bytes. */
    long windowBytes = Long.MAX_VALUE;

    long memoryBytes = Long.MAX_VALUE;
    long heldBytes;
    long heldBytesMax;
    int partCount;
    int partBytesMax;
    int keeperCount;
    String address = "test";
    boolean isPaused;

    /** If it is set, {@link #send} throws it. */
    RuntimeException bug;

    private final ScriptedNode node;
    private final List<Message> responses = new ArrayList<>();
    private Message.Builder unfinished;
    private ByteString parts = ByteString.EMPTY;
    private long unsentBytes;
    private String end;

    RecordedCall(ScriptedNode node) {
        this.node = node;
    }

    RecordedCall request(Message.Builder request) {
        deliver(request);
        node.run();
        return this;
    }

    /** Passes a request without ending the loop's pass. */
    RecordedCall deliver(Message.Builder request) {
        assertThat(isPaused).as("paused").isFalse();
        listener.onRequest(request.build());
        return this;
    }

    void endInput() {
        listener.onInputEnd();
        node.run();
    }

    void read(long bytes) {
        windowBytes = bytes;
        listener.onWritable();
        node.run();
    }

    boolean isOpen() {
        return end == null;
    }

    /** The code and the text with which the call has ended. */
    String end() {
        return end;
    }

    /** The only response of a call that has succeeded. */
    <T> T response(Class<T> type) {
        assertThat(end).isEqualTo("OK ");
        assertThat(responses).hasSize(1);
        return type.cast(responses.get(0));
    }

    /** Returns the responses since the last call. */
    <T> List<T> take(Class<T> type) {
        List<T> taken = responses.stream().map(type::cast).toList();
        responses.clear();
        return taken;
    }

    @Override
    public Caller caller() {
        return new Caller(Caller.Port.ETCD, address, identity);
    }

    @Override
    public String token() {
        return token;
    }

    @Override
    public boolean logIn(Identity found, Access access) {
        identity = found;
        return true;
    }

    @Override
    public boolean needsLeader() {
        return needsLeader;
    }

    @Override
    public boolean isJson() {
        return isJson;
    }

    @Override
    public boolean isWritable() {
        return windowBytes > 0;
    }

    @Override
    public void send(Message response) {
        if (bug != null) {
            throw bug;
        }
        assertThat(unfinished).as("a response in parts").isNull();
        if (isOpen()) {
            windowBytes -= response.getSerializedSize();
            responses.add(response);
        }
    }

    @Override
    public void sendHead(Message head, long totalBytes) {
        assertThat(unfinished).as("a response in parts").isNull();
        unfinished = head.toBuilder();
        unsentBytes = totalBytes - head.getSerializedSize();
    }

    @Override
    public void sendPart(Message part, boolean isLast) {
        sendEncoded(part.toByteString(), isLast);
    }

    @Override
    public void sendEncoded(ByteString part, boolean isLast) {
        partCount++;
        partBytesMax = Math.max(partBytesMax, part.size());
        parts = parts.concat(part);
        unsentBytes -= part.size();
        windowBytes -= part.size();
        assertThat(isLast).as("last with %d bytes left", unsentBytes).isEqualTo(unsentBytes == 0);
        if (isLast) {
            try {
                responses.add(unfinished.mergeFrom(parts).build());
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
            parts = ByteString.EMPTY;
            unfinished = null;
        }
    }

    @Override
    public void end(StatusCode code, String message) {
        if (isOpen()) {
            end = unfinished == null ? code + " " + message : "reset";
        }
    }

    @Override
    public void sendAway(String why) {
        if (isOpen()) {
            end = "sent away: " + why;
        }
    }

    @Override
    public void setInputPaused(boolean pauses) {
        isPaused = pauses;
    }

    @Override
    public boolean tryHold(long bytes) {
        if (bytes > memoryBytes - heldBytes) {
            return false;
        }
        heldBytes += bytes;
        heldBytesMax = Math.max(heldBytesMax, heldBytes);
        return true;
    }

    @Override
    public void release(long bytes) {
        heldBytes -= bytes;
        assertThat(heldBytes).isNotNegative();
    }

    @Override
    public Runnable keepMemory() {
        keeperCount++;
        return () -> keeperCount--;
    }
}
