package io.tenure.api.etcd.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Lets a call of the Lock or Election service be a client of the other services. Its calls have the caller's rights,
 * and count as the caller's memory. Their callbacks run in later tasks.
 */
public final class InnerCalls {
    /** The client's call. */
    final Call outer;

    private final LocalNode node;
    private final BiFunction<EtcdMethod, Call, Call.Listener> service;
    private BiConsumer<StatusCode, String> onFailure;

    /** Null unless a watch is open. */
    private Inner watch;

    public InnerCalls(LocalNode node, Call outer, BiFunction<EtcdMethod, Call, Call.Listener> service) {
        this.node = node;
        this.outer = outer;
        this.service = service;
        onFailure = outer::end;
    }

    /** Chooses what happens when a call fails. By default, the client's call ends with that error. */
    void onFailure(BiConsumer<StatusCode, String> handler) {
        onFailure = handler;
    }

    /** Sends the only response of the client's call. */
    void respond(Message.Builder response) {
        outer.send(response.build());
        outer.end(StatusCode.OK, "");
    }

    /** Makes a call with one response. It runs to its end even if the client leaves. */
    <T extends Message> void call(EtcdMethod method, Message.Builder request, Class<T> type, Consumer<T> then) {
        new Inner(response -> then.accept(type.cast(response))).start(method, List.of(request.build()));
    }

    /** Opens watches in place of the previous ones. They pause while the client does not read. */
    void watch(List<WatchCreateRequest.Builder> watches, Consumer<WatchResponse> onResponse) {
        cancelWatches();
        watch = new Inner(response -> onResponse.accept((WatchResponse) response));
        watch.start(
                EtcdMethod.WATCH,
                watches.stream()
                        .<Message>map(each ->
                                WatchRequest.newBuilder().setCreateRequest(each).build())
                        .toList());
    }

    /** Nothing more is heard of the watches after this. */
    void cancelWatches() {
        if (watch != null) {
            watch.isCanceled = true;
            if (watch.finish()) {
                watch.listener.onCancel();
            }
            watch = null;
        }
    }

    void onWritable() {
        if (watch != null && !watch.isOver) {
            watch.listener.onWritable();
        }
    }

    private final class Inner implements Call {
        private final Consumer<Message> onResponse;
        private final ArrayDeque<Message> requests = new ArrayDeque<>(2);
        private Listener listener;
        private Message.Builder unfinished;
        private ByteString encoded = ByteString.EMPTY;
        private long heldBytes;
        private boolean isWatch;
        private boolean isPaused;
        private boolean isOver;
        private boolean isCanceled;

        Inner(Consumer<Message> onResponse) {
            this.onResponse = onResponse;
        }

        void start(EtcdMethod method, List<Message> all) {
            isWatch = method == EtcdMethod.WATCH;
            requests.addAll(all);
            listener = service.apply(method, this);
            deliver();
        }

        private void deliver() {
            while (!isPaused && !isOver && !requests.isEmpty()) {
                listener.onRequest(requests.remove());
            }
        }

        /** The service may be in the middle of a round of watches. */
        private void later(Runnable callback) {
            node.afterPass(() -> {
                if (!isCanceled) {
                    callback.run();
                }
            });
        }

        boolean finish() {
            boolean wasOpen = !isOver;
            release(heldBytes);
            isOver = true;
            return wasOpen;
        }

        @Override
        public void send(Message response) {
            if (!isOver) {
                later(() -> onResponse.accept(response));
            }
        }

        @Override
        public void sendHead(Message head, long totalBytes) {
            unfinished = head.toBuilder();
        }

        @Override
        public void sendPart(Message part, boolean isLast) {
            unfinished.mergeFrom(part);
            if (isLast) {
                send(unfinished.build());
                unfinished = null;
            }
        }

        @Override
        public void sendEncoded(ByteString part, boolean isLast) {
            encoded = encoded.concat(part);
            if (isLast) {
                try {
                    send(unfinished.mergeFrom(encoded).build());
                } catch (InvalidProtocolBufferException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }

        @Override
        public void end(StatusCode code, String message) {
            if (finish() && code != StatusCode.OK) {
                later(() -> onFailure.accept(code, message));
            }
        }

        @Override
        public void setInputPaused(boolean pauses) {
            isPaused = pauses;
            if (!pauses) {
                later(this::deliver);
            }
        }

        @Override
        public boolean isWritable() {
            return !isOver && (!isWatch || outer.isWritable());
        }

        @Override
        public boolean tryHold(long bytes) {
            boolean isHeld = !isOver && outer.tryHold(bytes);
            heldBytes += isHeld ? bytes : 0;
            return isHeld;
        }

        @Override
        public void release(long bytes) {
            if (!isOver) {
                heldBytes -= bytes;
                outer.release(bytes);
            }
        }

        @Override
        public Runnable keepMemory() {
            return outer.keepMemory();
        }

        @Override
        public Caller caller() {
            return outer.caller();
        }

        @Override
        public String token() {
            return outer.token();
        }

        @Override
        public boolean logIn(Identity identity, Access access) {
            return outer.logIn(identity, access);
        }

        @Override
        public boolean needsLeader() {
            return outer.needsLeader();
        }

        @Override
        public boolean isJson() {
            return false;
        }
    }
}
