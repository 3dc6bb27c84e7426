package io.tenure.api.etcd.json;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.CallOutput;

/**
 * Writes the HTTP response to one request. Its status waits for the first message or error, because clients take 200
 * for a success. Confined to the port's loop.
 */
final class JsonOutput implements CallOutput {
    private static final int PIECE_CHARS = 256 << 10;

    /** Roughly how much more memory a message takes than its encoding. */
    private static final int MESSAGE_GROWTH = 2;

    private final JsonConnection connection;
    private boolean hasChunks = true;
    private boolean hasBody = true;
    private boolean keepsAlive;
    private boolean isStream;
    private boolean hasStatus;
    private boolean isChunked;
    private boolean isAmidMessage;
    private boolean hasEnded;

    /** What must precede the name of the list in a message that leaves in parts, or null once that is written. */
    private String beforeList;

    /** The rest of a part, or null. One operation of a Txn is one element, and can be a Range of any size. */
    private JsonPrinter unprinted;

    private long heldBytes;

    JsonOutput(JsonConnection connection) {
        this.connection = connection;
    }

    void respondTo(HttpRequest head) {
        hasChunks = head.protocolVersion().equals(HttpVersion.HTTP_1_1);
        hasBody = !head.method().equals(HttpMethod.HEAD);
        keepsAlive = hasChunks && HttpUtil.isKeepAlive(head);
    }

    /** Wraps each message and error from now on, and gives each a line and a chunk. */
    void beginStream() {
        isStream = true;
    }

    long heldBytes() {
        return heldBytes;
    }

    boolean isPrinting() {
        return unprinted != null;
    }

    /** Writes a whole response. */
    void respond(int status, String json) {
        writeWhole(status, json);
        finish();
    }

    private void writeWhole(int status, CharSequence json) {
        keepsAlive &= connection.hasReadRequest();
        connection.write(
                head(status, "Content-Length: " + ByteBufUtil.utf8Bytes(json) + "\r\n"), hasBody ? json : "", "");
    }

    private String head(int status, String framing) {
        hasStatus = true;
        keepsAlive &= connection.mayKeepAlive();
        return "HTTP/1.1 " + HttpResponseStatus.valueOf(status) + "\r\nContent-Type: application/json\r\n" + framing
                + (keepsAlive ? "\r\n" : "Connection: close\r\n\r\n");
    }

    /** Without chunks, the end of the connection ends the body. */
    private void writePiece(int status, CharSequence json) {
        String head = hasStatus ? "" : head(status, hasChunks ? "Transfer-Encoding: chunked\r\n" : "");
        isChunked = hasChunks;
        if (isChunked && !json.isEmpty()) {
            connection.write(head + Integer.toHexString(ByteBufUtil.utf8Bytes(json)) + "\r\n", json, "\r\n");
        } else {
            connection.write(head, json, "");
        }
    }

    private String messageStart() {
        return isStream ? "{\"result\":{" : "{";
    }

    private String messageEnd() {
        return isStream ? "}}\n" : "}";
    }

    @Override
    public void send(Message response) {
        CharSequence json =
                JsonPrinter.ofFields(messageStart(), response, messageEnd()).next(Integer.MAX_VALUE);
        printRest();
        if (isStream) {
            writePiece(200, json);
        } else {
            writeWhole(200, json);
        }
    }

    @Override
    public void sendHead(Message head, long totalBytes) {
        printRest();
        isAmidMessage = true;
        beforeList = head.getSerializedSize() == 0 ? "" : ",";
        writePiece(200, JsonPrinter.ofFields(messageStart(), head, "").next(Integer.MAX_VALUE));
    }

    @Override
    public void sendPart(Message part, boolean isLast) {
        printRest();
        FieldDescriptor list = part.getAllFields().keySet().iterator().next();
        String start = beforeList == null ? "," : beforeList + '"' + list.getName() + "\":[";
        beforeList = null;
        isAmidMessage = !isLast;
        unprinted = JsonPrinter.ofElements(start, part, list, isLast ? "]" + messageEnd() : "");
        heldBytes = (long) MESSAGE_GROWTH * part.getSerializedSize();
        printPiece();
    }

    /** Call it only while the output {@link #isPrinting}. */
    void printPiece() {
        CharSequence piece = unprinted.next(PIECE_CHARS);
        if (unprinted.isDone()) {
            unprinted = null;
            heldBytes = 0;
        }
        writePiece(200, piece);
        if (hasEnded && !isPrinting()) {
            finish();
        }
    }

    /** The service may send although the call is not writable. */
    private void printRest() {
        while (isPrinting()) {
            printPiece();
        }
    }

    /** Ends the response after all that was sent. Half a message cannot be followed by an error, so it is cut off. */
    @Override
    public void end(StatusCode code, String message) {
        boolean isError = code != StatusCode.OK;
        if (isAmidMessage || (isError && (isPrinting() || (hasStatus && !isStream)))) {
            connection.close();
            return;
        }
        if (isError && isStream) {
            keepsAlive &= connection.hasReadRequest();
            writePiece(code.httpStatus(), streamError(code, JsonPrinter.quoted(message)));
        } else if (isError) {
            writeWhole(code.httpStatus(), error(JsonPrinter.quoted(message), code, JsonPrinter.quoted(message)));
        } else if (!hasStatus) {
            writePiece(200, "");
        }
        hasEnded = true;
        if (!isPrinting()) {
            finish();
        }
    }

    @Override
    public void abort(StatusCode code, String message) {
        if (connection.isWritable()) {
            end(code, message);
        } else {
            connection.close();
        }
    }

    /**
     * Sends an error, and closes the connection before the last chunk. Patroni retries a complete error at the same
     * node until it demotes its primary, and tries another node only if a connection breaks.
     */
    @Override
    public void sendAway(String why) {
        StatusCode code = StatusCode.UNAVAILABLE;
        String text = JsonPrinter.quoted(why);
        keepsAlive = false;
        writePiece(code.httpStatus(), isStream ? streamError(code, text) : error(text, code, text) + "\n");
        connection.endResponse("", false);
    }

    /** Some clients read "error", as etcd 3.5 sends it, and others "message". */
    private static String error(String error, StatusCode code, String text) {
        return "{\"error\":" + error + ",\"code\":" + code.number() + ",\"message\":" + text + "}";
    }

    /** Patroni needs grpc_code, APISIX needs http_code and http_status, and clients of etcd 3.6 need code. */
    private static String streamError(StatusCode code, String text) {
        String details = "{\"grpc_code\":" + code.number() + ",\"http_code\":" + code.httpStatus()
                + ",\"http_status\":\""
                + HttpResponseStatus.valueOf(code.httpStatus()).reasonPhrase()
                + "\",\"code\":" + code.number() + ",\"message\":" + text + "}";
        return error(details, code, text) + "\n";
    }

    private void finish() {
        connection.endResponse(isChunked ? "0\r\n\r\n" : "", keepsAlive);
    }
}
