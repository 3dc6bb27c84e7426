package io.tenure.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;

/** Sends one inline Redis command, and returns the first line of the reply. */
final class RedisLine {
    private RedisLine() {}

    static String send(URI node, String command) throws IOException {
        try (Socket socket = new Socket(InetAddress.getAllByName(node.getHost())[0], node.getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        }
    }
}
