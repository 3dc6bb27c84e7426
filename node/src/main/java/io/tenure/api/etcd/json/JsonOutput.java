package io.tenure.api.etcd.json;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.CallOutput;

/**
 * Writes the HTTP response to one request. Its status waits for the first message or error, because clients take 200
 * for a success. Confined to the port's loop.
 */
public final class JsonOutput implements CallOutput {
    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final int PIECE_CHARS = 256 << 10;

    /** Roughly how much more memory a message takes than its encoding. */
    private static final int MESSAGE_GROWTH = 2;

    private final HttpResponder responder;
    private boolean isStream;
    private boolean hasStatus;
    private boolean isAmidMessage;
    private boolean hasEnded;

    /** What must precede the name of the list in a message that leaves in parts, or null once that is written. */
    private String beforeList;

    /** The rest of a part, or null. One operation of a Txn is one element, and can be a Range of any size. */
    private JsonPrinter unprinted;

    private long heldBytes;

    public JsonOutput(HttpResponder responder) {
        this.responder = responder;
    }

    /** Wraps each message and error from now on, and gives each a line and a chunk. */
    void beginStream() {
        isStream = true;
    }

    public long heldBytes() {
        return heldBytes;
    }

    public boolean isPrinting() {
        return unprinted != null;
    }

    private void writeWhole(int status, String type, CharSequence body) {
        hasStatus = true;
        responder.writeWhole(status, type, body);
    }

    private void writePiece(int status, CharSequence json) {
        hasStatus = true;
        responder.writePiece(status, json);
    }

    private String messageStart() {
        return isStream ? "{\"result\":{" : "{";
    }

    private String messageEnd() {
        return isStream ? "}}\n" : "}";
    }

    @Override
    public void send(Message response) {
        if (response instanceof StringValue page) {
            writeWhole(200, METRICS_TYPE, page.getValue());
            return;
        }
        CharSequence json =
                JsonPrinter.ofFields(messageStart(), response, messageEnd()).next(Integer.MAX_VALUE);
        printRest();
        if (isStream) {
            writePiece(200, json);
        } else {
            writeWhole(200, HttpResponder.JSON, json);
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
    public void printPiece() {
        CharSequence piece = unprinted.next(PIECE_CHARS);
        if (unprinted.isDone()) {
            unprinted = null;
            heldBytes = 0;
        }
        writePiece(200, piece);
        if (hasEnded && !isPrinting()) {
            responder.finish();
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
            responder.breakOff();
            return;
        }
        if (isError && isStream) {
            writePiece(code.httpStatus(), streamError(code, JsonPrinter.quoted(message)));
        } else if (isError) {
            writeWhole(
                    code.httpStatus(),
                    HttpResponder.JSON,
                    error(JsonPrinter.quoted(message), code, JsonPrinter.quoted(message)));
        } else if (!hasStatus) {
            writePiece(200, "");
        }
        hasEnded = true;
        if (!isPrinting()) {
            responder.finish();
        }
    }

    @Override
    public void abort(StatusCode code, String message) {
        if (responder.isWritable()) {
            end(code, message);
        } else {
            responder.breakOff();
        }
    }

    @Override
    public void sendAway(String why) {
        StatusCode code = StatusCode.UNAVAILABLE;
        String text = JsonPrinter.quoted(why);
        responder.sendAway(code.httpStatus(), isStream ? streamError(code, text) : error(text, code, text) + "\n", why);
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
}
