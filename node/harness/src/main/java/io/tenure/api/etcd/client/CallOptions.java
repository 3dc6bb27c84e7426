package io.tenure.api.etcd.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * How a call is made.
 *
 * @param timeout the deadline, which the client enforces and sends as {@code grpc-timeout}; zero for none
 * @param metadata headers such as {@code token} and {@code hasleader}. They replace the client's own of the same name.
 */
public record CallOptions(Duration timeout, Map<String, String> metadata) {
    public static final CallOptions NONE = new CallOptions(Duration.ZERO, Map.of());

    public CallOptions withTimeout(Duration other) {
        return new CallOptions(other, metadata);
    }

    public CallOptions with(String name, String value) {
        Map<String, String> more = new HashMap<>(metadata);
        more.put(name, value);
        return new CallOptions(timeout, Map.copyOf(more));
    }
}
