package io.tenure.sim.world;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.client.logic.value.WriteId;
import io.tenure.reference.EtcdReply;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.sim.invariants.Violation;
import io.tenure.transport.Listener;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** Both ends of one call of an etcd client. Its messages take no time, which leaves a stale response no excuse. */
final class SimEtcdCall implements Call {
    private final SimEtcdPort port;
    private final Caller caller;
    private final boolean needsLeader;
    private final Consumer<Message> onResponse;
    private final Consumer<String> onEnd;
    private final Deque<Runnable> input = new ArrayDeque<>();
    private final List<WriteId> writeIds = new ArrayList<>();
    private Listener listener;
    private Message.Builder parts;
    private ByteString encoded = ByteString.EMPTY;
    private long heldBytes;
    private boolean isWritable = true;
    private boolean isInputPaused;
    private boolean isOver;

    SimEtcdCall(
            SimEtcdPort port,
            Caller caller,
            boolean needsLeader,
            Consumer<Message> onResponse,
            Consumer<String> onEnd) {
        this.port = port;
        this.caller = caller;
        this.needsLeader = needsLeader;
        this.onResponse = onResponse;
        this.onEnd = onEnd;
    }

    /** The request IDs under which the node has sent writes for this call. */
    List<WriteId> writeIds() {
        return writeIds;
    }

    void listenWith(Listener opened) {
        listener = opened;
    }

    /** Sends a request. {@code onArrival} runs just before the service gets it. */
    void request(Message request, Runnable onArrival) {
        input.add(() -> {
            onArrival.run();
            port.serve(this, () -> listener.onRequest(request));
        });
        port.afterPass(this::deliver);
    }

    void endInput() {
        input.add(() -> listener.onInputEnd());
        port.afterPass(this::deliver);
    }

    private void deliver() {
        while (!isOver && !isInputPaused && !input.isEmpty()) {
            input.remove().run();
        }
    }

    /** Makes the client stop reading, or go on. */
    void setWritable(boolean reads) {
        port.afterPass(() -> {
            boolean resumes = reads && !isWritable && !isOver;
            isWritable = reads;
            if (resumes) {
                listener.onWritable();
            }
        });
    }

    void cancel() {
        port.afterPass(() -> {
            if (!isOver) {
                finish(EtcdReply.TIMED_OUT.error());
                listener.onCancel();
            }
        });
    }

    void onPortDeath() {
        finish(EtcdReply.TIMED_OUT.error());
    }

    private void finish(String error) {
        if (!isOver) {
            isOver = true;
            onEnd.accept(error);
        }
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public String token() {
        return null;
    }

    @Override
    public boolean logIn(Identity identity, Access access) {
        return identity.equals(caller.identity());
    }

    @Override
    public boolean needsLeader() {
        return needsLeader;
    }

    @Override
    public boolean isJson() {
        return false;
    }

    @Override
    public boolean isWritable() {
        return isWritable;
    }

    @Override
    public void send(Message response) {
        if (!isOver) {
            onResponse.accept(response);
            port.onReported(EtcdReply.revisionOf(response));
        }
    }

    @Override
    public void sendHead(Message head, long totalBytes) {
        parts = head.toBuilder();
    }

    @Override
    public void sendPart(Message part, boolean isLast) {
        parts.mergeFrom(part);
        if (isLast) {
            send(parts.build());
        }
    }

    @Override
    public void sendEncoded(ByteString part, boolean isLast) {
        encoded = encoded.concat(part);
        if (isLast) {
            try {
                send(parts.mergeFrom(encoded).build());
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void end(StatusCode code, String message) {
        finish(
                code == StatusCode.OK
                        ? ""
                        : EtcdReply.ofError(code.name(), message).error());
    }

    @Override
    public void setInputPaused(boolean isPaused) {
        if (isInputPaused && !isPaused) {
            port.afterPass(this::deliver);
        }
        isInputPaused = isPaused;
    }

    @Override
    public boolean tryHold(long bytes) {
        heldBytes += bytes;
        return true;
    }

    @Override
    public void release(long bytes) {
        heldBytes -= bytes;
        if (heldBytes < 0 && !isOver) {
            throw new Violation("MemoryIsCounted", "a call has released more memory than it held");
        }
    }
}
