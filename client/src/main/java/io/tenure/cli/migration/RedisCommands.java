package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/** Collects commands in RESP, and sends them as one pipeline. */
final class RedisCommands {
    private final ByteString.Output pipeline = ByteString.newOutput();
    private final Consumer<ByteString> sender;

    /** The sender must not block, because a server may stop reading until its replies are read. */
    RedisCommands(Consumer<ByteString> sender) {
        this.sender = sender;
    }

    void add(String command, ByteString... arguments) {
        ascii("*" + (1 + arguments.length) + "\r\n$" + command.length() + "\r\n" + command + "\r\n");
        for (ByteString argument : arguments) {
            ascii("$" + argument.size() + "\r\n");
            pipeline.write(argument.toByteArray(), 0, argument.size());
            ascii("\r\n");
        }
    }

    private void ascii(String text) {
        pipeline.write(text.getBytes(StandardCharsets.US_ASCII), 0, text.length());
    }

    void send() {
        sender.accept(pipeline.toByteString());
        pipeline.reset();
    }

    void send(String command, String... arguments) {
        add(command, Arrays.stream(arguments).map(ByteString::copyFromUtf8).toArray(ByteString[]::new));
        send();
    }
}
