package io.tenure.api.redis.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RedisPortTarget;
import io.tenure.api.redis.RespClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;

final class RequestReaderTest {
    /** Parses the input in chunks of every size, and expects the same commands each time. */
    private static void assertRead(String sent, String... expected) {
        byte[] bytes = sent.getBytes(StandardCharsets.ISO_8859_1);
        for (int piece = 1; piece <= bytes.length; piece++) {
            assertThat(RedisPortTarget.read(bytes, piece, new ArrayList<>()))
                    .as("pieces of " + piece)
                    .containsExactly(expected);
        }
    }

    @Test
    void readsArraysOfAnyBytes() {
        assertRead(
                RespClient.encode("SET", "", "a\r\n\0\377") + "*0\r\n*-1\r\n" + RespClient.encode("PING"),
                "SET||a\r\n\0\377",
                "PING");
    }

    @Test
    void parsesInlineCommandsWithQuotesAndEscapes() {
        assertRead("\r\n  set  k \"a b\\n\\x41\\\"\" 'c\\'\\n' \"\"\r\nPING\n", "set|k|a b\nA\"|c'\\n|", "PING");
    }

    @Test
    void skipsAnOversizedCommandAndReadsTheNext() {
        assertRead(
                RespClient.encode("SET", "k", "v".repeat(65), "NX") + RespClient.encode("PING"),
                "a value of 65 bytes; at most 64 are allowed",
                "PING");
        assertRead(
                RespClient.encode(Collections.nCopies(9, "v".repeat(60)).toArray(String[]::new)) + "PING\r\n",
                "a command of more than 256 bytes; split it",
                "PING");
    }

    @Test
    void malformedInputGivesAProtocolError() {
        assertRead("PING\r\n*x\r\n", "PING", "ERR Protocol error: invalid multibulk length");
        assertRead("*1\r\n+OK\r\n", "ERR Protocol error: expected '$', got '+'");
        assertRead("*1\r\n$-1\r\n", "ERR Protocol error: invalid bulk length");
        assertRead("*1\r\n$2000000000\r\n", "ERR Protocol error: invalid bulk length");
        assertRead(
                "*1\r\n$1\r\nab\r\n",
                "ERR Protocol error: a bulk string is longer than its declared length; count bytes, not characters");
        assertRead("set \"a\"b\r\n", "ERR Protocol error: unbalanced quotes in request");
        assertRead("set 'a\r\n", "ERR Protocol error: unbalanced quotes in request");
        byte[] endless = new byte[RequestReader.LINE_BYTES_MAX + 1];
        Arrays.fill(endless, (byte) 'a');
        assertThat(RedisPortTarget.read(endless, 1000, new ArrayList<>()))
                .containsExactly("ERR Protocol error: too big inline request");
    }
}
