package io.tenure.api.etcd.json;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpRequest;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.EtcdConnection;
import io.tenure.api.etcd.connection.ServerCall;

/** One JSON call, which takes its requests from the objects of a body. Confined to the port's loop. */
public final class JsonCall extends ServerCall {
    private final HttpResponder responder;
    private final JsonOutput output;
    private JsonSplitter input = new JsonSplitter(messageBytesMax());
    private boolean awaitsRoom;

    /** Creates the call of a request that is not one of the {@link Probes}. {@code output} writes to the responder. */
    public JsonCall(EtcdConnection client, HttpRequest head, HttpResponder responder, JsonOutput output)
            throws BadCallException {
        super(client, JsonHeaders.parse(head, client.port().service().messageBytesMax()), output);
        this.responder = responder;
        this.output = output;
        if (method().streamsResponses()) {
            output.beginStream();
        }
    }

    /** Counts a refusal of the transport, and ends the call with it. {@code call} is null if none has begun. */
    public static void refuse(EtcdConnection client, JsonCall call, JsonOutput output, BadCallException refusal) {
        client.countRefusal();
        if (refusal.code() == StatusCode.NOT_FOUND || refusal.getMessage().startsWith(JsonReader.ROUNDED)) {
            // Many clients show only the status.
            client.port()
                    .log()
                    .warn("refused an etcd request from {}: {}", client.caller().address(), refusal.getMessage());
        }
        if (call != null && refusal.code() == StatusCode.UNAVAILABLE) {
            call.sendAway(refusal.getMessage()); // The port is full.
        } else if (call != null) {
            call.abort(refusal.code(), refusal.getMessage());
        } else {
            output.end(refusal.code(), refusal.getMessage());
        }
    }

    /** Takes bytes of the body, up to the end of one request. Call it only while the call {@link #isReading}. */
    public void onData(ByteBuf data) throws BadCallException {
        int capacity = input.capacity();
        if (method().streamsRequests()) {
            input.readObject(data);
        } else {
            input.readAll(data);
        }
        hold(input.capacity() - capacity);
        if (input.hasMessage() && method().streamsRequests()) {
            deliverNext();
        }
    }

    /** The only request of a call waits for the end of the body, so that a malformed call changes nothing. */
    public void onBodyEnd() throws BadCallException {
        if (!input.isEmpty() && !input.hasMessage()) {
            throw JsonReader.cutOff();
        } else if (method().streamsRequests()) {
            deliverEnd();
        } else {
            deliverNext();
        }
    }

    private void deliverNext() throws BadCallException {
        release(input.capacity());
        deliver(JsonReader.read(method(), input.take(), messageBytesMax()));
    }

    /** Tells the service if it waits for the call to be writable, and that has happened. */
    public void offerRoom() {
        if (awaitsRoom && isWritable()) {
            awaitsRoom = false;
            reportWritable();
        }
    }

    @Override
    protected void resumeLater() {
        responder.proceedLater();
    }

    @Override
    protected void onOver() {
        input = null;
    }

    @Override
    public boolean isJson() {
        return true;
    }

    @Override
    public boolean isWritable() {
        boolean isWritable = maySend() && responder.isWritable() && !output.isPrinting();
        awaitsRoom |= !isWritable;
        return isWritable;
    }
}
