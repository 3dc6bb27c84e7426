package io.tenure.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/** A protocol whose bytes arrive in place of a frame, because one side has connected to the wrong port. */
enum OtherProtocol {
    HTTP("HTTP"),
    GRPC("HTTP/2"),
    REDIS("Redis"),
    TLS("TLS");

    final String label;

    OtherProtocol(String label) {
        this.label = label;
    }

    /** Guesses the protocol of a request or reply from what should be a frame's length. Returns null if unknown. */
    static OtherProtocol of(ByteBuf buffer) {
        String begin = buffer.toString(buffer.readerIndex(), Frames.HEADER_BYTES, StandardCharsets.ISO_8859_1);
        return switch (begin) {
            case "GET ", "HEAD", "POST", "PUT ", "DELE", "PATC", "OPTI", "CONN", "HTTP" -> HTTP;
            case "PRI " -> GRPC;
            case "PING", "-ERR" -> REDIS;
            default -> begin.startsWith("\u0016\u0003") ? TLS : begin.matches("\\*[0-9]+\r?\n?") ? REDIS : null;
        };
    }

    /** Returns an error that a client of this protocol shows to its user. It is empty if there is no such error. */
    String refusal() {
        return switch (this) {
            case HTTP, GRPC -> {
                String body = HTTP.advice("http.port") + "\n";
                yield "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: " + body.length()
                        + "\r\nConnection: close\r\n\r\n" + body;
            }
            case REDIS -> "-ERR " + advice("redis.port") + "\r\n";
            case TLS -> "";
        };
    }

    private String advice(String setting) {
        return "this port serves only Tenure's own protocol; use the node's " + label + " port (the setting " + setting
                + ")";
    }
}
