package io.tenure.api.etcd.json;

import io.netty.buffer.ByteBuf;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.CallHeaders;
import io.tenure.api.etcd.connection.EtcdConnection;
import io.tenure.api.etcd.connection.ServerCall;

/** One JSON call, which takes its requests from the objects of a body. Confined to the port's loop. */
final class JsonCall extends ServerCall {
    private final JsonConnection connection;
    private final JsonOutput output;
    private JsonSplitter input = new JsonSplitter();
    private boolean awaitsRoom;

    JsonCall(EtcdConnection client, JsonConnection connection, CallHeaders headers, JsonOutput output) {
        super(client, headers, output);
        this.connection = connection;
        this.output = output;
    }

    /** Takes bytes of the body, up to the end of one request. Call it only while the call {@link #isReading}. */
    void onData(ByteBuf data) throws BadCallException {
        int capacity = input.capacity();
        input.read(data);
        hold(input.capacity() - capacity);
        if (input.hasMessage() && method().streamsRequests()) {
            deliverNext();
        }
    }

    /** The only request of a call waits for the end of the body, so that a malformed call changes nothing. */
    void onBodyEnd() throws BadCallException {
        if (!input.isEmpty() && !input.hasMessage()) {
            throw BadCallException.invalid("the body ends in the middle of a JSON object");
        } else if (method().streamsRequests()) {
            deliverEnd();
        } else {
            deliverNext();
        }
    }

    private void deliverNext() throws BadCallException {
        release(input.capacity());
        deliver(JsonReader.read(method(), input.isEmpty() ? "{}" : input.take()));
    }

    /** Tells the service if it waits for the call to be writable, and that has happened. */
    void offerRoom() {
        if (awaitsRoom && isWritable()) {
            awaitsRoom = false;
            reportWritable();
        }
    }

    @Override
    protected void resumeLater() {
        connection.proceedLater();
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
        boolean isWritable = maySend() && connection.isWritable() && !output.isPrinting();
        awaitsRoom |= !isWritable;
        return isWritable;
    }
}
