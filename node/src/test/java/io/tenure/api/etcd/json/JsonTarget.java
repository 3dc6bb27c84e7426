package io.tenure.api.etcd.json;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpRequest;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.CallHeaders;
import io.tenure.fuzz.Choices;
import io.tenure.transport.http.BadHttpException;
import io.tenure.transport.http.HttpInput;
import java.util.ArrayList;
import java.util.List;

/**
 * Fuzzes the etcd port's parsers of HTTP and JSON. The first input byte sets the size of the pieces in which the rest
 * arrives. The requests must not depend on the pieces, must survive being printed, and bad input may cause only a
 * refusal. The input is also read as a body alone, which spares the fuzzer a matching Content-Length.
 */
public final class JsonTarget {
    private final HttpInput input = new HttpInput("etcd port", JsonConnection.LINE_BYTES_MAX, CallHeaders.BYTES_MAX);
    private final JsonSplitter splitter = new JsonSplitter(Call.MESSAGE_BYTES_MAX);
    private final List<Object> seen = new ArrayList<>();

    /** Null between requests. */
    private CallHeaders headers;

    private JsonTarget() {}

    public static void run(byte[] input) {
        Choices choices = Choices.of(input);
        int pieceBytes = 1 + choices.below(256);
        byte[] sent = choices.rest();
        for (EtcdMethod method : new EtcdMethod[] {null, EtcdMethod.TXN, EtcdMethod.WATCH}) {
            List<Object> whole = new JsonTarget().read(method, sent, Math.max(1, sent.length));
            List<Object> split = new JsonTarget().read(method, sent, pieceBytes);
            if (!whole.equals(split)) {
                throw new AssertionError("in pieces of " + pieceBytes + " it reads " + split + ", and not " + whole);
            }
        }
    }

    /** Without a method, the bytes are HTTP. */
    private List<Object> read(EtcdMethod method, byte[] sent, int pieceBytes) {
        try {
            for (int from = 0; from < sent.length; from += pieceBytes) {
                ByteBuf piece = Unpooled.wrappedBuffer(sent, from, Math.min(pieceBytes, sent.length - from));
                if (method == null) {
                    input.append(piece);
                    readHttp();
                } else {
                    readBody(method, piece);
                }
            }
        } catch (BadCallException e) {
            seen.add(e.code());
        } catch (BadHttpException e) {
            seen.add(StatusCode.INVALID_ARGUMENT);
        }
        return seen;
    }

    private void readHttp() throws BadCallException {
        while (headers != null || readHead()) {
            for (ByteBuf body = input.body(); body.isReadable(); body = input.body()) {
                readBody(headers.method(), body);
            }
            if (input.isAmidBody()) {
                return;
            } else if (!splitter.isEmpty()) {
                throw BadCallException.invalid("half an object");
            }
            headers = null;
        }
    }

    private boolean readHead() throws BadCallException {
        HttpRequest head = input.nextHead();
        if (head != null) {
            headers = JsonHeaders.parse(head, Call.MESSAGE_BYTES_MAX);
            input.dropHead();
            seen.add(headers);
        }
        return head != null;
    }

    private void readBody(EtcdMethod method, ByteBuf body) throws BadCallException {
        while (body.isReadable()) {
            splitter.readObject(body);
            if (splitter.hasMessage()) {
                Message request = JsonReader.read(method, splitter.take(), Call.MESSAGE_BYTES_MAX)
                        .message();
                checkPrinting(method, request);
                seen.add(request);
            }
        }
    }

    private static void checkPrinting(EtcdMethod method, Message request) {
        String text =
                JsonPrinter.ofFields("{", request, "}").next(Integer.MAX_VALUE).toString();
        try {
            if (!JsonReader.read(method, text, Call.MESSAGE_BYTES_MAX).message().equals(request)) {
                throw new AssertionError(request + " is printed as " + text);
            }
        } catch (BadCallException e) {
            throw new AssertionError("the reader refuses " + text, e);
        }
    }
}
