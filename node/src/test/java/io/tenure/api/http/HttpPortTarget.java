package io.tenure.api.http;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.RequestReader;
import io.tenure.api.http.route.JsonObject;
import io.tenure.api.http.route.Preconditions;
import io.tenure.api.http.route.RequestIds;
import io.tenure.api.http.route.Route;
import io.tenure.api.http.route.Transactions;
import io.tenure.fuzz.Choices;
import io.tenure.transport.http.BadHttpException;
import io.tenure.transport.http.HttpInput;
import java.util.ArrayList;
import java.util.List;

/**
 * Fuzzes the HTTP parser. The first input byte sets the size of the chunks in which the rest arrives. Parsing must not
 * depend on the chunks, no body may exceed the limit, and bad input may cause only a refusal.
 */
public final class HttpPortTarget {
    private static final int BODY_BYTES_MAX = 64;

    private HttpPortTarget() {}

    public static void run(byte[] input) {
        Choices choices = Choices.of(input);
        int pieceBytes = 1 + choices.below(256);
        byte[] sent = choices.rest();
        parseTransaction(sent);
        List<String> whole = read(sent, Math.max(1, sent.length));
        List<String> split = read(sent, pieceBytes);
        if (!whole.equals(split)) {
            throw new AssertionError("in pieces of " + pieceBytes + " it reads " + split + ", and not " + whole);
        }
    }

    /** Also parses the input as the JSON body of a transaction. */
    private static void parseTransaction(byte[] body) {
        try {
            Transactions.parse(JsonObject.parse(ByteString.copyFrom(body)));
        } catch (HttpException e) {
            if (e.response().status().code() != 400) {
                throw new AssertionError("a bad body gets " + e.response().status(), e);
            }
        }
    }

    private static List<String> read(byte[] sent, int pieceBytes) {
        List<String> requests = new ArrayList<>();
        HttpInput in = RequestReader.newInput();
        RequestReader reader = new RequestReader(in, BODY_BYTES_MAX, head -> Route.of(head) == Route.KEY);
        try {
            for (int from = 0; from < sent.length; from += pieceBytes) {
                in.append(Unpooled.wrappedBuffer(sent, from, Math.min(pieceBytes, sent.length - from)));
                while (reader.readHead() && reader.readBody()) {
                    requests.add(describe(reader.request()));
                    in.dropHead();
                    reader = new RequestReader(in, BODY_BYTES_MAX, head -> Route.of(head) == Route.KEY);
                }
            }
        } catch (HttpException e) {
            requests.add("refused with " + e.response().status());
        } catch (BadHttpException e) {
            requests.add("refused with " + e.status());
        }
        return requests;
    }

    private static String describe(Request request) {
        if (request.body().size() > BODY_BYTES_MAX) {
            throw new AssertionError("a body of " + request.body().size() + " bytes");
        }
        String text = request.withBody(ByteString.EMPTY) + " " + request.body().toStringUtf8();
        try {
            return text
                    + RequestIds.of(request, "fuzz")
                    + new Preconditions(request).alternatives(ByteString.EMPTY)
                    + request.span();
        } catch (HttpException e) {
            return text + e.getMessage();
        }
    }
}
