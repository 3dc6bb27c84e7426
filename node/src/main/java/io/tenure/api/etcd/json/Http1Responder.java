package io.tenure.api.etcd.json;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;

/** Frames one response in HTTP/1. Confined to the port's loop. */
final class Http1Responder implements HttpResponder {
    private final JsonConnection connection;
    private final boolean hasChunks;
    private final boolean hasBody;
    private boolean keepsAlive;
    private boolean hasStatus;
    private boolean isChunked;

    /** {@code head} is null if the request's head is malformed. */
    Http1Responder(JsonConnection connection, HttpRequest head) {
        this.connection = connection;
        hasChunks = head == null || head.protocolVersion().equals(HttpVersion.HTTP_1_1);
        hasBody = head == null || !head.method().equals(HttpMethod.HEAD);
        keepsAlive = head != null && hasChunks && HttpUtil.isKeepAlive(head);
    }

    @Override
    public boolean isWritable() {
        return connection.isWritable();
    }

    @Override
    public void proceedLater() {
        connection.proceedLater();
    }

    @Override
    public void writeWhole(int status, String type, CharSequence body) {
        keepsAlive &= connection.hasReadRequest();
        connection.write(
                head(status, type, "Content-Length: " + ByteBufUtil.utf8Bytes(body) + "\r\n"), hasBody ? body : "", "");
    }

    private String head(int status, String type, String framing) {
        hasStatus = true;
        keepsAlive &= connection.mayKeepAlive();
        return "HTTP/1.1 " + HttpResponseStatus.valueOf(status) + "\r\nContent-Type: " + type + "\r\n" + framing
                + (keepsAlive ? "\r\n" : "Connection: close\r\n\r\n");
    }

    /** Without chunks, the end of the connection ends the body. */
    @Override
    public void writePiece(int status, CharSequence json) {
        keepsAlive &= status == HttpResponseStatus.OK.code() || connection.hasReadRequest();
        String head = hasStatus ? "" : head(status, JSON, hasChunks ? "Transfer-Encoding: chunked\r\n" : "");
        isChunked = hasChunks;
        if (isChunked && !json.isEmpty()) {
            connection.write(head + Integer.toHexString(ByteBufUtil.utf8Bytes(json)) + "\r\n", json, "\r\n");
        } else {
            connection.write(head, json, "");
        }
    }

    @Override
    public void finish() {
        connection.endResponse(isChunked ? "0\r\n\r\n" : "", keepsAlive);
    }

    @Override
    public void breakOff() {
        connection.close();
    }

    /**
     * Closes the connection before the last chunk. Patroni retries a complete error at the same node until it demotes
     * its primary, and tries another node only if a connection breaks.
     */
    @Override
    public void sendAway(int status, CharSequence json, String why) {
        keepsAlive = false;
        writePiece(status, json);
        connection.endResponse("", false);
    }
}
